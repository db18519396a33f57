package io.raftkit.host.watch;

import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three hosts in virtual time, whose messages can be read and lost, and whose disks can hang. */
final class WatchedHosts {
    static final List<String> ALL = List.of("n1", "n2", "n3");

    record Sent(String from, String to, GroupId group, Message message) {}

    private interface Interceptor {
        @Nullable
        Object call(String method, Object[] arguments, Callable<Object> original) throws Exception;
    }

    final VirtualHosts hosts = new VirtualHosts();
    final List<String> groups = new ArrayList<>();
    final List<Sent> sent = new ArrayList<>();
    Predicate<Sent> isLost = any -> false;

    /** The writes of a host complete only after this. */
    final Map<String, CompletableFuture<Void>> disks = new HashMap<>();

    /** For each host, the listeners of its replicas' logs. */
    private final Map<String, List<DiskListener>> diskListeners = new HashMap<>();

    /** The tasks that wait for a host's state machines, while those are blocked. */
    final Map<String, List<Runnable>> blocked = new HashMap<>();

    /** The time that these hosts take for each message and each timer, one after the other. */
    final Map<String, Long> nanosPerTask = new HashMap<>();

    private final Map<String, Long> busyUntil = new HashMap<>();

    /** The time that each message takes to arrive. */
    long delayNanos;

    /** The timers that all hosts have set. */
    long timers;

    private final Map<String, Transport.Receiver> receivers = new HashMap<>();

    private final class Loops extends ForwardingLoop {
        private final String host;
        private final boolean isApply;

        Loops(String host, boolean isApply) {
            super(hosts.loop);
            this.host = host;
            this.isApply = isApply;
        }

        @Override
        public EventLoop open(String name) {
            return new Loops(host, name.endsWith("-apply"));
        }

        @Override
        public void execute(Runnable task) {
            List<Runnable> waiting = isApply ? blocked.get(host) : null;
            if (waiting == null) {
                super.execute(task);
            } else {
                waiting.add(task);
            }
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            timers++;
            super.schedule(delayNanos, () -> work(host, task));
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            hosts.loop.await(stage, most);
        }
    }

    /** Starts the hosts with so many groups, and waits until all are quiet. */
    WatchedHosts(int count) {
        this();
        create(count);
        pass(15_000);
        awaitQuiet(ALL);
    }

    /** Starts the hosts without groups. */
    WatchedHosts() {
        ALL.forEach(this::start);
    }

    void create(int count) {
        for (int i = 0; i < count; i++) {
            groups.add("g" + i);
            hosts.create("g" + i, "n1", "n2", "n3");
        }
    }

    void create(String group, String host) {
        hosts.host(host)
                .group(group)
                .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                .start();
    }

    private void work(String host, Runnable task) {
        long now = hosts.loop.nanoTime();
        long begin = Math.max(now, busyUntil.getOrDefault(host, 0L));
        long nanos = nanosPerTask.getOrDefault(host, 0L);
        if (begin == now && nanos == 0) {
            task.run();
        } else {
            long end = begin + Math.max(1, nanos); // timers of the same time have no order
            busyUntil.put(host, end);
            hosts.loop.schedule(end - now, task);
        }
    }

    RaftHost start(String id) {
        return hosts.start(builder(id).groups(group -> group.stateMachine(new Text())));
    }

    RaftHostBuilder builder(String id) {
        return hosts.builder(id)
                .loops(new Loops(id, false))
                .transport(transport(id))
                .log(log(id))
                .snapshots((group, any) -> hosts.log(id).snapshots(group));
    }

    private Transport transport(String id) {
        return intercept(Transport.class, hosts.network.transport(NodeId.of(id)), (method, arguments, original) -> {
            if (method.equals("start")) {
                receivers.put(id, (Transport.Receiver) arguments[1]);
            } else if (method.equals("send")) {
                Envelope envelope = (Envelope) arguments[1];
                Sent message = new Sent(id, ((NodeId) arguments[0]).value(), envelope.group(), envelope.message());
                sent.add(message);
                if (!isLost.test(message)) {
                    transmit(message.to(), new FutureTask<>(original));
                }
                return null;
            }
            return original.call();
        });
    }

    private void transmit(String to, Runnable send) {
        if (delayNanos == 0) {
            work(to, send);
        } else {
            hosts.loop.schedule(delayNanos++, () -> work(to, send));
        }
    }

    List<DiskListener> diskListeners(String id) {
        return diskListeners.computeIfAbsent(id, any -> new ArrayList<>());
    }

    private SharedLog log(String id) {
        Interceptor writes = (method, arguments, original) -> {
            if (method.equals("recover")) {
                diskListeners(id).add(((LogStore.Context) arguments[0]).listener());
            }
            return method.equals("write") && disks.containsKey(id)
                    ? ((CompletionStage<?>) original.call()).thenCompose(done -> Objects.requireNonNull(disks.get(id)))
                    : original.call();
        };
        return intercept(
                SharedLog.class,
                hosts.log(id),
                (method, arguments, original) -> method.equals("open")
                        ? intercept(LogStore.class, (LogStore) original.call(), writes)
                        : original.call());
    }

    private static <T> T intercept(Class<T> type, T target, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        interceptor.call(method.getName(), arguments, () -> method.invoke(target, arguments))));
    }

    /** The host neither sends nor receives, and its connections stay open. */
    void freeze(String id) {
        hosts.network.disconnect(NodeId.of(id));
    }

    /** The host's timers and incoming messages wait for this time. */
    void hang(String id, long millis) {
        busyUntil.put(id, hosts.loop.nanoTime() + Duration.ofMillis(millis).toNanos());
    }

    /** Ends a host without a last message, and closes its connections. */
    void kill(String id) {
        freeze(id);
        others(id).forEach(other -> Objects.requireNonNull(receivers.get(other)).disconnected(NodeId.of(id)));
    }

    void deliver(String from, String to, HostMessage message) {
        deliver(from, to, new Envelope(GroupId.of("."), ClusterId.NONE, message));
    }

    void deliver(String from, String to, Envelope envelope) {
        Objects.requireNonNull(receivers.get(to)).receive(NodeId.of(from), envelope);
    }

    static List<String> others(String id) {
        return ALL.stream().filter(other -> !other.equals(id)).toList();
    }

    Stream<RaftNode> nodes(List<String> ids) {
        return ids.stream().flatMap(id -> hosts.host(id).nodes().values().stream());
    }

    long leaders(List<String> ids) {
        return nodes(ids).filter(node -> node.status().isLeader()).count();
    }

    long terms(List<String> ids) {
        return nodes(ids).mapToLong(node -> node.status().term()).sum();
    }

    String leaderOf(String group) {
        return hosts.awaitLeader(group).id().value();
    }

    void awaitQuiet(List<String> ids) {
        millisUntil(() -> nodes(ids).allMatch(node -> node.gauges().isQuiet()));
    }

    /** Lets time pass until the condition holds, and fails after two minutes. */
    long millisUntil(BooleanSupplier condition) {
        for (long millis = 0; millis < 120_000; millis += 20) {
            if (condition.getAsBoolean()) {
                return millis;
            }
            pass(20);
        }
        throw new AssertionError("the condition does not hold after two minutes");
    }

    void pass(long millis) {
        hosts.loop.pass(Duration.ofMillis(millis));
    }

    /** The messages that are sent in this time. */
    List<Sent> sentWithin(long millis) {
        sent.clear();
        pass(millis);
        return List.copyOf(sent);
    }
}
