package io.oncefs.client;

import io.oncefs.client.core.ReaderMarks;
import io.oncefs.client.core.RecordEnds;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Reads and sets attributes, retention and quotas. */
final class PropertyClient {
  private static final int REQUESTS_IN_FLIGHT = 64;

  private final ClusterSession session;
  private final NamespaceClient namespace;

  PropertyClient(ClusterSession session, NamespaceClient namespace) {
    this.session = session;
    this.namespace = namespace;
  }

  /** Makes a change to the file or directory at a path. */
  void set(String path, BiFunction<RequestId, String, MasterRequest.Change> change)
      throws OnceFsException {
    String checked = TextChecks.path(path);
    namespace.change(request -> change.apply(request, checked));
  }

  private FileProperties get(String path) throws OnceFsException {
    return ExceptionMapper.await(
            session.ask(
                new MasterRequest.GetProperties(TextChecks.path(path), null),
                MasterReply.Properties.class))
        .properties();
  }

  Map<String, byte[]> attributes(String path) throws OnceFsException {
    return byName(get(path).attributes());
  }

  /** Returns the attributes that applications see. */
  static Map<String, byte[]> byName(List<Attribute> stored) {
    Map<String, byte[]> attributes = new TreeMap<>();
    stored.forEach(each -> attributes.put(each.name(), each.value().toBytes()));
    ReaderMarks.NAMES.forEach(attributes::remove);
    return attributes;
  }

  RecordEnds recordEnds(String path) throws OnceFsException {
    return get(path).attributes().stream()
        .filter(each -> each.name().equals(RecordEnds.ATTRIBUTE))
        .map(each -> RecordEnds.parse(each.value()))
        .findAny()
        .orElse(RecordEnds.NONE);
  }

  /**
   * Sends a change of attributes. If it exceeds a limit, it is repeated so that it also removes
   * {@link ReaderMarks}. A refused change removes nothing.
   *
   * @param change builds the request from the names to remove
   */
  FileStatus changeAttributes(
      List<Attribute> set,
      List<String> remove,
      BiFunction<RequestId, List<String>, MasterRequest.Change> change)
      throws OnceFsException {
    boolean setsMark = set.stream().anyMatch(each -> ReaderMarks.NAMES.contains(each.name()));
    for (int marks = 0; ; marks++) {
      List<String> names =
          Stream.concat(remove.stream(), ReaderMarks.NAMES.stream().limit(marks)).toList();
      try {
        return namespace.change(request -> change.apply(request, names));
      } catch (LimitExceeded full) {
        if (setsMark
            || marks == ReaderMarks.NAMES.size()
            || names.size() >= Limits.ATTRIBUTES_MAX) {
          throw full;
        }
      }
    }
  }

  FileStatus setAttributes(String path, List<Attribute> set, List<String> remove)
      throws OnceFsException {
    return changeAttributes(
        set, remove, (request, names) -> new FileChange.SetAttributes(request, path, set, names));
  }

  Map<String, byte[]> attributeOfEach(List<String> paths, String name) throws OnceFsException {
    Map<String, byte[]> values = new HashMap<>();
    for (int from = 0; from < paths.size(); from += REQUESTS_IN_FLIGHT) {
      List<String> batch = paths.subList(from, Math.min(paths.size(), from + REQUESTS_IN_FLIGHT));
      List<CompletableFuture<MasterReply.Properties>> replies = new ArrayList<>();
      for (String path : batch) {
        MasterRequest request = new MasterRequest.GetProperties(TextChecks.path(path), null);
        replies.add(session.ask(request, MasterReply.Properties.class));
      }
      for (int i = 0; i < batch.size(); i++) {
        for (Attribute each : attributesOrNone(replies.get(i))) {
          if (each.name().equals(name)) {
            values.put(batch.get(i), each.value().toBytes());
          }
        }
      }
    }
    return values;
  }

  private static List<Attribute> attributesOrNone(CompletableFuture<MasterReply.Properties> reply)
      throws OnceFsException {
    try {
      return ExceptionMapper.await(reply).properties().attributes();
    } catch (NotFound | NotADirectory | PermissionDenied none) {
      return List.of();
    }
  }

  /** Copies attributes, and refuses those that would not reach the masters unchanged. */
  static List<Attribute> checked(Map<String, byte[]> attributes) throws OnceFsException {
    List<Attribute> checked = new ArrayList<>();
    for (Map.Entry<String, byte[]> each : attributes.entrySet()) {
      byte[] value = each.getValue();
      if (value.length > Limits.ATTRIBUTE_BYTES_MAX) {
        throw new LimitExceeded(
            "an attribute has "
                + value.length
                + " bytes; all attributes of a file or directory can have at most "
                + Limits.ATTRIBUTE_BYTES_MAX
                + " together",
            Limits.ATTRIBUTE_BYTES_MAX);
      }
      checked.add(new Attribute(checkedName(each.getKey()), Slice.copyOf(value, 0, value.length)));
    }
    return checked;
  }

  static String checkedName(String name) throws InvalidArgument {
    if (name.length() > Limits.NAME_BYTES_MAX) {
      throw new InvalidArgument(
          "an attribute name must have at most " + Limits.NAME_BYTES_MAX + " bytes");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new InvalidArgument(
          "an attribute name is not valid Unicode: it has an unpaired surrogate");
    }
    return name;
  }

  void setRetention(String path, Retention retention) throws OnceFsException {
    FileProperties.Retention limits =
        new FileProperties.Retention(
            retention.maxAge().toMillis(), retention.maxBytes(), retention.deletesEmptied());
    set(path, (request, at) -> new FileChange.SetRetention(request, at, limits));
  }

  Optional<RetentionInfo> retention(String path) throws OnceFsException {
    FileProperties properties = get(path);
    return Optional.ofNullable(properties.retention())
        .map(found -> new RetentionInfo(Retention.of(found), properties.retentionPath()));
  }

  Optional<SavedProperties> saved(String path) throws OnceFsException {
    FileProperties.Saved saved = get(path).saved();
    if (saved == null) {
      return Optional.empty();
    }
    FileProperties.Quota quota = saved.quota();
    return Optional.of(
        new SavedProperties(
            saved.finished(),
            Optional.ofNullable(saved.retention()).map(Retention::of),
            saved.retentionUser(),
            quota == null ? QuotaInfo.UNLIMITED : quota.names(),
            quota == null ? QuotaInfo.UNLIMITED : quota.bytes(),
            quota != null,
            Optional.ofNullable(saved.policy()).map(PropertyClient::policyOf)));
  }

  Optional<FilePermissions> savedPermissions(String path) throws OnceFsException {
    return Optional.ofNullable(get(path).saved())
        .map(FileProperties.Saved::permission)
        .map(each -> new FilePermissions(each.owner(), each.group(), each.mode()));
  }

  Optional<QuotaInfo> quota(String path) throws OnceFsException {
    FileProperties properties = get(path);
    FileProperties.Quota quota = properties.quota();
    FileProperties.Usage usage = properties.usage();
    return quota == null || usage == null
        ? Optional.empty()
        : Optional.of(new QuotaInfo(usage.names(), usage.bytes(), quota.names(), quota.bytes()));
  }

  void setPolicy(String path, StoragePolicy policy) throws OnceFsException {
    if (policy.after().isNegative() || policy.tier().length() > Tier.NAME_LENGTH_MAX) {
      throw new InvalidArgument(
          "a policy needs the name of a tier, and an age that is not negative");
    } else if (!policy.key().isEmpty() && !KeyVersion.isName(policy.key())) {
      throw new InvalidArgument(KeyVersion.NAME_RULE);
    }
    FileProperties.Policy checked =
        new FileProperties.Policy(
            policy.tier(),
            TimeUnit.MILLISECONDS.convert(policy.after()),
            policy.compress(),
            policy.key());
    set(path, (request, at) -> new FileChange.SetPolicy(request, at, checked));
  }

  Optional<StoragePolicyInfo> policy(String path) throws OnceFsException {
    FileProperties found = get(path);
    return Optional.ofNullable(found.policy())
        .map(each -> new StoragePolicyInfo(policyOf(each), found.policyPath()));
  }

  static StoragePolicy policyOf(FileProperties.Policy policy) {
    return new StoragePolicy(
        policy.tier(), Duration.ofMillis(policy.afterMillis()), policy.compress(), policy.key());
  }
}
