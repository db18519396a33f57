package io.raftkit.storage.mapdb.maps;

/**
 * A node of a sorted map of MapDB. It covers the keys above its first key, up to and including its last. A node at an
 * edge of the tree lacks that bound.
 *
 * @param link the next node of the same level; 0 at the right edge
 * @param keys in the form that their serializer chooses
 * @param values likewise; for an inner node, the ids of the children
 */
record TreeNode(int flags, long link, Object keys, Object values) {
    static final int INNER = 8;
    static final int LEFT_EDGE = 4;
    static final int RIGHT_EDGE = 2;

    /** The flag of a leaf whose last key is an entry with a value, not only the leaf's upper bound. */
    static final int HAS_LAST_KEY = 1;

    boolean is(int flag) {
        return (flags & flag) != 0;
    }

    long[] children() {
        return (long[]) values;
    }

    TreeNode withValues(Object others) {
        return new TreeNode(flags, link, keys, others);
    }
}
