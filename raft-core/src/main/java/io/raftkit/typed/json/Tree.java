package io.raftkit.typed.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A JSON tree for Jackson 2 and 3. Keys may repeat: {@code type} can be both the tag of a subtype and a field.
 *
 * @param name its name in the enclosing object, or empty
 * @param text the literal text of a scalar
 */
record Tree(String name, Token token, String text, List<Tree> children) {
    enum Token {
        OBJECT,
        ARRAY,
        TEXT,
        NUMBER,
        BOOLEAN,
        NULL
    }

    /** Collects the tokens of a parser. */
    static class Builder {
        private final Deque<Tree> open = new ArrayDeque<>();
        private String name = "";

        /**
         * Takes a token by the name of its {@code JsonToken}. Returns the root value once it is complete, else null.
         */
        @Nullable
        Tree add(String token, @Nullable String text) {
            return switch (token) {
                case "FIELD_NAME", "PROPERTY_NAME" -> {
                    name = String.valueOf(text);
                    yield null;
                }
                case "START_OBJECT", "START_ARRAY" -> {
                    open.push(new Tree(
                            name, token.equals("START_ARRAY") ? Token.ARRAY : Token.OBJECT, "", new ArrayList<>()));
                    name = "";
                    yield null;
                }
                case "END_OBJECT", "END_ARRAY" -> finish(open.pop());
                case "VALUE_NULL" -> scalar(Token.NULL, text);
                case "VALUE_TRUE", "VALUE_FALSE" -> scalar(Token.BOOLEAN, text);
                case "VALUE_NUMBER_INT", "VALUE_NUMBER_FLOAT" -> scalar(Token.NUMBER, text);
                default -> scalar(Token.TEXT, text);
            };
        }

        private @Nullable Tree scalar(Token token, @Nullable String text) {
            return finish(new Tree(name, token, String.valueOf(text), List.of()));
        }

        private @Nullable Tree finish(Tree value) {
            name = "";
            if (open.isEmpty()) {
                return value;
            }
            append(open.element(), value);
            return null;
        }

        void append(Tree parent, Tree child) {
            parent.children.add(child);
        }
    }

    /**
     * Keeps only the structure of the JSON, so that a million similar snapshot entries need little memory. Names and
     * strings that are not in {@code words} are replaced by placeholders, and duplicate children are dropped.
     */
    static final class Outline extends Builder {
        private final Set<String> words;
        private final IdentityHashMap<Tree, Set<Tree>> distinct = new IdentityHashMap<>();

        Outline(Set<String> words) {
            this.words = words;
        }

        @Override
        void append(Tree parent, Tree child) {
            distinct.remove(child);
            Tree plain = new Tree(
                    words.contains(child.name) ? child.name : "",
                    child.token,
                    child.isEmpty() || words.contains(child.text) ? child.text : "1",
                    child.children);
            if (distinct.computeIfAbsent(parent, any -> new HashSet<>()).add(plain)) {
                parent.children.add(plain);
            }
        }
    }

    boolean isEmpty() {
        return switch (token) {
            case OBJECT, ARRAY, NULL -> children.isEmpty();
            case TEXT -> text.isEmpty();
            case NUMBER, BOOLEAN -> text.equals("0") || text.equals("0.0") || text.equals("false");
        };
    }

    boolean isScalar() {
        return token != Token.OBJECT && token != Token.ARRAY;
    }

    /** Returns this node's name as a string value, for checking it as a map key. */
    Tree key() {
        return new Tree("", Token.TEXT, name, List.of());
    }
}
