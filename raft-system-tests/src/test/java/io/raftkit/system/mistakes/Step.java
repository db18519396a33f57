package io.raftkit.system.mistakes;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * One line of a procedure.
 *
 * @param text what is done, with {@code %s} for the server
 * @param slips what may be done instead, beside the slips that fit any step
 */
record Step(Kind kind, String text, Server server, Action action, List<Step> slips) {
    /** Decides which slips fit. */
    enum Kind {
        /** Not an action of the operator, such as a client's write: it has no slips. */
        EVENT,
        /** Can be skipped, repeated, or done on every server. */
        ACTION,
        /** An action that can also meet old flags, or a harmed directory. */
        START
    }

    /** Takes the server as an argument, so that a slip can choose another. */
    @FunctionalInterface
    interface Action {
        void on(Server server) throws IOException;
    }

    static Step event(String text, Server server, Action action) {
        return new Step(Kind.EVENT, text, server, action, List.of());
    }

    static Step action(String text, Server server, Action action) {
        return new Step(Kind.ACTION, text, server, action, List.of());
    }

    static Step start(String text, Server server, Action action) {
        return new Step(Kind.START, text, server, action, List.of());
    }

    /** Adds a slip that is peculiar to this step. */
    Step orByMistake(String mistake, Action instead) {
        return new Step(
                kind,
                text,
                server,
                action,
                Stream.concat(slips.stream(), Stream.of(action(mistake, server, instead)))
                        .toList());
    }

    void perform() throws IOException {
        action.on(server);
    }

    Step on(Server other) {
        return new Step(kind, text, other, action, slips);
    }

    @Override
    public String toString() {
        return text.replace("%s", server.toString());
    }
}
