package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses and formats the members of a cluster, in scripts and transcripts.
 *
 * <pre>
 *   n4                     a voter
 *   n4=learner             a learner; n4=observer an observer
 *   n4?                    a server that has not connected yet, so that its incarnation is unknown
 *   n4/8830                the incarnation of its disk, if that is not its first one
 *   n4:elsewhere           its address, if that is not its name
 *   n4^5                   its priority
 *   (n1 n4)+(n1 n2)        a joint configuration: the new members, and the voters that they replace
 * </pre>
 */
final class ConfigurationSyntax {
    private static final Pattern MEMBER =
            Pattern.compile("([+-]?)([a-z]\\w*)(?:/(\\w+))?(?:=(\\w+))?(?::(\\w+))?(?:\\^(\\d+))?");
    private static final String LEASE = "lease";

    private ConfigurationSyntax() {}

    /** For example {@code (n1 n2 n4=learner, lease 500)}. */
    static String of(Configuration configuration) {
        String lease = configuration.leaseMillis() == 0 ? "" : ", " + LEASE + " " + configuration.leaseMillis();
        String replaced = configuration.isJoint() ? "+" + of(configuration.outgoing(), "") : "";
        return of(configuration.members(), lease) + replaced;
    }

    private static String of(List<Member> members, String lease) {
        return members.stream().map(ConfigurationSyntax::of).collect(Collectors.joining(" ", "(", lease + ")"));
    }

    /** For example {@code n4=learner}. */
    static String of(Member member) {
        String id = member.id().value();
        boolean isFirst = member.incarnation().equals(ScriptedDisk.firstIncarnation(id));
        boolean isKnown = !member.incarnation().equals(Incarnation.UNKNOWN);
        String incarnation = !isKnown ? "?" : isFirst ? "" : "/" + MessageFormatter.of(member.incarnation());
        String suffrage = member.isVoter() ? "" : "=" + member.suffrage().name().toLowerCase(Locale.ROOT);
        String address = member.address().equals(id) ? "" : ":" + member.address();
        return id + incarnation + suffrage + address + (member.priority() == 0 ? "" : "^" + member.priority());
    }

    /**
     * Applies changes to a configuration: {@code +n4} adds a server, {@code -n2} removes one, {@code n3=learner},
     * {@code n3:elsewhere}, {@code n3^5} and {@code n3/8830} change one, and {@code lease 500} sets the leader lease in
     * milliseconds.
     *
     * @param incarnations the incarnation of each server's disk
     * @throws IllegalArgumentException if a word cannot be parsed, or names a server that is not a member
     */
    static Configuration change(Configuration before, List<String> words, Function<String, Incarnation> incarnations) {
        Configuration changed = before;
        for (Iterator<String> left = words.iterator(); left.hasNext(); ) {
            String word = left.next();
            changed = word.equals(LEASE)
                    ? changed.withLeaseMillis(Integer.parseInt(left.next()))
                    : change(changed, word, incarnations);
        }
        return changed;
    }

    private static Configuration change(Configuration before, String word, Function<String, Incarnation> incarnations) {
        Matcher parts = MEMBER.matcher(word);
        if (!parts.matches()) {
            throw new IllegalArgumentException(word + " is not a valid member");
        }
        NodeId id = NodeId.of(parts.group(2));
        return switch (parts.group(1)) {
            case "-" -> before.without(id);
            case "+" ->
                before.with(with(parts, Member.joining(new Endpoint(id, id.value()), Suffrage.VOTER), incarnations));
            default -> before.with(with(parts, member(before, id), incarnations));
        };
    }

    private static Member member(Configuration configuration, NodeId id) {
        return configuration
                .member(id)
                .orElseThrow(() -> new IllegalArgumentException(id + " is not a member; add it with +"));
    }

    private static Member with(Matcher parts, Member before, Function<String, Incarnation> incarnations) {
        Member member = before;
        if (parts.group(3) != null) {
            member = member.with(incarnation(parts.group(2), parts.group(3), incarnations));
        }
        if (parts.group(4) != null) {
            member = member.with(Suffrage.valueOf(parts.group(4).toUpperCase(Locale.ROOT)));
        }
        if (parts.group(5) != null) {
            member = member.at(parts.group(5));
        }
        return parts.group(6) == null ? member : member.withPriority(Integer.parseInt(parts.group(6)));
    }

    private static Incarnation incarnation(String name, String digits, Function<String, Incarnation> incarnations) {
        Incarnation found = incarnations.apply(name);
        if (!MessageFormatter.of(found).equals(digits)) {
            throw new IllegalArgumentException(
                    "the incarnation of " + name + " is " + MessageFormatter.of(found) + ", not " + digits);
        }
        return found;
    }

    /** The members of a new cluster, each with the first incarnation of its disk. */
    static List<Member> founders(List<String> words) {
        List<String> added = words.stream().map(word -> "+" + word).toList();
        return change(Configuration.bootstrap(List.of()), added, ScriptedDisk::firstIncarnation).members().stream()
                .map(member ->
                        member.with(ScriptedDisk.firstIncarnation(member.id().value())))
                .toList();
    }
}
