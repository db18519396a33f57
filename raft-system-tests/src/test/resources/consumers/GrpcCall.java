package demo;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;

/** Calls a service over gRPC, whose Netty and protobuf must still work beside those of RaftKit. */
public final class GrpcCall implements Callable<Void> {
    @Override
    public Void call() throws Exception {
        var marshaller = ProtoUtils.marshaller(StringValue.getDefaultInstance());
        var echo = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("demo/echo")
                .build();
        var service = ServerServiceDefinition.builder("demo")
                .addMethod(echo, ServerCalls.asyncUnaryCall((request, response) -> {
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", Main.port());
        Server server = NettyServerBuilder.forAddress(address).addService(service).build().start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
        StringValue sent = StringValue.of("a");
        Main.check(ClientCalls.blockingUnaryCall(channel, echo, CallOptions.DEFAULT, sent), sent);
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
        return null;
    }
}
