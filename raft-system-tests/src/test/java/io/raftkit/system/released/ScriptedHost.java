package io.raftkit.system.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import java.util.stream.Stream;

/**
 * A host that reads lines of the form {@code COMMAND GROUP ARGUMENT}, and prints an answer to each. It uses only API
 * that the last release has too.
 */
final class ScriptedHost {
    static final String ANSWER = "the host answers: ";
    static final String DONE = "done";

    private final RaftHost host;

    private ScriptedHost(RaftHost host) {
        this.host = host;
    }

    private Object answer(String command, GroupId group, String argument) {
        return switch (command) {
            case "read" -> node(group).query(Bytes.EMPTY).join().toUtf8();
            case "leader" -> String.valueOf(node(group).status().leader());
            case "voters" -> node(group).status().configuration().voters();
            case "stored" -> host.isStored(group);
            default -> {
                change(command, group, argument);
                yield DONE;
            }
        };
    }

    private void change(String command, GroupId group, String argument) {
        switch (command) {
            case "create" -> host.group(group).members(endpoints(argument)).start();
            case "write" -> node(group).propose(Bytes.utf8(argument)).join();
            case "prefer" ->
                node(group)
                        .administration()
                        .changeMembers(now -> now.with(
                                now.member(NodeId.of(argument)).orElseThrow().withPriority(1)))
                        .join();
            case "move" -> host.move(group, Endpoint.parse(argument)).join();
            case "replace" -> run(new Step.Move(group, cluster(group), host.id(), Endpoint.parse(argument)));
            case "clean" -> run(new Step.Discard(group, cluster(group), incarnation(group), endpoints(argument)));
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    private void run(Step step) {
        LocalHost.of(host).run(step).join();
    }

    private RaftNode node(GroupId group) {
        return host.node(group).orElseThrow();
    }

    private ClusterId cluster(GroupId group) {
        return node(group).status().configuration().clusterId();
    }

    private Incarnation incarnation(GroupId group) {
        return LocalHost.of(host).facts().replicas().stream()
                .filter(replica -> replica.group().equals(group))
                .findAny()
                .orElseThrow()
                .incarnation();
    }

    private static List<Endpoint> endpoints(String list) {
        return Stream.of(list.split(",", -1)).map(Endpoint::parse).toList();
    }

    /** Takes the flags of the server. */
    public static void main(String[] arguments) throws IOException {
        try (RaftServer server = RaftServer.builder()
                .arguments(arguments)
                .groups(group -> group.stateMachine(new Register()))
                .start()) {
            ScriptedHost scripted = new ScriptedHost(server.host());
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", 3);
                try {
                    System.out.println(ANSWER + scripted.answer(words[0], GroupId.of(words[1]), words[2]));
                } catch (RuntimeException failure) {
                    System.out.println(ANSWER + failure);
                }
            }
        }
    }
}
