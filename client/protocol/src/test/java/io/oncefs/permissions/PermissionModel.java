package io.oncefs.permissions;

import io.oncefs.permissions.Operation.Account;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The permission rules of ops/docs/access-control.md, on a tree in memory. */
final class PermissionModel {
  private static final int R = 4;
  private static final int W = 2;
  private static final int X = 1;
  private static final int STICKY = 0x200;

  /** A file or directory. */
  static final class Node {
    final boolean directory;
    final Map<String, Node> children = new TreeMap<>();
    String name;

    /** In the trash, the directory that the node was deleted from. */
    Node parent;

    String owner = "";
    String group = "";
    int mode;
    int length;
    Account retentionUser;
    int retentionBytes;
    boolean expunged;

    /** The users who have looked the node up. */
    final Set<Account> foundBy = new HashSet<>();

    /** The users whose other operations may have looked it up. */
    final Set<Account> touchedBy = new HashSet<>();

    /** The users who may still hold a chunk token with which to read its bytes, or append. */
    Set<Account> readers = new HashSet<>();

    final Set<Account> writers = new HashSet<>();

    Node(boolean directory) {
      this.directory = directory;
    }

    String path() {
      return (parent == null ? "" : parent.path()) + "/" + name;
    }

    /** Returns the directories above the node, nearest first. */
    Stream<Node> above() {
      return Stream.iterate(parent, each -> each != null, each -> each.parent);
    }

    Stream<Node> tree() {
      return Stream.concat(Stream.of(this), children.values().stream().flatMap(Node::tree));
    }
  }

  /** An entry of the trash. */
  record Deletion(String path, Node top) {}

  final Node root = new Node(true);
  final List<Deletion> trash = new ArrayList<>();

  PermissionModel(String rootName) {
    root.name = rootName;
  }

  /** Whether the manual permits the operation. */
  boolean permits(Operation operation) {
    Account user = operation.user();
    if (user.equals(Account.ADMIN)) {
      return true;
    }
    String path = operation.path();
    String other = operation.other();
    Node node = operation.kind().target == Operation.Target.TRASH ? deleted(path) : find(path);
    return switch (operation.kind()) {
      case STAT -> has(user, node, 0);
      case READ, GET_ATTRIBUTES -> has(user, node, R);
      case STAT_BY_ID -> has(user, node, 0) && knowsId(user, node);
      case READ_BY_ID -> has(user, node, R) && knowsId(user, node);
      case LIST -> has(user, node, R | X);
      case APPEND, APPEND_IN_TRANSACTION, TRUNCATE, TOUCH, SET_REPLICATION -> has(user, node, W);
      case SET_ATTRIBUTE -> has(user, node, W) && (!isSticky(node) || owns(user, node));
      case CREATE, MKDIR -> mayCreate(user, path);
      case REPLACE, DELETE_FILE -> mayRemove(user, node);
      case OVERWRITE -> mayRemove(user, node) && has(user, node, W);
      case RENAME -> mayRemove(user, node) && mayCreate(user, other);
      case COPY -> has(user, node, R) && mayCreate(user, other);
      case CONCAT ->
          has(user, node, W) && has(user, find(other), R) && mayRemove(user, find(other));
      case DELETE_TREE -> mayRemove(user, node) && mayEmpty(user, node);
      case CHMOD -> has(user, node, 0) && owns(user, node);
      case CHGRP -> has(user, node, 0) && owns(user, node) && user.groups().contains(other);
      case CHOWN, SET_QUOTA -> false;
      case SET_RETENTION ->
          has(user, node, 0)
              && owns(user, node)
              && !(node.directory && Account.ADMIN.equals(node.retentionUser));
      case SNAPSHOT -> has(user, node, 0) && owns(user, node) && mayCreate(user, other);
      case SEE_IN_TRASH -> controls(user, node);
      case UNDELETE -> controls(user, node) && mayCreate(user, other);
      case EXPUNGE -> controls(user, node) && mayEmpty(user, node);
    };
  }

  /**
   * Whether the manual decides the case. A chunk token outlasts a change of mode, and the manual
   * does not say which operations fetch one or look a path up.
   */
  boolean predicts(Operation operation) {
    Set<Account> tokenHolders =
        switch (operation.kind()) {
          case READ, READ_BY_ID -> find(operation.path()).readers;
          case APPEND -> find(operation.path()).writers;
          default -> Set.of();
        };
    if (tokenHolders.contains(operation.user()) && !permits(operation)) {
      return false;
    }
    if (operation.kind() != Operation.Kind.STAT_BY_ID
        && operation.kind() != Operation.Kind.READ_BY_ID) {
      return true;
    }
    Node node = find(operation.path());
    return knowsId(operation.user(), node)
        || discoverable(operation.user(), node).stream()
            .noneMatch(each -> each.touchedBy.contains(operation.user()));
  }

  private static boolean owns(Account user, Node node) {
    return node.owner.equals(user.name());
  }

  private static boolean isSticky(Node node) {
    return (node.mode & STICKY) != 0;
  }

  private static boolean modeGives(Account user, Node node, int bits) {
    int shift = owns(user, node) ? 6 : user.groups().contains(node.group) ? 3 : 0;
    return ((node.mode >> shift) & bits) == bits;
  }

  private static boolean has(Account user, Node node, int bits) {
    return modeGives(user, node, bits) && node.above().allMatch(each -> modeGives(user, each, X));
  }

  private boolean mayCreate(Account user, String path) {
    return has(user, parentOf(path), W | X);
  }

  private static boolean mayRemove(Account user, Node node) {
    return has(user, node.parent, W | X) && passesSticky(user, node);
  }

  private static boolean passesSticky(Account user, Node node) {
    return !isSticky(node.parent) || owns(user, node) || owns(user, node.parent);
  }

  private static boolean mayEmpty(Account user, Node top) {
    return top.tree()
        .skip(1)
        .allMatch(each -> modeGives(user, each.parent, R | W | X) && passesSticky(user, each));
  }

  private static boolean controls(Account user, Node top) {
    return has(user, top, 0) && (owns(user, top) || mayRemove(user, top));
  }

  /** Returns the node, and the directories from which the user's listings lead to it. */
  private static List<Node> discoverable(Account user, Node node) {
    return Stream.concat(
            Stream.of(node),
            node.above().takeWhile(each -> owns(user, each) || modeGives(user, each, R)))
        .toList();
  }

  private boolean knowsId(Account user, Node node) {
    return discoverable(user, node).stream()
        .anyMatch(each -> each.equals(root) || owns(user, each) || each.foundBy.contains(user));
  }

  /** Returns the path whose retention applies to a file, or an empty string. */
  String retentionSource(Node file) {
    Node holder = retentionHolder(file);
    return holder == null ? "" : holder.path();
  }

  private Node retentionHolder(Node file) {
    List<Node> holders =
        Stream.concat(Stream.of(file), file.above())
            .filter(each -> each.retentionUser != null)
            .toList();
    int imposed =
        holders.stream()
            .filter(each -> each.retentionUser.equals(Account.ADMIN))
            .mapToInt(each -> each.retentionBytes)
            .findFirst()
            .orElse(0);
    for (Node holder : holders) {
      Account user = holder.retentionUser;
      boolean couldTrim =
          Stream.concat(Stream.of(file), file.above())
              .takeWhile(each -> !each.equals(holder))
              .allMatch(each -> owns(user, each) || modeGives(user, each, each.directory ? X : W));
      boolean keepsMore =
          imposed > 0 && (holder.retentionBytes == 0 || holder.retentionBytes > imposed);
      if (user.equals(Account.ADMIN) || (couldTrim && (owns(user, file) || !keepsMore))) {
        return holder;
      }
    }
    return null;
  }

  /** Notes what a user may have looked up, whether or not the operation is permitted. */
  void attempted(Operation operation) {
    Account user = operation.user();
    for (Node node : root.tree().filter(each -> isNamed(each, operation)).toList()) {
      if (has(user, node, R)) {
        node.readers.add(user);
      }
      if (has(user, node, W)) {
        node.writers.add(user);
      }
    }
    if (operation.kind() == Operation.Kind.STAT_BY_ID
        || operation.kind() == Operation.Kind.READ_BY_ID) {
      return;
    }
    for (String path : List.of(operation.path(), operation.other())) {
      if (path.startsWith("/")) {
        Stream.of(find(path), parentOf(path))
            .filter(each -> each != null)
            .forEach(each -> each.touchedBy.add(operation.user()));
      }
    }
  }

  private static boolean isNamed(Node node, Operation operation) {
    return List.of(operation.path(), operation.other()).contains(node.path())
        || (node.parent != null && node.parent.path().equals(operation.path()));
  }

  /** Applies a permitted operation. Returns the node that it creates, or null. */
  Node apply(Operation operation) {
    String path = operation.path();
    String other = operation.other();
    Node node = find(path);
    Node created = null;
    switch (operation.kind()) {
      case STAT, READ, LIST, STAT_BY_ID, READ_BY_ID -> node.foundBy.add(operation.user());
      case APPEND, APPEND_IN_TRANSACTION -> node.length++;
      case TRUNCATE -> node.length = operation.number();
      case CREATE -> created = add(path, 1);
      case MKDIR -> created = attach(new Node(true), path);
      case REPLACE, OVERWRITE -> {
        delete(node);
        created = add(path, 1);
        passOnRetention(node, created);
      }
      case RENAME -> attach(detach(node), other);
      case COPY -> {
        created = add(other, node.length);
        created.readers = node.readers;
      }
      case CONCAT -> node.length += detach(find(other)).length;
      case DELETE_FILE, DELETE_TREE -> delete(node);
      case CHMOD -> node.mode = operation.number();
      case CHGRP -> node.group = other;
      case CHOWN -> node.owner = other;
      case SET_RETENTION -> {
        node.retentionUser = operation.user();
        node.retentionBytes = operation.number();
      }
      case UNDELETE -> attach(takeFromTrash(path), other);
      case EXPUNGE -> takeFromTrash(path).expunged = true;
      default -> {}
    }
    if (created != null) {
      created.readers.add(operation.user());
      created.writers.add(operation.user());
    }
    attempted(operation);
    return created;
  }

  private void passOnRetention(Node replaced, Node file) {
    Node holder = retentionHolder(file.parent);
    int inherited = holder == null ? 0 : holder.retentionBytes;
    if (replaced.retentionBytes == 0 || (inherited > 0 && replaced.retentionBytes >= inherited)) {
      file.retentionUser = replaced.retentionUser;
      file.retentionBytes = replaced.retentionBytes;
    }
  }

  private Node add(String path, int length) {
    Node file = new Node(false);
    file.length = length;
    return attach(file, path);
  }

  private Node attach(Node node, String path) {
    node.parent = parentOf(path);
    node.name = path.substring(path.lastIndexOf('/') + 1);
    node.parent.children.put(node.name, node);
    return node;
  }

  private static Node detach(Node node) {
    return node.parent.children.remove(node.name);
  }

  private void delete(Node node) {
    trash.add(new Deletion(node.path(), detach(node)));
  }

  private Node deleted(String path) {
    return trash.stream().filter(each -> each.path().equals(path)).findAny().orElseThrow().top();
  }

  private Node takeFromTrash(String path) {
    Node top = deleted(path);
    trash.removeIf(each -> each.top().equals(top));
    return top;
  }

  private Node find(String path) {
    return root.tree().filter(each -> each.path().equals(path)).findAny().orElse(null);
  }

  private Node parentOf(String path) {
    return find(path.substring(0, path.lastIndexOf('/')));
  }
}
