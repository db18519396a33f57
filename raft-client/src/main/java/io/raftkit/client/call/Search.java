package io.raftkit.client.call;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.error.RaftException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the error to report after all known servers have failed or refused to serve a group. */
final class Search {
    /** With more hosts than this, a failure counts them instead of naming them. */
    private static final int MAX_NAMED = 10;

    /**
     * Why no server takes the calls.
     *
     * @param reason the message of their failure
     * @param isCertain whether a retry would fail too, because the group does not exist or the token is wrong
     * @param isUnknownGroup whether the group does not seem to exist, so that no call should wait for it
     */
    record Verdict(String reason, boolean isCertain, boolean isUnknownGroup) {
        RaftException failure() {
            FailureCode code = isUnknownGroup ? FailureCode.NO_GROUP : FailureCode.NOT_ALLOWED;
            return isCertain ? code.failure(reason) : new UnreachableException(reason);
        }
    }

    private Search() {}

    static Verdict conclude(Servers servers) {
        if (servers.choice().isOpen()) {
            return new Verdict(servers.choice().conflict(), false, false);
        }
        ServerList list = servers.list();
        List<NodeId> denying = list.all().stream()
                .filter(each -> each.needs(Remedy.NO_GROUP))
                .map(each -> each.server().id())
                .distinct()
                .toList();
        if (denying.isEmpty()) {
            boolean isTokenWrong = list.members().stream().allMatch(each -> each.needs(Remedy.RIGHT_TOKEN));
            String group = servers.isQuietWhenIdle() ? "group " + servers.group() + ": " : "";
            return new Verdict(group + list.problems(), isTokenWrong, false);
        }
        List<GroupAttachment> others = list.all().stream()
                .filter(each -> !denying.contains(each.server().id()))
                .filter(each -> !each.isReplaced() || mayHaveHadGroup(servers, each))
                .toList();
        List<NodeId> awaited = servers.client().addresses().withoutAddress();
        String asked = denying.size() > MAX_NAMED
                ? denying.size() + " hosts"
                : denying.stream().map(NodeId::value).collect(Collectors.joining(", "));
        if (others.isEmpty() && awaited.isEmpty()) {
            boolean isCertain = !servers.client().addresses().mayLackHosts();
            String where = isCertain ? ": asked " + asked : " at " + asked + ", but other hosts may have it";
            return new Verdict("there is no group " + servers.group() + where + advice(servers), isCertain, true);
        }
        String problems = Stream.concat(
                        others.stream().flatMap(each -> each.problem().stream()),
                        awaited.stream().map(id -> "the client port of " + id + " is not known yet"))
                .collect(Collectors.joining("; "));
        // Fail at once if the group was never seen and most hosts say that they do not have it. Otherwise a misspelt
        // group name would wait for a whole requestTimeout whenever one host is down.
        boolean isUnlikely = servers.cluster().equals(ClusterId.NONE)
                && awaited.isEmpty()
                && denying.size() > others.size()
                && others.stream().noneMatch(each -> each.isOpen() || each.needs(Remedy.WAIT));
        return new Verdict("the group " + servers.group() + " is not at " + asked + "; " + problems, false, isUnlikely);
    }

    /** Whether the client has used the group, and the host was a member or the members are no longer known. */
    private static boolean mayHaveHadGroup(Servers servers, GroupAttachment host) {
        return servers.cluster().equals(ClusterId.NONE)
                ? !servers.index().cluster().equals(ClusterId.NONE)
                : servers.list().members().contains(host);
    }

    private static String advice(Servers servers) {
        if (!servers.client().addresses().hasHosts()) {
            return ". These are lone nodes, which a client reaches without a group's name";
        }
        return (servers.isQuietWhenIdle() ? "" : ". These are hosts of groups: name one")
                + (servers.list().isBalanced() ? ". To reach all hosts, " + Balancer.ADVICE : "");
    }
}
