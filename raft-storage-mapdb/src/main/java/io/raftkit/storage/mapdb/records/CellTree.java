package io.raftkit.storage.mapdb.records;

import io.raftkit.storage.mapdb.pages.PageSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree from numbers to values of up to {@link Cells#MAX_VALUE_BYTES}, whose size follows its content:
 *
 * <ul>
 *   <li>a page that shrinks below {@link #MIN_USED_BYTES} is merged with a sibling, or takes cells from it;
 *   <li>the last page takes the place of each page that becomes free, so there is no free space to keep track of.
 * </ul>
 *
 * <p>A tree may begin after a gap: pages that still hold other data. {@link #closeGap} fills the gap once that data is
 * no longer needed. A parent stores for each child the lowest key that the child may contain; if the child is an inner
 * page, that is also its first key. Not thread safe.
 */
final class CellTree {
    /** Less than half, so that a page that was just split is not merged at once. */
    private static final int MIN_USED_BYTES = Cells.CAPACITY * 45 / 100;

    /** Receives the cells of a tree. */
    interface Visitor {
        void visit(long key, byte[] value) throws IOException;
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Cell(long key, byte[] value) {
        static Cell of(long key, ByteBuffer value) {
            byte[] bytes = new byte[value.remaining()];
            value.get(bytes);
            return new Cell(key, bytes);
        }

        int bytes() {
            return Cells.ENTRY_BYTES + value.length;
        }
    }

    /** A page, and the path to it: it is child number {@code index} of its parent. */
    private record Step(int page, @Nullable Step parent, int index) {}

    private final PageSource pages;
    private int root;

    /** The first page number after the tree. The tree uses all pages from 1 to {@code end - 1}, except the gap. */
    private int end;

    private int gapStart;
    private int gapEnd;

    /** Creates an empty tree at page {@code first}. The pages from 1 to {@code first - 1} form the gap. */
    CellTree(PageSource pages, int first) {
        this.pages = pages;
        this.root = first;
        this.end = first + 1;
        this.gapStart = 1;
        this.gapEnd = first;
        Cells.clear(pages.write(root), 0);
    }

    /** Opens the tree whose root, end and gap {@link #save} has written to {@code header}. */
    CellTree(PageSource pages, ByteBuffer header) {
        this.pages = pages;
        this.root = header.getInt();
        this.end = header.getInt();
        this.gapStart = header.getInt();
        this.gapEnd = header.getInt();
    }

    void save(ByteBuffer header) {
        header.putInt(root).putInt(end).putInt(gapStart).putInt(gapEnd);
    }

    /** The first page number after the tree. */
    int end() {
        return end;
    }

    /** A view of the value, which is valid until the tree changes. */
    @Nullable
    ByteBuffer get(long key) {
        byte[] page = pages.read(root);
        while (Cells.level(page) > 0) {
            page = pages.read(Cells.child(page, Cells.floor(page, key)));
        }
        int index = Cells.floor(page, key);
        return index >= 0 && Cells.key(page, index) == key ? Cells.view(page, index) : null;
    }

    private Step descend(long key, int level) {
        Step step = new Step(root, null, 0);
        for (byte[] page = pages.read(root); Cells.level(page) > level; page = pages.read(step.page)) {
            int index = Cells.floor(page, key);
            step = new Step(Cells.child(page, index), step, index);
        }
        return step;
    }

    /**
     * Stores a value, or removes the key if {@code value} is null.
     *
     * @param isAscending whether the next key will follow this one, so that a page that is split should stay full
     * @return whether the key had a value
     */
    boolean set(long key, @Nullable ByteBuffer value, boolean isAscending) {
        Step leaf = descend(key, 0);
        byte[] page = pages.read(leaf.page);
        int index = Cells.floor(page, key);
        if (index < 0 || Cells.key(page, index) != key) {
            if (value != null) {
                insert(leaf, index + 1, Cell.of(key, value), isAscending);
            }
            return false;
        }
        ByteBuffer present = Cells.view(page, index);
        if (value != null && value.remaining() == present.remaining()) {
            if (!value.equals(present)) {
                Cells.view(pages.write(leaf.page), index).put(value);
            }
            return true;
        }
        boolean shrinks = value == null || value.remaining() < present.remaining();
        Cells.remove(pages.write(leaf.page), index);
        if (value != null) {
            insert(leaf, index, Cell.of(key, value), false);
        }
        if (shrinks) {
            List<Integer> free = new ArrayList<>();
            rebalance(leaf, free);
            free.sort(Comparator.reverseOrder()); // so that no free page is moved
            free.forEach(this::release);
        }
        return true;
    }

    private void insert(Step step, int index, Cell cell, boolean isAscending) {
        byte[] page = pages.write(step.page);
        if (Cells.usedBytes(page) + cell.bytes() <= Cells.CAPACITY) {
            Cells.insert(page, index, cell.key, cell.value);
            return;
        }
        int level = Cells.level(page);
        List<Cell> cells = cellsOf(step.page);
        cells.add(index, cell);
        int cut = middle(cells);
        if (isAscending) {
            cut = Math.max(cut, bytesOf(cells.subList(0, index + 1)) <= Cells.CAPACITY ? index + 1 : index);
        }
        int right = allocate();
        fill(step.page, level, cells.subList(0, cut));
        fill(right, level, cells.subList(cut, cells.size()));
        Cell child = new Cell(cells.get(cut).key, Cells.childValue(right));
        if (step.parent == null) {
            root = allocate();
            fill(root, level + 1, List.of(new Cell(Long.MIN_VALUE, Cells.childValue(step.page)), child));
        } else {
            insert(step.parent, step.index + 1, child, false);
        }
    }

    /** Restores the minimal size of a page that has shrunk, and adds the pages that become free to {@code free}. */
    private void rebalance(Step step, List<Integer> free) {
        byte[] page = pages.read(step.page);
        int level = Cells.level(page);
        Step parent = step.parent;
        if (parent == null) {
            if (level > 0 && Cells.count(page) == 1) {
                root = Cells.child(page, 0);
                free.add(step.page);
            }
            return;
        }
        if (Cells.usedBytes(page) >= MIN_USED_BYTES) {
            return;
        }
        int rightIndex = Math.max(1, step.index);
        int left = Cells.child(pages.read(parent.page), rightIndex - 1);
        int right = Cells.child(pages.read(parent.page), rightIndex);
        List<Cell> cells = cellsOf(left);
        cells.addAll(cellsOf(right));
        if (bytesOf(cells) <= Cells.CAPACITY) {
            fill(left, level, cells);
            Cells.remove(pages.write(parent.page), rightIndex);
            free.add(right);
            rebalance(parent, free);
        } else {
            int cut = middle(cells);
            fill(left, level, cells.subList(0, cut));
            fill(right, level, cells.subList(cut, cells.size()));
            Cells.setKey(pages.write(parent.page), rightIndex, cells.get(cut).key);
        }
    }

    private List<Cell> cellsOf(int number) {
        byte[] page = pages.read(number);
        List<Cell> cells = new ArrayList<>();
        for (int index = 0; index < Cells.count(page); index++) {
            cells.add(new Cell(Cells.key(page, index), Cells.value(page, index)));
        }
        return cells;
    }

    private static int bytesOf(List<Cell> cells) {
        int bytes = 0;
        for (Cell cell : cells) {
            bytes += cell.bytes();
        }
        return bytes;
    }

    /** The number of leading cells whose total size comes closest to half that of all cells. */
    private static int middle(List<Cell> cells) {
        int left = bytesOf(cells) / 2;
        int count = 0;
        while (cells.get(count).bytes() / 2 <= left) {
            left -= cells.get(count++).bytes();
        }
        return count;
    }

    private void fill(int number, int level, List<Cell> cells) {
        byte[] page = pages.write(number);
        Cells.clear(page, level);
        for (Cell cell : cells) {
            Cells.insert(page, Cells.count(page), cell.key, cell.value);
        }
    }

    private int allocate() {
        end = Math.incrementExact(end);
        return end - 1;
    }

    /** Shrinks the tree by one page: moves its last page to the page number {@code free}. */
    private void release(int free) {
        int last = --end;
        if (free != last) {
            byte[] moved = pages.read(last).clone();
            System.arraycopy(moved, 0, pages.write(free), 0, moved.length);
            if (last == root) {
                root = free;
            } else {
                Step step = descend(Cells.key(moved, 0), Cells.level(moved));
                Cells.setChild(pages.write(Objects.requireNonNull(step.parent).page), step.index, free);
            }
        }
        if (end == gapEnd) {
            end = gapStart;
            gapEnd = gapStart;
        }
    }

    boolean hasGap() {
        return gapStart < gapEnd;
    }

    /** Moves up to {@code mostPages} pages from the end of the tree into the unused page numbers before it. */
    void closeGap(long mostPages) {
        for (long moved = 0; moved < mostPages && hasGap(); moved++) {
            release(gapStart++);
        }
    }

    /** Visits the cells in the order of their keys. */
    void forEach(Visitor visitor) throws IOException {
        forEach(root, visitor);
    }

    private void forEach(int number, Visitor visitor) throws IOException {
        byte[] page = pages.read(number);
        for (int index = 0; index < Cells.count(page); index++) {
            if (Cells.level(page) == 0) {
                visitor.visit(Cells.key(page, index), Cells.value(page, index));
            } else {
                forEach(Cells.child(page, index), visitor);
            }
        }
    }
}
