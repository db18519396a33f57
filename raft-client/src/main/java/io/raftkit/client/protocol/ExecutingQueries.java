package io.raftkit.client.protocol;

import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import java.util.List;
import java.util.stream.Collectors;

/** The text of the reply to {@link Kind#STATUS}: the numbers of this client's queries that the server is executing. */
public final class ExecutingQueries {
    /**
     * The status request. Value 1 means that the client understands the list of executing queries. Releases before
     * 0.4.0 send 0, and ignore both the value and the list.
     */
    public static final Frame STATUS_REQUEST = new Frame(Kind.STATUS, 0, 1, "", Bytes.EMPTY);

    private static final String WORD = "executing ";

    private ExecutingQueries() {}

    public static String encode(List<Long> numbers) {
        return numbers.stream().map(number -> number + " ").collect(Collectors.joining("", WORD, ""));
    }

    /** Whether the text of a status reply lists the executing queries. Servers before 0.4.0 send no such list. */
    public static boolean areNamedIn(String text) {
        return text.startsWith(WORD);
    }

    public static boolean includes(String text, long number) {
        return text.contains(" " + number + " ");
    }
}
