package io.raftkit.shapes;

import io.raftkit.spi.FileLinks;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a stream to the application, and throws the stream's first failure afterwards. The application may have hidden
 * that failure, as {@code PrintWriter} and {@code Scanner} do, and a snapshot would then have a gap.
 */
public final class StrictStreams {
    private interface Use {
        void run() throws IOException;
    }

    private interface Call {
        long run() throws IOException;
    }

    /** An {@link IOException} or a {@link RuntimeException}; null until the stream fails. */
    private volatile @Nullable Exception failure;

    private boolean hasContent;

    private StrictStreams() {}

    /**
     * Calls {@link Capture#writeTo}, and returns whether it has written any byte. Leaves {@code target} open, even if
     * the capture closes its stream.
     */
    public static boolean write(Capture capture, OutputStream target) throws IOException {
        StrictStreams streams = new StrictStreams();
        streams.lend(() -> capture.writeTo(
                target instanceof FileLinks.Output links
                        ? streams.new LinkingOutput(target, links)
                        : streams.new Output(target)));
        return streams.hasContent;
    }

    /** Calls {@link StateMachine#restore}. */
    static void restore(StateMachine machine, InputStream source) throws IOException {
        StrictStreams streams = new StrictStreams();
        streams.lend(() -> machine.restore(streams.new Input(source)));
    }

    private void lend(Use use) throws IOException {
        try {
            use.run();
        } catch (IOException | RuntimeException e) {
            // An exception without this cause, such as NoSuchElementException of a Scanner, is only a consequence.
            if (failure == null
                    || Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                            .anyMatch(cause -> cause.equals(failure))) {
                throw e;
            }
        }
        Exception first = failure;
        if (first instanceof IOException checked) {
            throw checked;
        }
        if (first instanceof RuntimeException unchecked) {
            throw unchecked;
        }
    }

    private long call(Call call) throws IOException {
        requireIntact();
        try {
            return call.run();
        } catch (IOException | RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    /** Throws a new exception each time, because try-with-resources cannot suppress an exception in itself. */
    private void requireIntact() throws IOException {
        Exception first = failure;
        if (first != null) {
            throw new IOException(first.getMessage(), first);
        }
    }

    private class Output extends OutputStream {
        private final OutputStream target;

        Output(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            hasContent = true;
            requireIntact();
            try { // without a lambda, because a DataOutputStream calls this for each byte
                target.write(value);
            } catch (IOException | RuntimeException e) {
                failure = e;
                throw e;
            }
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, bytes.length);
            hasContent |= length > 0;
            call(() -> {
                target.write(bytes, from, length);
                return length;
            });
        }

        @Override
        public void flush() throws IOException {
            call(() -> {
                target.flush();
                return 0;
            });
        }
    }

    private final class LinkingOutput extends Output implements FileLinks.Output {
        private final FileLinks.Output links;

        LinkingOutput(OutputStream target, FileLinks.Output links) {
            super(target);
            this.links = links;
        }

        @Override
        public long position() {
            return links.position();
        }

        @Override
        public boolean link(Path file, FileLinks.Content content) throws IOException {
            hasContent |= content.length() > 0;
            return call(() -> links.link(file, content) ? 1 : 0) == 1;
        }
    }

    private final class Input extends FilterInputStream implements FileLinks.Input {
        Input(InputStream source) {
            super(source);
        }

        @Override
        public int read() throws IOException {
            requireIntact();
            try { // without a lambda, because a DataInputStream calls this for each byte
                return in.read();
            } catch (IOException | RuntimeException e) {
                failure = e;
                throw e;
            }
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            return (int) call(() -> in.read(target, from, length));
        }

        @Override
        public long skip(long count) throws IOException {
            return call(() -> in.skip(count));
        }

        @Override
        public int available() throws IOException {
            return (int) call(in::available);
        }

        @Override
        public boolean link(Path target, FileLinks.Content content) throws IOException {
            return in instanceof FileLinks.Input links && call(() -> links.link(target, content) ? 1 : 0) == 1;
        }
    }
}
