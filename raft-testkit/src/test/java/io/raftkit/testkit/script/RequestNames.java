package io.raftkit.testkit.script;

import io.raftkit.model.NodeId;
import io.raftkit.model.RequestId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The names that a script gives to requests of clients and administrators. */
final class RequestNames {
    private final Map<RequestId, String> names = new HashMap<>();

    RequestId open(NodeId origin, String name) {
        RequestId request = new RequestId(origin, names.size() + 1L);
        names.put(request, name);
        return request;
    }

    /** The names of these requests, separated by spaces. */
    String names(List<RequestId> named) {
        return named.stream().map(names::get).collect(Collectors.joining(" "));
    }
}
