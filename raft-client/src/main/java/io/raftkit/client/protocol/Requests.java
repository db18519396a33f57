package io.raftkit.client.protocol;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.Operation;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * The frames that ask for each {@link Operation}. A server closes the connection on an unknown kind of frame, so
 * operations share a kind, and the first word of the text tells them apart. The rest is an argument.
 */
public final class Requests {
    /** The text of a {@link Kind#SNAPSHOT} frame that requests a new backup, with the frame's value as its id. */
    public static final String BEGIN_BACKUP = "begin backup";

    /** The text of a {@link Kind#SNAPSHOT} that asks for the next piece of a backup. */
    public static final String CONTINUE_BACKUP = "continue backup";

    /** The text of a {@link Kind#SNAPSHOT} that ends a backup, so that the server releases it. */
    public static final String END_BACKUP = "end backup";

    /** The value of a {@link Kind#GROUPS} that asks for {@code HostFacts} instead of a {@code HostReport}. */
    public static final long FACTS = 1;

    private record Form(Operation operation, Kind kind, String word) {}

    private static final List<Form> FORMS = List.of(
            new Form(Operation.CHANGE_MEMBERS, Kind.MEMBERS, ""),
            new Form(Operation.ADD_MEMBER, Kind.MEMBERS, "ADD"),
            new Form(Operation.REMOVE_MEMBER, Kind.MEMBERS, "REMOVE"),
            new Form(Operation.READMIT_MEMBER, Kind.MEMBERS, "READMIT"),
            new Form(Operation.REBUILD_STATE, Kind.MEMBERS, "REBUILD"),
            new Form(Operation.ACCEPT_STATE, Kind.MEMBERS, "ACCEPT"),
            new Form(Operation.CONFIRM_VERSION, Kind.MEMBERS, "CONFIRM"),
            new Form(Operation.INIT, Kind.MEMBERS, "INIT"),
            new Form(Operation.CREATE_GROUP, Kind.PLACE, "CREATE"),
            new Form(Operation.JOIN_GROUP, Kind.PLACE, "JOIN"),
            new Form(Operation.START_GROUP, Kind.PLACE, "START"),
            new Form(Operation.REMOVE_GROUP, Kind.PLACE, "REMOVE"),
            new Form(Operation.MOVE_GROUP, Kind.PLACE, "MOVE"),
            new Form(Operation.DRAIN, Kind.PLACE, "DRAIN"),
            new Form(Operation.RUN_STEP, Kind.PLACE, "STEP"),
            new Form(Operation.UPLOAD_BACKUP, Kind.PLACE, "UPLOAD"),
            new Form(Operation.RESTORE_GROUP, Kind.PLACE, "RESTORE"));

    private Requests() {}

    /**
     * The operation that a frame asks for; empty for the application's requests, and for frames that are no requests.
     * Authorization and dispatch both read it here, so that they agree.
     */
    public static Optional<Operation> operation(Frame frame) {
        return switch (frame.kind()) {
            case STATUS -> Optional.of(Operation.STATUS);
            case GROUPS -> Optional.of(Operation.LIST_GROUPS);
            case TRANSFER -> Optional.of(Operation.TRANSFER_LEADERSHIP);
            case SNAPSHOT -> Optional.of(frame.text().isEmpty() ? Operation.TAKE_SNAPSHOT : Operation.BACKUP);
            case MEMBERS, PLACE -> Optional.of(named(frame.kind(), frame.text().split(" ", 2)[0]));
            case COMMAND, READ, EVENTS, CANCEL, ATTACH, DETACH -> Optional.empty();
            case ANSWER, PUBLISHED, FAILURE, LEADER, SERVERS -> Optional.empty();
        };
    }

    private static Operation named(Kind kind, String word) {
        return FORMS.stream()
                .filter(form -> form.kind() == kind && form.word().equals(word))
                .findAny()
                .orElseThrow(() -> FailureCode.UNSUPPORTED.failure(
                        "this server does not know the request " + Endpoint.printable(word) + ": upgrade it"))
                .operation();
    }

    /** The request for an operation of the kind {@link Kind#MEMBERS} or {@link Kind#PLACE}. */
    public static Frame of(Operation operation, String argument, long value, Bytes body) {
        Form form = FORMS.stream()
                .filter(each -> each.operation() == operation)
                .findAny()
                .orElseThrow();
        return new Frame(form.kind(), 0, value, form.word() + (argument.isEmpty() ? "" : " " + argument), body);
    }

    /** The argument that was given to {@link #of}. */
    public static String argument(Frame request) {
        int space = request.text().indexOf(' ');
        return space < 0 ? "" : request.text().substring(space + 1);
    }
}
