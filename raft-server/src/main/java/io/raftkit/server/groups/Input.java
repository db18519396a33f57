package io.raftkit.server.groups;

import io.raftkit.model.Endpoint;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.setup.Json;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters in the query of a request, or the fields of its JSON body. Invalid input causes an
 * {@link IllegalArgumentException} that says what was expected.
 */
record Input(Map<String, @Nullable Object> values, String form) {
    /** Parses the query, which may have only these parameters. A parameter without a value is {@code true}. */
    static Input query(HttpRequest request, String... names) {
        Map<String, @Nullable Object> values = new HashMap<>();
        String query = request.rawQuery();
        for (String parameter : query == null || query.isEmpty() ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            values.put(parts[0], parts.length == 1 ? "true" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        String form = names.length == 0 ? "expected none" : "expected " + String.join(", ", names);
        return new Input(values, form).only("parameter", names);
    }

    /** Parses the body, which must be empty or a JSON object with no fields other than {@code names}. */
    static Input body(HttpRequest request, String example, String... names) {
        String form = "expected " + example;
        try {
            Map<String, @Nullable Object> values = request.body().isEmpty()
                    ? new HashMap<>()
                    : Json.readObject(request.body().toByteArray())
                            .orElseThrow(() -> new IllegalArgumentException("the body is not a JSON object: " + form));
            return new Input(values, form).only("field", names);
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is not valid JSON: " + form, e);
        }
    }

    private Input only(String kind, String... names) {
        for (String name : values.keySet()) {
            if (!List.of(names).contains(name)) {
                throw wrong("unknown " + kind + " \"" + Endpoint.printable(name) + "\"");
            }
        }
        return this;
    }

    IllegalArgumentException wrong(String what) {
        return new IllegalArgumentException(what + ": " + form);
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** The value of a parameter or field as text; an empty string if it is absent. */
    String text(String name) {
        return has(name) ? scalar(name, values.get(name)) : "";
    }

    /** The values of a field that must be a non-empty list. */
    List<String> texts(String name) {
        if (values.get(name) instanceof List<?> items && !items.isEmpty()) {
            return items.stream().map(item -> scalar(name, item)).toList();
        }
        throw wrong("\"" + name + "\" must be a list of hosts");
    }

    private String scalar(String name, @Nullable Object value) {
        if (value instanceof String || value instanceof Integer) {
            return value.toString();
        }
        throw wrong("\"" + name + "\" cannot have " + Json.text(value));
    }

    boolean flag(String name) {
        String text = text(name);
        if (has(name) && !text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(name + " must be true or false");
        }
        return text.equals("true");
    }

    long number(String name, long least, long most, long otherwise) {
        if (!has(name)) {
            return otherwise;
        }
        long number = text(name).matches("[0-9]{1,18}") ? Long.parseLong(text(name)) : -1;
        if (number < least || number > most) {
            throw new IllegalArgumentException(name + " must be a whole number from " + least + " to " + most);
        }
        return number;
    }
}
