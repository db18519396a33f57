package io.raftkit.testkit.simulation.page;

import io.raftkit.consensus.Message;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.environment.NetworkObserver;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of a {@link Recording} that can be displayed without the parts before it. All times are in nanoseconds. */
final class RecordingSegment {
    /** In place of a time: the event has not happened. */
    static final long NEVER = -1;

    /** The status of a node, null while it is down, and the last durable index of its log. */
    record Status(long at, NodeId node, @Nullable NodeStatus status, long durable) {}

    /** A change of a log: it keeps the entries after {@code base} up to {@code keep}, and appends {@code entries}. */
    record Log(long at, NodeId node, LogId base, long keep, List<LogEntry> entries) {}

    /** A pause, a hanging disk, or a link that is cut. */
    record Interval(String kind, NodeId node, @Nullable NodeId to, long from, long until) {}

    /** A message in flight or delivered. */
    static final class SentMessage implements NetworkObserver.Delivery {
        private final NodeId from;
        private final NodeId to;
        private final Message message;
        private final long sent;
        private final Recording recording;
        private long arrived = NEVER;

        /** Creates a message that is sent now. */
        SentMessage(NodeId from, NodeId to, Message message, Recording recording) {
            this.from = from;
            this.to = to;
            this.message = message;
            this.sent = recording.now();
            this.recording = recording;
        }

        @Override
        public void arrived() {
            arrived = recording.now();
        }

        NodeId from() {
            return from;
        }

        NodeId to() {
            return to;
        }

        Message message() {
            return message;
        }

        long sentAt() {
            return sent;
        }

        /** The arrival time; {@link #NEVER} if the message was lost or is still in flight. */
        long arrivedAt() {
            return arrived;
        }
    }

    /** A client request with its times. */
    static final class TimedRequest {
        private final ClientRequest request;
        private final long from;
        private long until = NEVER;

        /** Creates a request that starts at {@code from}. */
        TimedRequest(ClientRequest request, long from) {
            this.request = request;
            this.from = from;
        }

        ClientRequest request() {
            return request;
        }

        long from() {
            return from;
        }

        /** The time of the answer; {@link #NEVER} if there is none. */
        long until() {
            return until;
        }

        void answered(long at) {
            until = at;
        }
    }

    private final long from;
    private final List<Status> statuses = new ArrayList<>();
    private final List<Log> logs = new ArrayList<>();
    private final List<Interval> intervals = new ArrayList<>();
    private final List<SentMessage> messages = new ArrayList<>();
    private final List<TimedRequest> requests = new ArrayList<>();
    private final List<InjectedFault> faults = new ArrayList<>();

    /** Creates a segment that starts at {@code from}. */
    RecordingSegment(long from) {
        this.from = from;
    }

    long from() {
        return from;
    }

    /** The number of recorded events. */
    long size() {
        return (long) statuses.size()
                + logs.size()
                + intervals.size()
                + messages.size()
                + requests.size()
                + faults.size();
    }

    List<Status> statuses() {
        return statuses;
    }

    List<Log> logs() {
        return logs;
    }

    List<Interval> intervals() {
        return intervals;
    }

    List<SentMessage> messages() {
        return messages;
    }

    List<TimedRequest> requests() {
        return requests;
    }

    List<InjectedFault> faults() {
        return faults;
    }
}
