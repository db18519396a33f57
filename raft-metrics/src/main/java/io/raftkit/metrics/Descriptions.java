package io.raftkit.metrics;

/** The help text of each meter. docs/reference/METRICS.md says more. */
final class Descriptions {
    private Descriptions() {}

    /** The help text of a meter that combines all Raft groups of a multi-group host. */
    static String onHost(String meter) {
        return switch (meter) {
            case "raftkit.role" -> "1 for the roles that any group of the host has, 0 for the others";
            case "raftkit.term" -> "The highest term of a group";
            case "raftkit.leader.changes" -> "How often the average group has learned of a new leader";
            case "raftkit.live" -> "1 if the host runs";
            case "raftkit.ready" -> "1 if the host runs, and most of its groups can serve clients";
            case "raftkit.problem" -> "1 for the causes that the health of any group names, 0 for the others";
            case "raftkit.log.index" -> "The sum of the indexes of all groups";
            case "raftkit.queue" -> "The size of the fullest queue of a group";
            default -> of(meter);
        };
    }

    static String of(String meter) {
        return switch (meter) {
            case "raftkit.role" -> "1 for the present role of the node, 0 for the others";
            case "raftkit.term" -> "The current term";
            case "raftkit.leader.changes" -> "How often the node has learned of a new leader";
            case "raftkit.live" -> "1 if the node runs";
            case "raftkit.ready" -> "1 if the node can serve clients";
            case "raftkit.problem" -> "1 for the cause that the health of the node names, 0 for the others";
            case "raftkit.risk" -> "1 for the kinds of risks that are present, 0 for the others";
            case "raftkit.tolerated.failures" -> "How many more voters can fail; -1 without a leader or a majority";
            case "raftkit.disk.free" -> "The free space of the disk of the log, as of the last write";
            case "raftkit.disk.full" -> "1 while the disk of the log is full";
            case "raftkit.certificate.expiry" -> "When the certificate of the node expires, since the Unix epoch";
            case "raftkit.difference.index" -> "The start of the log range in which a member has diverged, else 0";
            case "raftkit.requests" -> "The time from a request to its answer";
            case "raftkit.requests.failed" -> "Requests that failed for any reason";
            case "raftkit.commit.stage" -> "The time of commits in each stage";
            case "raftkit.log.index" -> "The index of the last entry in the log, committed, applied, or in a snapshot";
            case "raftkit.log.append" -> "Entries that are written to the log at once";
            case "raftkit.log.append.size" -> "Bytes that are written to the log at once";
            case "raftkit.log.sync" -> "The time to write and sync the log";
            case "raftkit.follower.lag" -> "On the leader, the age of the oldest entry that a follower lacks";
            case "raftkit.follower.lag.entries" -> "On the leader, the entries that a follower lacks";
            case "raftkit.follower.lag.bytes" -> "On the leader, the size of the entries that a follower lacks";
            case "raftkit.peer.connected" -> "1 if the node can send messages to the other one";
            case "raftkit.queue" -> "The size of a queue";
            case "raftkit.queue.limit" -> "The limit of a queue";
            case "raftkit.snapshots" -> "The size of snapshots that were taken or installed";
            case "raftkit.sessions" -> "Open sessions of clients";
            case "raftkit.timer.lateness" -> "On the leader, for how long the earliest timer has been due";
            case "raftkit.held.up" -> "How often application code blocked for an election timeout";
            case "raftkit.groups" -> "The groups of the host in each role";
            case "raftkit.groups.quiet" -> "The groups of the host that are quiet, because they have no work";
            case "raftkit.groups.troubled" -> "The groups of the host whose health names the cause";
            case "raftkit.groups.leader.changes" -> "How often the groups of the host have learned of a new leader";
            default -> throw new IllegalArgumentException("there is no meter " + meter);
        };
    }
}
