package io.raftkit.bench.compare.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.OtherBuild;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.bench.compare.UsageException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** RaftKit's example key-value server, as users start it from its jar, with clients over HTTP. */
public final class ExampleServer implements RemoteLibrary {
    public static final String NAME = "raftkit-example";

    /** The environment variable that names the jar. Each JVM of a measurement inherits it. */
    public static final String JAR_VARIABLE = "EXAMPLES_JAR";

    /** The end of a line of the gauge {@code raftkit_role}. */
    private static final String LEADER_METRIC = "role=\"leader\"} 1";

    private static final String JAR =
            System.getenv().getOrDefault(JAR_VARIABLE, "raft-examples/target/raft-examples.jar");

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public RaftLibrary.Settings settings() {
        if (!Files.isRegularFile(Path.of(JAR))) {
            throw new UsageException("there is no " + JAR + ": build it, or name it in the variable " + JAR_VARIABLE);
        }
        return OtherBuild.settingsOf(JAR, "raft-examples.jar", "defaults, the example server over HTTP");
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.LINEARIZABLE);
    }

    @Override
    public boolean servesAtFollowers() {
        return true;
    }

    /** The cluster file has one address for each member, at which it both listens and is reached. */
    @Override
    public boolean worksThroughProxy() {
        return false;
    }

    /** The server gets the options of this JVM, such as its heap size. */
    @Override
    public RunningServer serve(MemberConfig config, int clientPort) throws IOException {
        String members = IntStream.range(0, config.ports().size())
                .mapToObj(i -> "\"%1$d\": {\"id\": %1$d, \"addr\": \"%2$s:%3$d\"}"
                        .formatted(i + 1, config.host(), config.ports().get(i)))
                .collect(Collectors.joining(", ", "{", "}"));
        Path file = Files.writeString(config.directory().resolve("cluster.json"), members);
        String http = config.host() + ":" + clientPort;
        List<String> command = new ArrayList<>(List.of(JvmLauncher.JAVA));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        Collections.addAll(command, "-jar", JAR, "server", "--id=" + (config.self() + 1), "--config=" + file);
        Collections.addAll(
                command, "--http=" + http, "--data=" + config.directory().resolve("data"));
        return new ServerProgram(NAME, ServerProgram.start(command), "http://" + http + "/metrics", LEADER_METRIC);
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) throws InterruptedException {
        return new HttpRequester().connect(server.host(), clientPort);
    }

    /** A client of HTTP/1.1. Concurrent requests are pipelined, so the responses have their order. */
    static final class HttpRequester extends NettyRequester {
        private static final String END_OF_HEAD = "\r\n\r\n";
        private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: *([0-9]+)");

        private int sent;
        private int received;

        @Override
        public void submit(byte[] command, Completion completion) {
            ByteBuffer value = ByteBuffer.wrap(command);
            request("PUT", value.getLong(), value, completion);
        }

        @Override
        public void read(long key, Completion completion) {
            request("GET", key, ByteBuffer.allocate(0), completion);
        }

        private void request(String method, long key, ByteBuffer body, Completion completion) {
            String head = method + " /kv/" + key + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.remaining()
                    + END_OF_HEAD;
            send(
                    target -> {
                        target.writeCharSequence(head, ISO_8859_1);
                        target.writeBytes(body);
                        return sent++;
                    },
                    completion);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
            while (skipResponse(in)) {
                answered(received++);
            }
        }

        /**
         * Consumes the next response if it is complete, and returns whether it is.
         *
         * @throws IOException if the server has refused the request
         */
        static boolean skipResponse(ByteBuf in) throws IOException {
            String text = in.toString(ISO_8859_1);
            int end = text.indexOf(END_OF_HEAD);
            if (end < 0) {
                return false;
            }
            if (!text.startsWith("HTTP/1.1 2")) {
                throw new IOException(text);
            }
            Matcher length = LENGTH.matcher(text).region(0, end);
            int whole = end + END_OF_HEAD.length() + (length.find() ? Integer.parseInt(length.group(1)) : 0);
            if (!in.isReadable(whole)) {
                return false;
            }
            in.skipBytes(whole);
            return true;
        }
    }
}
