package io.raftkit.typed.json;

import io.raftkit.shapes.Change;
import io.raftkit.shapes.Schema;
import java.util.List;
import java.util.Map;

/** The shapes of JSON and their rules of change, as declared states share them with commands. Needs no Jackson. */
public final class StateRules {
    public static final String KEY = SchemaAnalysis.KEY;
    public static final String CONTENT = SchemaAnalysis.CONTENT;
    public static final String TAG_FIELD = SchemaAnalysis.TAG_FIELD;

    private StateRules() {}

    /** Describes a type without parts. */
    public static Schema.Node scalar(Class<?> type) {
        Schema.Node known = ScalarTypes.describe(type);
        return known != null
                ? known
                : new Schema.Node(Schema.Kind.SCALAR, type.getSimpleName(), type.getSimpleName() + "?", Map.of());
    }

    public static boolean isPrimitive(Schema.Node type) {
        return ScalarTypes.isPrimitive(type);
    }

    /** As for commands, but a subtype or constant that looks renamed is a conflict too: a state keeps its values. */
    public static List<Change> changes(Schema earlier, Schema later) {
        return Comparison.of(earlier, later, true);
    }

    /** Explains a field that looks renamed. */
    public static String rename(String owner, String lost, String gained) {
        return Comparison.rename(owner, lost, List.of(gained));
    }
}
