package io.oncefs.ops.cli.file;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The operands {@code SOURCE... TARGET} of a command that copies or moves. */
public record Operands(List<String> sources, String target) {
  /**
   * Splits the operands. Picocli cannot express a list that is followed by one more operand.
   *
   * @param rest at least the target
   */
  public static Operands of(String first, List<String> rest) {
    int last = rest.size() - 1;
    return new Operands(
        Stream.concat(Stream.of(first), rest.stream().limit(last)).toList(), rest.get(last));
  }

  /** Returns the cluster paths that the sources match. */
  public List<String> expand(OnceFs fs) throws OnceFsException {
    return Globs.expand(fs, sources.stream().map(ClusterPath::normalize).toList());
  }

  /**
   * Expands the operands for a copy. It keeps a final {@code /.}, which stands for the contents of
   * a directory.
   */
  public List<String> expandForCopy(OnceFs fs) throws OnceFsException {
    List<String> paths = new ArrayList<>();
    for (String typed : sources) {
      for (String match : Globs.expand(fs, List.of(ClusterPath.normalize(typed)))) {
        paths.add(typed.endsWith("/.") ? match + "/." : match);
      }
    }
    return paths;
  }
}
