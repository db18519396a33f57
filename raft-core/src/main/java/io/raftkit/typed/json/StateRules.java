package io.raftkit.typed.json;

import io.raftkit.shapes.Change;
import io.raftkit.shapes.Schema;
import java.util.List;
import java.util.Map;

/**
 * Exposes the JSON schema evolution rules of commands to declared states, which are immutable values whose snapshots
 * RaftKit writes. Does not need Jackson.
 */
public final class StateRules {
    public static final String KEY = SchemaAnalysis.KEY;
    public static final String CONTENT = SchemaAnalysis.CONTENT;
    public static final String TAG_FIELD = SchemaAnalysis.TAG_FIELD;

    private StateRules() {}

    /** Returns the schema node of a scalar type. */
    public static Schema.Node scalar(Class<?> type) {
        Schema.Node known = ScalarTypes.describe(type);
        return known != null
                ? known
                : new Schema.Node(Schema.Kind.SCALAR, type.getSimpleName(), type.getSimpleName() + "?", Map.of());
    }

    public static boolean isPrimitive(Schema.Node type) {
        return ScalarTypes.isPrimitive(type);
    }

    /**
     * Compares two state schemas. Unlike for commands, a subtype or constant that looks renamed is also a conflict,
     * because old values stay in the state indefinitely.
     */
    public static List<Change> changes(Schema earlier, Schema later) {
        return Comparison.of(earlier, later, true);
    }

    /** Builds the message for a field that appears to have been renamed. */
    public static String rename(String owner, String lost, String gained) {
        return Comparison.rename(owner, lost, List.of(gained));
    }
}
