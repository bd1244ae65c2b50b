package io.oncefs.wire.codec;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.AssignDuty;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.ConfirmLeader;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.FetchOrders;
import io.oncefs.protocol.MasterRequest.Heartbeat;
import io.oncefs.protocol.MasterRequest.Identify;
import io.oncefs.protocol.MasterRequest.ListChunks;
import io.oncefs.protocol.MasterRequest.ListDirectory;
import io.oncefs.protocol.MasterRequest.ListServers;
import io.oncefs.protocol.MasterRequest.ListTrash;
import io.oncefs.protocol.MasterRequest.OpenTail;
import io.oncefs.protocol.MasterRequest.Query;
import io.oncefs.protocol.MasterRequest.RegisterServer;
import io.oncefs.protocol.MasterRequest.ReportDamage;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SettleOrders;
import io.oncefs.protocol.MasterRequest.Stat;
import io.oncefs.protocol.MasterRequest.StatFile;
import io.oncefs.protocol.MasterRequest.SwitchBalancing;
import io.oncefs.protocol.MasterRequest.Witnessed;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.wire.proto.AssignDutyRequest;
import io.oncefs.wire.proto.DescribeChunkRequest;
import io.oncefs.wire.proto.HeartbeatRequest;
import io.oncefs.wire.proto.IdentifyRequest;
import io.oncefs.wire.proto.ListChunksRequest;
import io.oncefs.wire.proto.ListDirectoryRequest;
import io.oncefs.wire.proto.ListServersRequest;
import io.oncefs.wire.proto.ListSnapshotsRequest;
import io.oncefs.wire.proto.ListTokensRequest;
import io.oncefs.wire.proto.MasterCall;
import io.oncefs.wire.proto.OpenTailRequest;
import io.oncefs.wire.proto.PlanTailRequest;
import io.oncefs.wire.proto.RegisterServerRequest;
import io.oncefs.wire.proto.ReportDamageRequest;
import io.oncefs.wire.proto.SealChunkRequest;
import io.oncefs.wire.proto.SealReasonProto;
import io.oncefs.wire.proto.StatFileRequest;
import io.oncefs.wire.proto.StatRequest;
import io.oncefs.wire.proto.SwitchBalancingRequest;
import io.oncefs.wire.proto.WhoAmIRequest;
import java.util.List;

/**
 * Converts master requests to and from Protobuf. {@link NamespaceChangeCodec} handles namespace
 * changes.
 */
public final class MasterRequestCodec {
  private static final EnumMapping<MasterRequest.SealReason, SealReasonProto> REASON =
      new EnumMapping<>(
          "seal reason", MasterRequest.SealReason.class, SealReasonProto.class, "SEAL_REASON_");

  private MasterRequestCodec() {}

  public static MasterCall write(long id, MasterRequest request) {
    return write(id, request, List.of());
  }

  /** Writes a request with the handles of the files that it names by id. */
  public static MasterCall write(long id, MasterRequest request, List<FileHandle> handles) {
    MasterCall.Builder call = MasterCall.newBuilder().setId(id);
    handles.forEach(each -> call.addHandles(SecurityCodec.write(each)));
    if (request instanceof Witnessed witnessed) {
      write(witnessed.query(), call.setWitnessed(true));
    } else {
      write(request, call);
    }
    return call.build();
  }

  private static void write(MasterRequest request, MasterCall.Builder call) {
    if (request instanceof Change change) {
      NamespaceChangeCodec.write(change, call);
    } else if (request instanceof Stat stat) {
      call.setStat(
          StatRequest.newBuilder()
              .setPath(stat.path())
              .setForAppend(stat.forAppend())
              .setForRead(stat.forRead())
              .setRack(stat.rack()));
    } else if (request instanceof StatFile stat) {
      call.setStatFile(StatFileRequest.newBuilder().setFile(stat.file().value()));
    } else if (request instanceof ListDirectory list) {
      call.setListDirectory(write(list));
    } else if (request instanceof ListChunks list) {
      call.setListChunks(write(list));
    } else if (request instanceof DescribeChunk describe) {
      call.setDescribeChunk(DescribeChunkRequest.newBuilder().setChunk(describe.chunk().value()));
    } else if (request instanceof OpenTail open) {
      call.setOpenTail(write(open));
    } else if (request instanceof SealChunk seal) {
      call.setSealChunk(write(seal));
    } else if (request instanceof ConfirmLeader confirm) {
      call.setPlanTail(PlanTailRequest.newBuilder().setChunk(confirm.chunk().value()));
    } else if (request instanceof RegisterServer register) {
      call.setRegisterServer(write(register));
    } else if (request instanceof Heartbeat heartbeat) {
      call.setHeartbeat(write(heartbeat));
    } else if (request instanceof FetchOrders fetch) {
      call.setFetchOrders(ReplicaCommandCodec.write(fetch));
    } else if (request instanceof SettleOrders settle) {
      call.setSettleOrders(ReplicaCommandCodec.write(settle));
    } else if (request instanceof AssignDuty assign) {
      call.setAssignDuty(
          AssignDutyRequest.newBuilder()
              .setStore(ValueCodec.write(assign.store().id()))
              .setDuty(FileCodec.DUTY.write(assign.duty()))
              .setForMillis(assign.forMillis()));
    } else if (request instanceof MasterRequest.LocateImage locate) {
      call.setLocateImage(locate.chunk().value());
    } else if (request instanceof MasterRequest.ListTiers) {
      call.setListTiers(true);
    } else if (request instanceof MasterRequest.ReadFeed read) {
      call.setReadFeed(FeedCodec.write(read));
    } else if (request instanceof MasterRequest.ListFeeds) {
      call.setListFeeds(true);
    } else if (request instanceof MasterRequest.ListLocks list) {
      call.setListLocksAfter(list.startAfter());
    } else if (request instanceof MasterRequest.GetLocks get) {
      call.setGetLocks(get.path());
    } else if (request instanceof MasterRequest.ListMirrors list) {
      call.setListMirrors(list.path());
    } else if (request instanceof MasterRequest.ListCopies list) {
      call.setListCopies(MirrorCodec.write(list));
    } else if (request instanceof MasterRequest.ListCommits list) {
      call.setListCommits(MirrorCodec.write(list));
    } else if (request instanceof SwitchBalancing balancing) {
      call.setSwitchBalancing(SwitchBalancingRequest.newBuilder().setOn(balancing.on()));
    } else if (request instanceof MasterRequest.RaiseFeatureLevel raise) {
      call.setRaiseFeatureLevel(raise.level().number());
    } else if (request instanceof ReportDamage report) {
      call.setReportDamage(
          ReportDamageRequest.newBuilder()
              .setChunk(report.chunk().value())
              .setStore(ValueCodec.write(report.store().id())));
    } else if (request instanceof MasterRequest.GetProperties get) {
      call.setGetProperties(write(get));
    } else if (request instanceof MasterRequest.ListSnapshots list) {
      call.setListSnapshots(
          ListSnapshotsRequest.newBuilder().setStartAfter(list.startAfter()).setMax(list.max()));
    } else if (request instanceof MasterRequest.ListQuotas list) {
      call.setListQuotasAfter(list.startAfter());
    } else if (request instanceof MasterRequest.ListPolicies list) {
      call.setListPoliciesAfter(list.startAfter());
    } else if (request instanceof MasterRequest.GatewayHeartbeat heartbeat) {
      call.setGatewayHeartbeat(UsageCodec.write(heartbeat));
    } else if (request instanceof MasterRequest.ListRetentions list) {
      call.setListRetentionsAfter(list.startAfter());
    } else if (request instanceof MasterRequest.SumUsage sum) {
      call.setSumUsageAfter(sum.startAfter());
    } else if (request instanceof MasterRequest.GetCapacity) {
      call.setGetCapacity(true);
    } else if (request instanceof MasterRequest.GetClusterTime) {
      call.setGetClusterTime(true);
    } else if (request instanceof MasterRequest.GetTransaction get) {
      call.setGetTransaction(get.transaction());
    } else if (request instanceof MasterRequest.GetLastCommit get) {
      call.setGetLastCommit(get.name());
    } else if (request instanceof MasterRequest.ListTransactions list) {
      call.setListTransactionsAfter(list.startAfter());
    } else if (request instanceof ListTrash list) {
      call.setListTrash(TrashCodec.write(list));
    } else if (request instanceof MasterRequest.GetPermission get) {
      call.setGetPermission(StatRequest.newBuilder().setPath(get.path()).setCopyTo(get.copyTo()));
    } else if (request instanceof MasterRequest.ListTokens list) {
      call.setListTokens(
          ListTokensRequest.newBuilder().setStartAfter(list.startAfter()).setMax(list.max()));
    } else if (request instanceof MasterRequest.WhoAmI) {
      call.setWhoAmI(WhoAmIRequest.getDefaultInstance());
    } else if (request instanceof ListServers) {
      call.setListServers(ListServersRequest.getDefaultInstance());
    } else if (request instanceof Identify) {
      call.setIdentify(IdentifyRequest.getDefaultInstance());
    } else {
      throw new InvariantBroken("no message for " + request.getClass());
    }
  }

  public static MasterRequest read(MasterCall call) throws MalformedMessage {
    return MalformedMessage.guard(call, MasterRequestCodec::readUnguarded);
  }

  /** Returns the caller, with the file handles that came with the call. */
  public static CallContext callerOf(MasterCall call, CallContext caller) throws MalformedMessage {
    return call.getHandlesCount() == 0
        ? caller
        : caller.withHandles(MalformedMessage.guard(call, MasterRequestCodec::readHandles));
  }

  private static List<FileHandle> readHandles(MasterCall call) {
    return FieldChecks.list(
        0,
        Limits.TRANSACTION_PARTS_MAX,
        "file handles",
        call.getHandlesList(),
        SecurityCodec::read);
  }

  private static MasterRequest readUnguarded(MasterCall call) {
    MasterRequest request = readRequest(call);
    if (call.hasCommit() && request instanceof Change begin) {
      request = PartCodec.read(begin, call.getCommit());
    }
    if (!call.getWitnessed()) {
      return request;
    }
    if (request instanceof Query query) {
      return new Witnessed(query);
    }
    throw new IllegalArgumentException("only a read is witnessed, not " + call.getRequestCase());
  }

  private static MasterRequest readRequest(MasterCall call) {
    return switch (call.getRequestCase()) {
      case STAT -> readStat(call.getStat());
      case STAT_FILE -> new StatFile(new FileId(call.getStatFile().getFile()));
      case LIST_DIRECTORY -> read(call.getListDirectory());
      case LIST_CHUNKS -> read(call.getListChunks());
      case DESCRIBE_CHUNK -> new DescribeChunk(new ChunkId(call.getDescribeChunk().getChunk()));
      case OPEN_TAIL -> read(call.getOpenTail());
      case SEAL_CHUNK -> read(call.getSealChunk());
      case PLAN_TAIL -> new ConfirmLeader(new ChunkId(call.getPlanTail().getChunk()));
      case REGISTER_SERVER -> read(call.getRegisterServer());
      case HEARTBEAT -> read(call.getHeartbeat());
      case FETCH_ORDERS -> ReplicaCommandCodec.read(call.getFetchOrders());
      case SETTLE_ORDERS -> ReplicaCommandCodec.read(call.getSettleOrders());
      case ASSIGN_DUTY -> read(call.getAssignDuty());
      case SWITCH_BALANCING -> new SwitchBalancing(call.getSwitchBalancing().getOn());
      case LOCATE_IMAGE -> new MasterRequest.LocateImage(new ChunkId(call.getLocateImage()));
      case READ_FEED -> FeedCodec.read(call.getReadFeed());
      case LIST_LOCKS_AFTER ->
          new MasterRequest.ListLocks(UsageCodec.position(call.getListLocksAfter()));
      case GET_LOCKS -> new MasterRequest.GetLocks(FieldChecks.path(call.getGetLocks()));
      case LIST_FEEDS -> new MasterRequest.ListFeeds();
      case LIST_MIRRORS -> new MasterRequest.ListMirrors(FieldChecks.path(call.getListMirrors()));
      case LIST_COPIES -> MirrorCodec.read(call.getListCopies());
      case LIST_COMMITS -> MirrorCodec.read(call.getListCommits());
      case LIST_TIERS -> new MasterRequest.ListTiers();
      case RAISE_FEATURE_LEVEL ->
          new MasterRequest.RaiseFeatureLevel(FeatureLevel.of(call.getRaiseFeatureLevel()));
      case REPORT_DAMAGE -> read(call.getReportDamage());
      case LIST_TRASH -> TrashCodec.read(call.getListTrash());
      case GET_PROPERTIES -> readGetProperties(call.getGetProperties());
      case LIST_SNAPSHOTS ->
          new MasterRequest.ListSnapshots(
              FieldChecks.within(
                  0,
                  Long.MAX_VALUE - 1,
                  "list_snapshots.start_after",
                  call.getListSnapshots().getStartAfter()),
              FieldChecks.within(
                  1, Limits.PAGE_MAX, "list_snapshots.max", call.getListSnapshots().getMax()));
      case LIST_QUOTAS_AFTER ->
          new MasterRequest.ListQuotas(UsageCodec.position(call.getListQuotasAfter()));
      case LIST_RETENTIONS_AFTER ->
          new MasterRequest.ListRetentions(UsageCodec.position(call.getListRetentionsAfter()));
      case SUM_USAGE_AFTER ->
          new MasterRequest.SumUsage(UsageCodec.position(call.getSumUsageAfter()));
      case LIST_POLICIES_AFTER ->
          new MasterRequest.ListPolicies(UsageCodec.position(call.getListPoliciesAfter()));
      case GATEWAY_HEARTBEAT -> UsageCodec.read(call.getGatewayHeartbeat());
      case GET_CLUSTER_TIME -> new MasterRequest.GetClusterTime();
      case GET_CAPACITY -> new MasterRequest.GetCapacity();
      case GET_TRANSACTION -> new MasterRequest.GetTransaction(call.getGetTransaction());
      case GET_LAST_COMMIT ->
          new MasterRequest.GetLastCommit(TransactionCodec.name(call.getGetLastCommit()));
      case LIST_TRANSACTIONS_AFTER ->
          new MasterRequest.ListTransactions(
              FieldChecks.within(
                  0,
                  Long.MAX_VALUE - 1,
                  "list_transactions_after",
                  call.getListTransactionsAfter()));
      case GET_PERMISSION ->
          new MasterRequest.GetPermission(
              FieldChecks.path(call.getGetPermission().getPath()),
              FieldChecks.text(
                  Limits.PATH_BYTES_MAX,
                  "get_permission.copy_to",
                  call.getGetPermission().getCopyTo()));
      case LIST_TOKENS ->
          new MasterRequest.ListTokens(
              call.getListTokens().getStartAfter().isEmpty()
                  ? ""
                  : SecurityCodec.tokenId(call.getListTokens().getStartAfter()),
              FieldChecks.within(
                  1, Limits.PAGE_MAX, "list_tokens.max", call.getListTokens().getMax()));
      case WHO_AM_I -> new MasterRequest.WhoAmI();
      case LIST_SERVERS -> new ListServers();
      case IDENTIFY -> new Identify();
      default -> NamespaceChangeCodec.read(call);
    };
  }

  private static Stat readStat(StatRequest stat) {
    return new Stat(
        FieldChecks.path(stat.getPath()),
        stat.getForAppend(),
        stat.getForRead(),
        FieldChecks.rack(stat.getRack()));
  }

  private static ListDirectoryRequest write(ListDirectory list) {
    return ListDirectoryRequest.newBuilder()
        .setPath(list.path())
        .setStartAfter(list.startAfter())
        .setMax(list.max())
        .build();
  }

  private static ListDirectory read(ListDirectoryRequest list) {
    return new ListDirectory(
        FieldChecks.path(list.getPath()),
        FieldChecks.text(Limits.NAME_BYTES_MAX, "name to start after", list.getStartAfter()),
        FieldChecks.within(1, Limits.PAGE_MAX, "list_directory.max", list.getMax()));
  }

  private static StatRequest write(MasterRequest.GetProperties get) {
    FileId file = get.file();
    return StatRequest.newBuilder()
        .setPath(get.path())
        .setFile(file == null ? 0 : file.value())
        .build();
  }

  private static MasterRequest readGetProperties(StatRequest get) {
    return new MasterRequest.GetProperties(
        FieldChecks.path(get.getPath()), get.getFile() == 0 ? null : new FileId(get.getFile()));
  }

  private static ListChunksRequest write(ListChunks list) {
    ListChunksRequest.Builder message =
        ListChunksRequest.newBuilder()
            .setFile(list.file().value())
            .setOffset(list.offset())
            .setMax(list.max())
            .setDeletedToo(list.deletedToo())
            .setExtents(true)
            .setAwaitSalvage(list.awaitSalvage())
            .setRack(list.rack());
    Long since = list.sinceMillis();
    return (since == null ? message : message.setSinceMillis(since)).build();
  }

  private static ListChunks read(ListChunksRequest list) {
    return new ListChunks(
        new FileId(list.getFile()),
        FieldChecks.notNegative("list_chunks.offset", list.getOffset()),
        FieldChecks.within(1, Limits.PAGE_MAX, "list_chunks.max", list.getMax()),
        list.getDeletedToo(),
        list.hasSinceMillis() ? list.getSinceMillis() : null,
        list.getAwaitSalvage(),
        FieldChecks.rack(list.getRack()));
  }

  private static OpenTailRequest write(OpenTail open) {
    OpenTailRequest.Builder message =
        OpenTailRequest.newBuilder().setFile(open.file().value()).setRack(open.rack());
    ChunkId predecessor = open.predecessor();
    if (predecessor != null) {
      message.setPredecessor(predecessor.value());
    }
    Id128 beside = open.beside();
    if (beside != null) {
      message.setBeside(ValueCodec.write(beside));
    }
    return message.build();
  }

  private static OpenTail read(OpenTailRequest open) {
    return new OpenTail(
        new FileId(open.getFile()),
        open.hasPredecessor() ? new ChunkId(open.getPredecessor()) : null,
        open.hasBeside() ? ValueCodec.readId("open_tail.beside", true, open.getBeside()) : null,
        FieldChecks.rack(open.getRack()));
  }

  private static SealChunkRequest write(SealChunk seal) {
    SealChunkRequest.Builder message =
        SealChunkRequest.newBuilder()
            .setChunk(seal.chunk().value())
            .setReason(REASON.write(seal.reason()))
            .setWantTail(seal.wantTail());
    CleanSeal clean = seal.clean();
    if (clean != null) {
      message
          .setCleanAt(ValueCodec.write(clean.at()))
          .setBytesPerSecond(clean.bytesPerSecond())
          .setRecordBytes(clean.recordBytes());
    }
    return message.build();
  }

  private static SealChunk read(SealChunkRequest seal) {
    return new SealChunk(
        new ChunkId(seal.getChunk()),
        REASON.read(seal.getReason()),
        seal.hasCleanAt()
            ? new CleanSeal(
                ValueCodec.readPosition("seal_chunk.clean_at", true, seal.getCleanAt()),
                FieldChecks.notNegative("seal_chunk.bytes_per_second", seal.getBytesPerSecond()),
                FieldChecks.within(
                    0, Limits.RECORD_BYTES_MAX, "seal_chunk.record_bytes", seal.getRecordBytes()))
            : null,
        seal.getWantTail());
  }

  private static RegisterServerRequest write(RegisterServer register) {
    RegisterServerRequest.Builder message =
        RegisterServerRequest.newBuilder()
            .setCluster(ValueCodec.write(register.cluster().id()))
            .setStore(ValueCodec.write(register.store().id()))
            .setGeneration(register.generation().value())
            .setHighestChunk(register.highestChunk())
            .setAddress(register.address())
            .setHttpAddress(register.httpAddress())
            .setRack(register.rack())
            .setSupportedLevel(register.supportedLevel());
    Id128 startId = register.startId();
    if (startId != null) {
      message.setStartId(ValueCodec.write(startId));
    }
    return message.build();
  }

  private static RegisterServer read(RegisterServerRequest register) {
    return new RegisterServer(
        new ClusterId(
            ValueCodec.readId(
                "register_server.cluster", register.hasCluster(), register.getCluster())),
        new StoreId(
            ValueCodec.readId("register_server.store", register.hasStore(), register.getStore())),
        new Generation(register.getGeneration()),
        register.getHighestChunk(),
        FieldChecks.address("server's address", register.getAddress()),
        FieldChecks.address("server's http address", register.getHttpAddress()),
        FieldChecks.rack(register.getRack()),
        register.hasStartId()
            ? ValueCodec.readId("register_server.start_id", true, register.getStartId())
            : null,
        register.getSupportedLevel());
  }

  private static AssignDuty read(AssignDutyRequest assign) {
    return new AssignDuty(
        new StoreId(ValueCodec.readId("assign_duty.store", assign.hasStore(), assign.getStore())),
        FileCodec.DUTY.read(assign.getDuty()),
        FieldChecks.notNegative("assign_duty.for_millis", assign.getForMillis()));
  }

  private static ReportDamage read(ReportDamageRequest report) {
    return new ReportDamage(
        new ChunkId(report.getChunk()),
        new StoreId(
            ValueCodec.readId("report_damage.store", report.hasStore(), report.getStore())));
  }

  private static HeartbeatRequest write(Heartbeat heartbeat) {
    HeartbeatRequest.Builder message =
        HeartbeatRequest.newBuilder()
            .setCluster(ValueCodec.write(heartbeat.cluster().id()))
            .setStore(ValueCodec.write(heartbeat.store().id()))
            .setGeneration(heartbeat.generation().value())
            .setCapacityBytes(heartbeat.capacityBytes())
            .setFreeBytes(heartbeat.freeBytes())
            .setChunks(heartbeat.chunks())
            .setSupportedLevel(heartbeat.supportedLevel());
    heartbeat.sealedHere().forEach(chunk -> message.addSealedHere(chunk.value()));
    return message.build();
  }

  private static Heartbeat read(HeartbeatRequest heartbeat) {
    return new Heartbeat(
        new ClusterId(
            ValueCodec.readId("heartbeat.cluster", heartbeat.hasCluster(), heartbeat.getCluster())),
        new StoreId(
            ValueCodec.readId("heartbeat.store", heartbeat.hasStore(), heartbeat.getStore())),
        new Generation(heartbeat.getGeneration()),
        FieldChecks.notNegative("heartbeat.capacity_bytes", heartbeat.getCapacityBytes()),
        FieldChecks.notNegative("heartbeat.free_bytes", heartbeat.getFreeBytes()),
        FieldChecks.notNegative("heartbeat.chunks", heartbeat.getChunks()),
        heartbeat.getSealedHereList().stream().map(ChunkId::new).toList(),
        heartbeat.getSupportedLevel());
  }

  /** Returns the size of a request on the wire. */
  public static int sizeOf(MasterRequest request) {
    return write(0, request).getSerializedSize();
  }
}
