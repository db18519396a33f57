package io.raftkit.bench.compare;

/** One running server of a cluster, which takes requests from its own process. */
public interface Member extends RunningServer, Requester {}
