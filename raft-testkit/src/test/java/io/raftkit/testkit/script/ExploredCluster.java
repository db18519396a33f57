package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The cluster of one explored run. It changes only by commands, which are recorded as a script. */
final class ExploredCluster {
    final ScriptedCluster cluster;

    /** The names of all servers of the run, including those that have not been started yet. */
    final List<String> names;

    /** The commands so far, in blocks. */
    private final List<List<List<String>>> blocks = new ArrayList<>();

    private boolean isBeyondPromise;

    ExploredCluster(List<String> names, Consumer<Step> observer) {
        this.names = names;
        this.cluster = new ScriptedCluster(
                observer.andThen(step -> isBeyondPromise |= LostTail.isBeyondPromise(step.server())));
        cluster.mute();
        beginBlock();
    }

    /** Records and runs a command. Each part is a word, a number, a server, or a collection of these. */
    void command(Object... parts) {
        List<String> words = new ArrayList<>();
        for (Object part : parts) {
            add(part, words);
        }
        blocks.get(blocks.size() - 1).add(words);
        cluster.run(words);
    }

    private static void add(Object part, List<String> words) {
        if (part instanceof Collection<?> several) {
            several.forEach(each -> add(each, words));
        } else {
            words.add(String.valueOf(part instanceof ScriptedServer server ? server.id() : part));
        }
    }

    /** Whether a failure of this run would show no bug. See {@link LostTail#isBeyondPromise}. */
    boolean isBeyondPromise() {
        return isBeyondPromise || servers().stream().anyMatch(LostTail::isBeyondPromise);
    }

    /** The servers whose loss of entries a leader has noticed. They wait for an operator to give them empty disks. */
    List<ScriptedServer> revoked() {
        return servers(server -> server.disk().hasLost(1)
                && committed()
                        .filter(members -> members.concerns(server.id())
                                && !members.isOf(server.id(), server.disk().incarnation()))
                        .isPresent());
    }

    void beginBlock() {
        blocks.add(new ArrayList<>());
    }

    /** The lines of each block that has a command. */
    List<List<String>> script() {
        return blocks.stream()
                .filter(block -> !block.isEmpty())
                .map(block ->
                        block.stream().map(words -> String.join(" ", words)).toList())
                .toList();
    }

    /** The servers that have ever been started. */
    List<ScriptedServer> servers() {
        return new ArrayList<>(cluster.servers().all());
    }

    List<ScriptedServer> servers(Predicate<ScriptedServer> condition) {
        return cluster.servers().all().stream().filter(condition).collect(Collectors.toCollection(ArrayList::new));
    }

    Optional<ScriptedServer> server(String name) {
        NodeId id = NodeId.of(name);
        return cluster.servers().all().stream()
                .filter(each -> each.id().equals(id))
                .findFirst();
    }

    /** A random server that satisfies the condition. The choice rarely changes if an earlier move is deleted. */
    Optional<ScriptedServer> any(RandomGenerator random, Predicate<ScriptedServer> condition) {
        List<ScriptedServer> all = servers();
        int first = random.nextInt(names.size());
        for (int i = 0; i < all.size(); i++) {
            ScriptedServer server = all.get((first + i) % all.size());
            if (condition.test(server)) {
                return Optional.of(server);
            }
        }
        return Optional.empty();
    }

    /** The latest configuration that any server has committed. */
    Optional<Configuration> committed() {
        return Optional.ofNullable(cluster.committed().configurations().lastEntry())
                .map(Map.Entry::getValue);
    }

    /** Loses all messages in flight, except delayed ones. */
    void dropAll() {
        if (!cluster.network().underWay().isEmpty()) {
            command("drop");
        }
    }
}
