package io.raftkit.system.mistakes;

/** The result of a command; the output includes its errors. */
record Exit(int code, String output) {
    boolean isSuccess() {
        return code == 0;
    }

    /** The output on one line, because a summary of failed tests shows only the start of each message. */
    String summary() {
        return output.strip().replaceAll("\\s*\\R\\s*", " | ");
    }

    /** A command may refuse, but must not crash. */
    Exit requireOrderly(String command) {
        if (code > 1 || output.contains("unexpected failure")) {
            throw new AssertionError("raftkit " + command + " has neither worked nor refused: " + summary());
        }
        return this;
    }
}
