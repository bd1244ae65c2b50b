package io.oncefs.protocol.rpc;

import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.function.Consumer;

/** Handles a master's requests. It is the other end of {@link MasterCalls}. */
public interface MasterService {
  /** Handles a request without blocking. The reply is given at most once, on any thread. */
  void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer);
}
