package io.raftkit.bench.compare.process;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.bench.compare.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The program {@code etcd} on the PATH, 3.4 or later, with clients over gRPC. */
public final class EtcdLibrary implements RemoteLibrary {
    private static final String PROGRAM = "etcd";

    @Override
    public String name() {
        return PROGRAM;
    }

    @Override
    public RaftLibrary.Settings settings() {
        return new RaftLibrary.Settings(
                version(),
                "fdatasync of the write-ahead log for each batch; state in bbolt",
                "HTTP streams over TCP",
                "CRC32C of the write-ahead log",
                "defaults");
    }

    /** The name and version that the program prints, such as "etcd 3.4.23". */
    private static String version() {
        try (BufferedReader output =
                new ProcessBuilder(PROGRAM, "--version").start().inputReader()) {
            return output.lines().findFirst().orElse(PROGRAM).replace("Version: ", "");
        } catch (IOException e) {
            throw new UsageException("the contender etcd needs the program etcd on the PATH: " + e.getMessage());
        }
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of(ReadLevel.LINEARIZABLE);
    }

    @Override
    public boolean servesAtFollowers() {
        return true;
    }

    private static List<String> command(MemberConfig config, int clientPort) {
        String members = IntStream.range(0, config.ports().size())
                .mapToObj(i -> (i + 1) + "=" + url(config.ports().get(i)))
                .collect(Collectors.joining(","));
        return List.of(
                PROGRAM,
                "--logger=zap", // or 3.4 ignores the log level
                "--name=" + (config.self() + 1),
                "--data-dir=" + config.directory(),
                "--log-level=error",
                "--listen-client-urls=" + url(clientPort),
                "--advertise-client-urls=" + url(clientPort),
                "--listen-peer-urls=" + url(config.port()),
                "--initial-advertise-peer-urls=" + url(config.ports().get(config.self())),
                "--initial-cluster=" + members);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public RunningServer serve(MemberConfig config, int clientPort) throws IOException {
        Process process = ServerProgram.start(command(config, clientPort));
        return new ServerProgram(PROGRAM, process, url(clientPort) + "/metrics", "\netcd_server_is_leader 1");
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) throws InterruptedException {
        return new EtcdClient().connect(server.host(), clientPort);
    }

    /** Transfers leadership between the servers with these client addresses, and returns whether etcd has done so. */
    public static boolean transfer(String leader, String target) throws IOException {
        String id =
                post(target, "status", "{}").path("header").path("member_id").asString("");
        return !post(leader, "transfer-leadership", "{\"targetID\": \"" + id + "\"}")
                .has("error");
    }

    private static JsonNode post(String address, String method, String json) throws IOException {
        URLConnection request = URI.create("http://" + address + "/v3/maintenance/" + method)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
        request.setDoOutput(true);
        try (OutputStream body = request.getOutputStream()) {
            body.write(json.getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream answer = request.getInputStream()) {
            return new ObjectMapper().readTree(answer);
        }
    }

    private static final class EtcdClient extends NettyRequester {
        /**
         * A buffer size that is enough for a request without its value, and for the HTTP/2 control frames that the
         * client sends in reply to one read from the socket.
         */
        private static final int ROOM_BYTES = 1024;

        private final EtcdProtocol protocol = new EtcdProtocol(this::answered);
        private final ByteBuffer control = ByteBuffer.allocate(ROOM_BYTES);

        @Override
        public void channelActive(ChannelHandlerContext context) {
            protocol.greet(control);
            sendControl(context);
        }

        @Override
        public void submit(byte[] command, Completion completion) {
            String key = Long.toString(ByteBuffer.wrap(command).getLong());
            byte[] value = Arrays.copyOfRange(command, Long.BYTES, command.length);
            request(value.length, target -> protocol.put(key, value, target), completion);
        }

        @Override
        public void read(long key, Completion completion) {
            request(0, target -> protocol.get(Long.toString(key), target), completion);
        }

        private void request(int valueBytes, Consumer<ByteBuffer> encoder, Completion completion) {
            send(
                    target -> {
                        int room = ROOM_BYTES + valueBytes;
                        ByteBuffer view = target.ensureWritable(room).nioBuffer(0, room);
                        encoder.accept(view);
                        target.writerIndex(room - view.remaining());
                        return protocol.stream();
                    },
                    completion);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
            ByteBuffer received = in.nioBuffer();
            protocol.receive(received, control);
            in.skipBytes(in.readableBytes() - received.remaining());
            sendControl(context);
        }

        private void sendControl(ChannelHandlerContext context) {
            if (control.position() > 0) {
                var _ = context.writeAndFlush(context.alloc().ioBuffer().writeBytes(control.flip()));
                control.clear();
            }
        }
    }
}
