package io.raftkit.system.mistakes;

import io.raftkit.model.Endpoint;
import io.raftkit.server.RaftServerBuilder;
import java.util.List;
import java.util.stream.Collectors;

/** The settings by which a server finds its cluster: those to join, or else its first members. */
record Flags(boolean joins, List<Server> listed, boolean neverBootstraps) {
    static Flags members(List<Server> all) {
        return new Flags(false, List.copyOf(all), false);
    }

    static Flags alone(Server server) {
        return members(List.of(server));
    }

    static Flags join(List<Server> others) {
        return new Flags(true, List.copyOf(others), false);
    }

    Flags neverBootstrap() {
        return new Flags(joins, listed, true);
    }

    boolean mayBootstrap() {
        return !joins && !neverBootstraps;
    }

    String endpoints() {
        return listed.stream().map(server -> server.endpoint().toString()).collect(Collectors.joining(","));
    }

    RaftServerBuilder addTo(RaftServerBuilder server, Endpoint self) {
        server.set("neverBootstrap", String.valueOf(neverBootstraps));
        return joins ? server.address(self.address()).set("join", endpoints()) : server.set("members", endpoints());
    }

    @Override
    public String toString() {
        return (joins ? "--join " : "--members ") + listed + (neverBootstraps ? " --never-bootstrap" : "");
    }
}
