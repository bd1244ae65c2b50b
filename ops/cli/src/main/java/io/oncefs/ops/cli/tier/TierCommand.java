package io.oncefs.ops.cli.tier;

import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.text.Counted;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TierChange;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.protocol.tier.TierStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tier}: manages the buckets to which sealed chunks can move. */
@Command(
    name = "tier",
    subcommands = TierDrainCommand.class,
    description = "Manages the S3 buckets to which cold chunks move.")
public final class TierCommand {
  private static final Pattern URL = Pattern.compile("(?i)s3://([^/]+)/?(.*)");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(
      name = "set",
      description =
          "Defines a tier, or replaces all its settings. With --keep, or without a URL, it changes"
              + " only the settings that you give. Every live chunkserver first tries the bucket,"
              + " with the keys in the section [NAME] of its file"
              + " oncefs.chunkserver.tier-credentials. Take a metadata backup afterwards, because a"
              + " restore needs the definition. A bucket with a lifecycle rule that expires or"
              + " archives the objects is refused.",
      footer = "oncefs tier set cold s3://logs/oncefs --endpoint https://s3.example.com")
  int set(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              index = "0",
              converter = TierName.class,
              paramLabel = "NAME",
              description = "The name that policies use.")
          String name,
      @Parameters(
              index = "1",
              arity = "0..1",
              defaultValue = "",
              paramLabel = "URL",
              description =
                  "s3://BUCKET or s3://BUCKET/PREFIX. The bucket must exist. Omit it for a tier"
                      + " that exists, or to set the --min-size of an erasure code such as 6+3.")
          String url,
      @Option(
              names = "--endpoint",
              paramLabel = "URL",
              defaultValue = "",
              description = "The object store, such as https://HOST:PORT. Default: Amazon S3.")
          String endpoint,
      @Option(
              names = "--region",
              paramLabel = "REGION",
              defaultValue = "us-east-1",
              description = "The bucket's region. Default: ${DEFAULT-VALUE}.")
          String region,
      @Option(
              names = "--min-size",
              paramLabel = "SIZE",
              defaultValue = "1M",
              converter = Quantities.Bytes.class,
              description = "Smaller chunks stay replicated. Default: ${DEFAULT-VALUE}.")
          long minBytes,
      @Option(
              names = "--keep",
              description = "Keep the present value of each setting that is not given.")
          boolean keep)
      throws CommandFailure, InterruptedException {
    boolean isCode = ErasureCode.named(name) != null && url.isEmpty() && endpoint.isEmpty();
    if (isCode || !url.isEmpty()) {
      requireValid(definition(name, url, endpoint, region, minBytes));
    }
    try (ChunkInspector masters = cluster.inspector()) {
      Tier present =
          masters.tiers().tiers().stream()
              .map(TierStatus::tier)
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElse(null);
      if (present == null && url.isEmpty() && !isCode) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "there is no tier named "
                + Printable.of(name)
                + "; to define it, add its URL, such as s3://BUCKET/PREFIX");
      }
      Tier tier =
          requireValid(
              present != null && (keep || url.isEmpty())
                  ? definition(
                      name,
                      url.isEmpty() ? present.url() : url,
                      isGiven("--endpoint") ? endpoint : present.endpoint(),
                      isGiven("--region") ? region : present.region(),
                      isGiven("--min-size") ? minBytes : present.minChunkBytes())
                  : definition(name, url, endpoint, region, minBytes));
      masters.changeTier(request -> new TierChange.SetTier(request, tier));
      options.say(describeChange(present, tier));
      if (present != null && !present.hasLocationOf(tier)) {
        options.say(
            "warning: earlier backups have the old location of this tier, so take a new backup"
                + " now");
      }
      MasterReply.Tiers status = masters.tiers();
      status.tiers().stream()
          .filter(each -> each.tier().name().equals(name))
          .flatMap(each -> each.warnings().stream())
          .forEach(each -> options.say("warning: " + Printable.of(each)));
      warnIfUnconfirmed(status, options);
    } catch (ChunkInspector.Failed failed) {
      throw explain(failed);
    }
    return ExitCode.OK.number();
  }

  private boolean isGiven(String option) {
    return Objects.requireNonNull(spec.subcommands().get("set"))
        .getParseResult()
        .hasMatchedOption(option);
  }

  private static Tier definition(
      String name, String url, String endpoint, String region, long minBytes)
      throws CommandFailure {
    ErasureCode code = ErasureCode.named(name);
    return code != null && url.isEmpty() && endpoint.isEmpty()
        ? Tier.of(code, minBytes)
        : inBucket(name, url, endpoint, region, minBytes);
  }

  private static Tier requireValid(Tier tier) throws CommandFailure {
    String problem = tier.problem();
    if (problem != null) {
      throw new CommandFailure(ExitCode.USAGE, problem);
    }
    return tier;
  }

  private static String describeChange(@Nullable Tier before, Tier after) {
    Map<String, String> earlier = before == null ? Map.of() : settingsOf(before);
    String changes =
        settingsOf(after).entrySet().stream()
            .filter(each -> !each.getValue().equals(earlier.get(each.getKey())))
            .map(each ->
                each.getKey()
                    + " "
                    + each.getValue()
                    + (before == null ? "" : " (was " + earlier.get(each.getKey()) + ")"))
            .collect(Collectors.joining(", "));
    return changes.isEmpty()
        ? "the tier " + after.name() + " is unchanged"
        : (before == null ? "defined" : "changed") + " the tier " + after.name() + ": " + changes;
  }

  private static Map<String, String> settingsOf(Tier tier) {
    Map<String, String> settings = new LinkedHashMap<>();
    if (!tier.isCode()) {
      settings.put("bucket", tier.url());
      settings.put("endpoint", tier.endpoint().isEmpty() ? "Amazon S3" : tier.endpoint());
      settings.put("region", tier.region());
    }
    settings.put("minimum size", Counted.of(tier.minChunkBytes(), "byte"));
    return settings;
  }

  private static void warnIfUnconfirmed(MasterReply.Tiers status, OutputOptions options) {
    if (status.hasPausedBuckets()) {
      options.say(
          "warning: the masters were restored, so nothing is uploaded to or deleted from a bucket"
              + " until the restore is confirmed; see `oncefs cluster health`");
    }
  }

  private static Tier inBucket(
      String name, String url, String endpoint, String region, long minBytes)
      throws CommandFailure {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "a tier's URL has the form s3://BUCKET or s3://BUCKET/PREFIX; give the host with"
              + " --endpoint");
    }
    String prefix =
        parts.group(2).isEmpty() || parts.group(2).endsWith("/")
            ? parts.group(2)
            : parts.group(2) + "/";
    return new Tier(
        name, endpoint.replaceFirst("/$", ""), region, parts.group(1), prefix, minBytes);
  }

  @Command(
      name = "ls",
      description =
          "Lists the tiers and the erasure codes in use. It shows their stored and logical bytes,"
              + " their keys, the bytes that wait to move into or out of them, and any error.")
  int list(@Mixin ClusterOptions cluster, @Mixin OutputOptions options, @Mixin SizeOptions sizes)
      throws CommandFailure, InterruptedException {
    Grid grid =
        Grid.of(
            "name",
            "url",
            "endpoint",
            "region",
            "minSize",
            "chunks",
            "bytes",
            "backlog",
            "damaged",
            "toDelete",
            "error",
            "logicalBytes",
            "keys");
    try (ChunkInspector masters = cluster.inspector()) {
      MasterReply.Tiers status = masters.tiers();
      warnIfUnconfirmed(status, options);
      for (TierStatus each : status.tiers()) {
        Tier tier = each.tier();
        grid.row(
            tier.name(),
            tier.isCode() ? null : tier.url(),
            tier.endpoint().isEmpty() ? null : tier.endpoint(),
            tier.isCode() ? null : tier.region(),
            sizes.cell(tier.minChunkBytes(), options),
            each.chunks(),
            sizes.cell(each.bytes(), options),
            sizes.cell(each.backlogBytes(), options),
            each.damaged(),
            each.toDelete(),
            each.error().isEmpty() ? null : each.error(),
            sizes.cell(each.logicalBytes(), options),
            each.keys().isEmpty() ? null : String.join(",", each.keys()));
      }
    } catch (ChunkInspector.Failed failed) {
      throw explain(failed);
    }
    options.output().print(grid);
    return ExitCode.OK.number();
  }

  @Command(
      name = "rm",
      description = "Removes a tier that holds no chunk, and that no policy names.")
  int remove(
      @Mixin ClusterOptions cluster,
      @Parameters(converter = TierName.class, paramLabel = "NAME", description = "The tier.")
          String name,
      @Option(
              names = "--abandon",
              description = "Leave the objects that wait to be deleted in the bucket.")
          boolean abandon)
      throws CommandFailure, InterruptedException {
    change(cluster, request -> new TierChange.RemoveTier(request, name, abandon));
    return ExitCode.OK.number();
  }

  /** Sends a change, and explains its failure. */
  public static void change(
      ClusterOptions cluster, Function<RequestId, MasterRequest.Change> change)
      throws CommandFailure, InterruptedException {
    try (ChunkInspector masters = cluster.inspector()) {
      masters.changeTier(change);
    } catch (ChunkInspector.Failed failed) {
      throw explain(failed);
    }
  }

  static CommandFailure explain(ChunkInspector.Failed failed) {
    String message = failed.failure().message();
    return switch (failed.failure().kind()) {
      case UPGRADE_REQUIRED ->
          new CommandFailure(ExitCode.EXISTS, message, "oncefs version --servers", failed);
      case PERMISSION_DENIED ->
          new CommandFailure(ExitCode.DENIED, message, "oncefs whoami", failed);
      case UNAVAILABLE, OUTCOME_UNKNOWN ->
          new CommandFailure(ExitCode.UNAVAILABLE, message, "oncefs cluster health", failed);
      default -> new CommandFailure(ExitCode.USAGE, message, null, failed);
    };
  }
}
