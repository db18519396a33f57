package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Draws the arguments of the command {@code change}, in the words of {@link ConfigurationSyntax}. */
final class MemberChanges {
    private final ExploredCluster explored;
    private final Configuration current;
    private final RandomGenerator random;

    MemberChanges(ExploredCluster explored, Configuration current, RandomGenerator random) {
        this.explored = explored;
        this.current = current;
        this.random = random;
    }

    /** A change, which the leader may refuse; empty if the drawn kind of change does not apply. */
    List<String> draw(boolean mayHaveLease) {
        if (mayHaveLease && random.nextInt(4) == 0) {
            return lease();
        }
        String subject = explored.names.get(random.nextInt(explored.names.size()));
        return switch (random.nextInt(16)) {
            case 1, 2 -> anyVoters();
            case 3 -> readmission();
            case 4 -> isMember(subject) ? List.of(subject + "^" + random.nextInt(3)) : List.of();
            case 5, 6, 7 -> List.of(with(subject, random.nextBoolean() ? "learner" : "observer"));
            case 8, 9, 10 -> replacement();
            default -> toggle(subject);
        };
    }

    List<String> removalOutside(List<ScriptedServer> group) {
        return explored.any(random, server -> !group.contains(server) && current.concerns(server.id()))
                .map(server -> List.of("-" + server.id()))
                .orElse(List.of());
    }

    private List<String> lease() {
        int choice = random.nextInt(Opening.LEASES.size() + 1);
        return List.of("lease", String.valueOf(choice == 0 ? 0 : Opening.LEASES.get(choice - 1)));
    }

    private List<String> toggle(String name) {
        boolean leaves = isVoter(name) || (isMember(name) && random.nextInt(4) == 0);
        return List.of(leaves ? "-" + name : with(name, "voter"));
    }

    private List<String> anyVoters() {
        List<String> words = new ArrayList<>();
        for (String name : explored.names) {
            boolean votes = random.nextBoolean();
            if (votes ? !isVoter(name) : isMember(name)) {
                words.add(votes ? with(name, "voter") : "-" + name);
            }
        }
        return words;
    }

    private List<String> replacement() {
        Optional<String> old = any(this::isVoter);
        Optional<String> fresh = any(name -> !isVoter(name));
        return old.isPresent() && fresh.isPresent() ? List.of("-" + old.get(), with(fresh.get(), "voter")) : List.of();
    }

    /** Re-adds a member that has lost its disk. */
    private List<String> readmission() {
        String suffrage = random.nextBoolean() ? "=voter" : "=learner";
        return explored.any(random, this::hasLostItsDisk)
                .map(server -> List.of(server.id() + incarnation(server) + suffrage))
                .orElse(List.of());
    }

    private boolean hasLostItsDisk(ScriptedServer server) {
        return current.member(server.id())
                .filter(member -> !member.isOf(server.disk().incarnation()))
                .isPresent();
    }

    /** Changes a member's suffrage, or adds a server. A host knows the incarnation of the replica that it adds. */
    private String with(String name, String suffrage) {
        boolean isKnown = random.nextInt(3) == 0;
        String incarnation = explored.server(name)
                .filter(any -> isKnown)
                .map(MemberChanges::incarnation)
                .orElse("");
        return (isMember(name) ? name : "+" + name + incarnation) + "=" + suffrage;
    }

    private static String incarnation(ScriptedServer server) {
        return "/" + MessageFormatter.of(server.disk().incarnation());
    }

    private Optional<String> any(Predicate<String> condition) {
        List<String> found = explored.names.stream().filter(condition).toList();
        int choice = random.nextInt(Integer.MAX_VALUE);
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(choice % found.size()));
    }

    private boolean isMember(String name) {
        return current.member(NodeId.of(name)).isPresent();
    }

    private boolean isVoter(String name) {
        return current.member(NodeId.of(name)).filter(Member::isVoter).isPresent();
    }
}
