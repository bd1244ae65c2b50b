package io.oncefs.protocol.rpc;

import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.function.Consumer;

/** Answers for a master node: the other end of {@link MasterCalls}. */
public interface MasterService {
  /** Takes a request without blocking; the answer is given once, on any thread, or never. */
  void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer);
}
