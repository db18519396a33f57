package io.raftkit.storage.mapdb.maps;

import static io.raftkit.storage.mapdb.maps.TreeNode.LEFT_EDGE;
import static io.raftkit.storage.mapdb.maps.TreeNode.RIGHT_EDGE;

import java.lang.StackWalker.StackFrame;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMapJava.Node;

/**
 * Lets searches skip the leaves that removals have emptied. MapDB would read them all for each entry that is taken from
 * a queue. They cannot be merged before the next commit: a descending iterator relies on the links that it has seen.
 *
 * <p>So the tree stays as it is. A search that reads several empty leaves in a row gets another leaf in place of the
 * next one, from the far end of the gap. All other readers get the stored leaf. Only MapDB's own searches need that
 * substitute; a {@link Cursor} asks for the gap.
 */
final class EmptyLeaves {
    /**
     * The number of consecutive empty leaves that a search reads before it skips the rest. A skip inspects the call
     * stack to learn the search's direction, which costs about as much as these reads.
     */
    private static final int READS_BEFORE_SKIP = 4;

    private static final int MAX_GAPS = 1 << 14;

    private static final Set<String> STORE =
            Set.of(EmptyLeaves.class.getName(), StateStore.class.getName(), NodeCache.class.getName());

    /** The MapDB methods that, at an empty leaf, only follow the link to the next leaf. */
    private static final Set<String> ASCENDING = Set.of(
            "firstEntry",
            "firstKey2",
            "findHigher",
            "findHigherKey",
            "advanceFrom",
            "advanceFromLo",
            "forEach",
            "forEachKey",
            "forEachValue");

    /** The MapDB methods that search in descending order and stop at the first entry they find. */
    private static final Set<String> DESCENDING =
            Set.of("lastEntry", "lastKey2", "findLower", "findLowerKey", "isEmpty");

    /**
     * A key range that has no entries: above {@code after}, up to and including {@code upTo}. A null bound stands for
     * the beginning or the end of the map.
     */
    record Gap(@Nullable Object after, @Nullable Object upTo) {}

    private final SortedTree tree;
    private final Comparator<Object> order;

    /** The known empty key ranges, keyed by {@link Gap#after}. Guarded by this object. */
    private final TreeMap<@Nullable Object, Gap> gaps;

    private volatile boolean hasGaps;

    /** The number of empty leaves read in a row. Not synchronized, because a wrong count only costs time. */
    private int readInARow;

    EmptyLeaves(SortedTree tree, Comparator<Object> order) {
        this.tree = tree;
        this.order = order;
        this.gaps = new TreeMap<>(Comparator.nullsFirst(order));
    }

    /** Updates the empty key ranges in {@link #gaps} for a leaf that is about to be stored. */
    synchronized void written(TreeNode leaf) {
        boolean isEmpty = tree.size(leaf) == 0;
        if (!isEmpty && !hasGaps) {
            return;
        }
        Gap own = new Gap(tree.lowerBound(leaf), tree.upperBound(leaf));
        Gap all = removeGapsAround(own);
        if (gaps.size() >= MAX_GAPS) {
            gaps.clear();
        }
        if (isEmpty) {
            gaps.put(all.after, all);
        } else {
            if (own.after != null) {
                addUnlessEmpty(new Gap(all.after, own.after));
            }
            if (own.upTo != null) {
                addUnlessEmpty(new Gap(own.upTo, all.upTo));
            }
        }
        hasGaps = !gaps.isEmpty();
    }

    /** Removes the gaps that overlap or touch a range, and returns its union with them. */
    private Gap removeGapsAround(Gap range) {
        Object after = range.after;
        Object upTo = range.upTo;
        var candidates = range.upTo == null ? gaps : gaps.headMap(range.upTo, true);
        for (Iterator<Gap> each = candidates.descendingMap().values().iterator(); each.hasNext(); each.remove()) {
            Gap gap = each.next();
            if (compare(range.after, gap.upTo) > 0) {
                break;
            }
            after = Comparator.nullsFirst(order).compare(gap.after, after) < 0 ? gap.after : after;
            upTo = Comparator.nullsLast(order).compare(gap.upTo, upTo) > 0 ? gap.upTo : upTo;
        }
        return new Gap(after, upTo);
    }

    private void addUnlessEmpty(Gap gap) {
        if (compare(gap.after, gap.upTo) < 0) {
            gaps.put(gap.after, gap);
        }
    }

    private int compare(@Nullable Object lowerBound, @Nullable Object upperBound) {
        return lowerBound == null || upperBound == null ? -1 : order.compare(lowerBound, upperBound);
    }

    /** Forgets all gaps, after the empty leaves have been merged. */
    synchronized void clear() {
        gaps.clear();
        hasGaps = false;
    }

    /** The known empty range that includes an empty leaf; null if there is none. */
    synchronized @Nullable Gap gapWith(TreeNode leaf) {
        var before = gaps.floorEntry(tree.lowerBound(leaf));
        return before != null && compare(tree.upperBound(leaf), before.getValue().upTo) <= 0 ? before.getValue() : null;
    }

    /** Returns {@code stored}, or a substitute leaf that lets the calling search skip a series of empty leaves. */
    Node inPlaceOf(Node stored) {
        if (!hasGaps) {
            return stored;
        }
        TreeNode leaf = Internals.open(stored);
        if (tree.size(leaf) > 0) {
            readInARow = 0;
            return stored;
        }
        if (++readInARow < READS_BEFORE_SKIP || leaf.is(LEFT_EDGE | RIGHT_EDGE)) {
            return stored;
        }
        readInARow = 0;
        Gap gap = gapWith(leaf);
        return gap == null ? stored : Internals.close(skip(leaf, gap));
    }

    private TreeNode skip(TreeNode empty, Gap gap) {
        List<StackFrame> callers = CallStack.below(STORE).stream()
                .dropWhile(frame -> frame.getMethodName().endsWith("getNode"))
                .toList();
        if (CallStack.isOfMapDb(callers.getFirst(), ASCENDING)) {
            return tree.leafWith(gap.upTo);
        }
        boolean descends = callers.getFirst().getClassName().contains("$descendingLeafIterator")
                && callers.stream().anyMatch(frame -> CallStack.isOfMapDb(frame, DESCENDING));
        for (Object bound = descends ? gap.after : null; bound != null; ) {
            TreeNode before = tree.leafWith(bound);
            if (tree.size(before) > 0) {
                return tree.withLastEntryOf(before, empty);
            }
            bound = tree.lowerBound(before);
        }
        return empty;
    }
}
