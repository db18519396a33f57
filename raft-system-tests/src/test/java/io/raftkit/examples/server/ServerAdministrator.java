package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Repeated;
import io.raftkit.examples.Repeated.Leadership;
import io.raftkit.examples.Repeated.Refusal;
import io.raftkit.fixtures.Eventually;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Changes the members and the leader of a cluster over HTTP, and fails the test if a change is not made. */
record ServerAdministrator(ServerCluster cluster) {
    /** Adds the member that the JSON describes. */
    void add(String member) {
        change(cluster.awaitLeader(), "POST", "/members", member, "is already a member");
    }

    void remove(int id) {
        change(cluster.anyBut(id), "DELETE", "/members/" + id, "", "node " + id + " is not a member");
    }

    void readmit(int id) {
        change(cluster.anyBut(id), "POST", "/members/" + id + "/readmit", "", "was re-added before");
    }

    /**
     * Sends the request to the leader.
     *
     * @param witness a server that remains a member, and tells who leads
     * @param ifMade the answer to a repeated request if the first one has made the change
     */
    private void change(int witness, String method, String path, String body, String ifMade) {
        AtomicBoolean wasSent = new AtomicBoolean();
        Repeated.afterChangeOf(() -> cluster.awaitLeadership(witness), leadership -> {
            boolean isRepeated = wasSent.getAndSet(true);
            int leader = Integer.parseInt(leadership.leader());
            // A leader needs an election timeout to notice that a member has lost its data, and says so meanwhile.
            HttpResponse<String> answer = Eventually.returns(
                    "the leader to notice a loss of data",
                    () -> Optional.of(cluster.once(leader, method, path, body))
                            .filter(each -> !each.body().startsWith("this leader has not seen node")));
            if (answer.statusCode() == 200 || (isRepeated && answer.body().contains(ifMade))) {
                return answer;
            }
            throw new Refusal(answer + " " + answer.body());
        });
    }

    /** Asks a server to take over, and checks that it leads after at most one election. */
    void transferLeadershipTo(int id) {
        String target = Integer.toString(id);
        Repeated.afterChangeOf(() -> cluster.awaitLeadership(id), before -> {
            HttpResponse<String> answer = cluster.once(id, "POST", "/leader/" + target);
            if (answer.statusCode() != 204) {
                throw new Refusal(answer + " " + answer.body());
            }
            Leadership after = cluster.awaitLeadership(id);
            if (after.term() > (before.leader().equals(target) ? before.term() : before.term() + 1)) {
                throw new Refusal("another election has followed the transfer");
            }
            assertThat(after.leader()).as("the leader after the transfer").isEqualTo(target);
            return after;
        });
    }
}
