package io.oncefs.client;

import io.oncefs.protocol.FileChange.Condition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes to the attributes of a file or directory, and makes them together. The file
 * keeps its id, its bytes and its writers. An update is not thread-safe.
 */
public final class AttributeUpdate {
  private final AttributeUpdater updater;
  private final String path;
  private final Map<String, byte[]> set = new TreeMap<>();
  private final Set<String> remove = new TreeSet<>();
  private String removePrefix = "";
  private boolean touch;
  private Map<String, byte[]> contentAttribute = Map.of();

  AttributeUpdate(AttributeUpdater updater, String path) {
    this.updater = updater;
    this.path = path;
  }

  /** Sets an attribute after all removals, within the limits of {@link OnceFs#setAttribute}. */
  public AttributeUpdate set(String name, byte[] value) {
    set.put(Objects.requireNonNull(name, "name"), value.clone());
    return this;
  }

  /** Removes an attribute, if it exists. */
  public AttributeUpdate remove(String name) {
    remove.add(Objects.requireNonNull(name, "name"));
    return this;
  }

  /**
   * Removes the attributes whose names begin with a prefix. An update has at most one prefix.
   *
   * @throws IllegalArgumentException if the prefix is empty
   */
  public AttributeUpdate removePrefix(String prefix) {
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException("the prefix must not be empty");
    }
    removePrefix = prefix;
    return this;
  }

  /** Also sets the modification time, as {@link OnceFs#touch} does. */
  public AttributeUpdate touch() {
    touch = true;
    return this;
  }

  /**
   * Sets one attribute that describes the content, in the form of {@link
   * FileBuilder#contentAttribute}. The update then needs a condition with a length.
   */
  public AttributeUpdate contentAttribute(String name, byte[] value) {
    contentAttribute = Map.of(name, value.clone());
    return this;
  }

  /**
   * Makes the changes.
   *
   * @return the status afterwards; its length may be {@linkplain FileInfo#lengthExact inexact}
   * @throws InvalidArgument if a name is invalid
   * @throws LimitExceeded if there would be too many attributes or bytes
   * @throws NotFound if the path does not exist
   */
  public FileInfo apply() throws OnceFsException {
    return applyIf(null);
  }

  /**
   * Makes the changes like {@link #apply()}, if the path meets a condition.
   *
   * @throws PreconditionFailed if it does not; its length is -1 unless only the length differs
   */
  public FileInfo apply(FileCondition condition) throws OnceFsException {
    return applyIf(condition.condition());
  }

  private FileInfo applyIf(@Nullable Condition condition) throws OnceFsException {
    if (!contentAttribute.isEmpty()
        && (condition == null || condition.length() == Condition.ANY_LENGTH)) {
      throw new InvalidArgument("an attribute of the content needs a condition with a length");
    }
    for (String each : remove) {
      PropertyClient.checkedName(each);
    }
    return updater.apply(
        new AttributeUpdater.Update(
            TextChecks.path(path),
            PropertyClient.checked(set),
            List.copyOf(remove),
            PropertyClient.checkedName(removePrefix),
            touch,
            PropertyClient.checked(contentAttribute).stream().findAny().orElse(null),
            condition));
  }
}
