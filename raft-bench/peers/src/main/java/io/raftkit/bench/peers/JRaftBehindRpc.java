package io.raftkit.bench.peers;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.ByteString;
import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.ReadLevel;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.RunningServer;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft with clients on its own RPC, for writes. They have no sessions, so a repeated command is applied twice.
 *
 * <p>A command travels in a {@code GetFileResponse}, on a port of its own: the RPC uses protobuf only for the library's
 * messages, and the slower Hessian for others.
 */
public final class JRaftBehindRpc extends JRaftLibrary implements RemoteLibrary {
    private static final int TIMEOUT_MILLIS = 20_000;

    /** Runs tasks on the calling thread. Proposing a command and completing a request do not block. */
    private static final Executor DIRECT = Runnable::run;

    /** Creates the library with settings for throughput. */
    public JRaftBehindRpc() {}

    @Override
    public String name() {
        return "jraft-rpc";
    }

    @Override
    String changedSettings() {
        return super.changedSettings() + "; clients over Bolt with protobuf, without sessions";
    }

    @Override
    public Set<ReadLevel> reads() {
        return Set.of();
    }

    @Override
    public RunningServer serve(MemberConfig config, int clientPort) {
        Member member = start(config);
        RpcServer port = RpcFactoryHelper.rpcFactory().createRpcServer(new Endpoint(config.host(), clientPort));
        port.registerProcessor(new Writes(member));
        port.init(null);
        return new RunningServer() {
            @Override
            public boolean isLeader() {
                return member.isLeader();
            }

            @Override
            public void close() {
                port.shutdown();
                member.close();
            }
        };
    }

    @Override
    public Requester connect(MemberConfig server, int clientPort) {
        ProtobufMsgFactory.load();
        RpcClient rpc = RpcFactoryHelper.rpcFactory().createRpcClient();
        rpc.init(new RpcOptions());
        return new Caller(rpc, new Endpoint(server.host(), clientPort));
    }

    private record Writes(Member member) implements RpcProcessor<GetFileResponse> {
        @Override
        public void handleRequest(RpcContext context, GetFileResponse request) {
            member.submit(
                    request.getData().toByteArray(),
                    failure -> context.sendResponse(ErrorResponse.newBuilder()
                            .setErrorCode(failure == null ? 0 : 1)
                            .setErrorMsg(failure == null ? "" : failure.toString())
                            .build()));
        }

        @Override
        public String interest() {
            return GetFileResponse.class.getName();
        }

        @Override
        public Executor executor() {
            return DIRECT;
        }
    }

    private record Caller(RpcClient rpc, Endpoint server) implements Requester {
        @Override
        public void submit(byte[] command, Completion completion) {
            GetFileResponse request = GetFileResponse.newBuilder()
                    .setEof(true)
                    .setData(ByteString.copyFrom(command))
                    .build();
            try {
                rpc.invokeAsync(server, request, new Answer(completion), TIMEOUT_MILLIS);
            } catch (RemotingException e) {
                completion.done(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                completion.done(e);
            }
        }

        @Override
        public void read(long key, Completion completion) {
            throw new UnsupportedOperationException("this benchmark cannot measure reads of jraft-rpc");
        }

        @Override
        public void close() {
            rpc.shutdown();
        }
    }

    private record Answer(Completion completion) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            boolean isApplied = result instanceof ErrorResponse response && response.getErrorCode() == 0;
            completion.done(isApplied ? null : new IllegalStateException("the write has failed: " + result, failure));
        }

        @Override
        public Executor executor() {
            return DIRECT;
        }
    }
}
