package io.raftkit.bench.scenario;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * A large state outside the heap, in pages. After {@link #capture}, each page is copied before it is first written.
 *
 * <p>The length of a command selects its effect: 8 bytes write a number into one page, 16 bytes add pages with
 * pseudo-random content, and longer commands do nothing.
 */
final class PagesStateMachine implements StateMachine {
    static final int PAGE_BYTES = 1 << 16;

    private List<ByteBuffer> pages = new ArrayList<>();

    /** For each page, whether it can be written without a copy because no {@link #capture} shares it. */
    private List<Boolean> isWritable = new ArrayList<>();

    /** A command that adds {@code count} pages, filled with random numbers from {@code seed}. */
    static Bytes fill(long seed, long count) {
        return Bytes.wrap(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(seed).putLong(count).array());
    }

    /** A command that changes nothing and makes the log longer by {@code bytes}. */
    static Bytes padding(int bytes) {
        return Bytes.wrap(new byte[Math.max(bytes, 2 * Long.BYTES + 1)]);
    }

    /** A command that writes {@code number} into the page that a hash of the number selects. */
    static Bytes write(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        if (command.length() > 2 * Long.BYTES) {
            return Bytes.EMPTY;
        }
        ByteBuffer arguments = command.asByteBuffer();
        long number = arguments.getLong();
        if (arguments.hasRemaining()) {
            addPages(new SplittableRandom(number), arguments.getLong());
        } else if (!pages.isEmpty()) {
            int index = (int) Long.remainderUnsigned(number * 0x9E3779B97F4A7C15L, pages.size());
            writable(index).putLong((int) Long.remainderUnsigned(number, PAGE_BYTES / Long.BYTES) * Long.BYTES, number);
        }
        return Bytes.EMPTY;
    }

    private void addPages(SplittableRandom random, long count) {
        for (long i = 0; i < count; i++) {
            ByteBuffer page = ByteBuffer.allocateDirect(PAGE_BYTES);
            while (page.hasRemaining()) {
                page.putLong(random.nextLong());
            }
            pages.add(page.clear());
            isWritable.add(true);
        }
    }

    private ByteBuffer writable(int index) {
        if (!isWritable.get(index)) {
            pages.set(
                    index,
                    ByteBuffer.allocateDirect(PAGE_BYTES)
                            .put(pages.get(index).duplicate().clear())
                            .clear());
            isWritable.set(index, true);
        }
        return pages.get(index);
    }

    /** Returns a checksum of all pages. */
    @Override
    public Bytes query(Bytes query) {
        CRC32C crc = new CRC32C();
        pages.forEach(page -> crc.update(page.duplicate().clear()));
        return Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(crc.getValue()).array());
    }

    @Override
    public Capture capture() {
        List<ByteBuffer> captured = List.copyOf(pages);
        isWritable = new ArrayList<>(Collections.nCopies(pages.size(), false));
        return target -> write(captured, target);
    }

    private static void write(List<ByteBuffer> pages, OutputStream target) throws IOException {
        byte[] bytes = new byte[PAGE_BYTES];
        for (ByteBuffer page : pages) {
            page.duplicate().clear().get(bytes);
            target.write(bytes);
        }
    }

    @Override
    public void restore(InputStream source) throws IOException {
        pages = new ArrayList<>(); // first, so that the memory need not hold both states
        byte[] bytes = new byte[PAGE_BYTES];
        for (int count = source.readNBytes(bytes, 0, PAGE_BYTES);
                count > 0;
                count = source.readNBytes(bytes, 0, PAGE_BYTES)) {
            if (count < PAGE_BYTES) {
                throw new IOException("the snapshot ends within a page");
            }
            pages.add(ByteBuffer.allocateDirect(PAGE_BYTES).put(bytes).clear());
        }
        isWritable = new ArrayList<>(Collections.nCopies(pages.size(), true));
    }
}
