package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.Schema.Node;
import io.raftkit.typed.json.SnapshotFields.Unknown;
import io.raftkit.typed.json.Tree.Token;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds renamed fields in the value of a map, which has no recorded schema. A field looks renamed if it is
 * unknown, its value is not null, zero, false or empty, and its record lacks a known field of the same JSON type. A
 * missing field that the writer may have omitted while it was unset is no evidence.
 */
final class RenamedFields {
    private static final Pattern ZERO = Pattern.compile("-?[0.]+([eE].*)?");

    private RenamedFields() {}

    /**
     * Refuses a value in which a field looks renamed.
     *
     * @param rewritten encodes the value that was decoded from {@code stored}
     */
    static void refuse(Format<?> format, Bytes stored, Supplier<Bytes> rewritten) {
        LossyReadDetector found = format.losses(stored, new Tree.Builder());
        for (Unknown field : found.unknown()) {
            List<Token> tokens = found.valuesOf(field).stream()
                    .filter(value -> !isUnset(value))
                    .map(Tree::token)
                    .distinct()
                    .toList();
            List<String> successors = field.successors(found, false).stream()
                    .filter(name -> tokens.stream()
                            .anyMatch(
                                    token -> isWrittenAs(format, format.schema().typeOf(field.owner(), name), token)))
                    .filter(name -> isExpected(format, field.owner(), name))
                    .filter(name -> isWritten(format, rewritten, field.owner(), name))
                    .toList();
            if (!successors.isEmpty()) {
                throw new IllegalArgumentException("the value has the unknown field " + field.place()
                        + ", and lacks " + String.join(", ", successors) + ". If the field was renamed, put"
                        + " @JsonAlias(\"" + field.name() + "\") on the field that replaces it. Otherwise put"
                        + " @JsonIgnoreProperties(\"" + field.name() + "\") on "
                        + field.owner().name());
            }
        }
    }

    private static boolean isUnset(Tree value) {
        return value.isEmpty()
                || (value.token() == Token.NUMBER && ZERO.matcher(value.text()).matches());
    }

    private static boolean isWrittenAs(Format<?> format, Node type, Token token) {
        return switch (type.kind()) {
            case OPAQUE -> true; // a custom format may write any JSON type
            case SCALAR -> token == format.tokenOf(ScalarTypes.example(type));
            case ENUM -> token == Token.TEXT;
            case RECORD, MAP -> token == Token.OBJECT;
            case UNION -> token == (type.detail().equals("array") ? Token.ARRAY : Token.OBJECT);
            case LIST, SET -> token == Token.ARRAY;
        };
    }

    /** Whether the reader's declarations demand that a writer which knows the field always writes it. */
    private static boolean isExpected(Format<?> format, Node owner, String field) {
        boolean isPrimitive = ScalarTypes.isPrimitive(format.schema().typeOf(owner, field));
        Shape shape = format.shapeOf(owner);
        Include inclusion = shape.inclusion(field);
        return !shape.ignoresUnknown()
                && switch (inclusion) {
                    case ALWAYS, USE_DEFAULTS -> true;
                    case NON_NULL, NON_ABSENT, NON_EMPTY -> isPrimitive;
                    default -> false;
                };
    }

    /** Finds the omissions that no declaration shows, such as those of a filter or a serializer. */
    private static boolean isWritten(Format<?> format, Supplier<Bytes> rewritten, Node owner, String field) {
        try {
            return format.losses(rewritten.get(), new Tree.Builder()).hasSeen(owner, field);
        } catch (IllegalArgumentException e) {
            return true; // a writer that knew the field could not have written this value either
        }
    }
}
