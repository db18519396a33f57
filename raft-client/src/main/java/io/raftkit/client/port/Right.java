package io.raftkit.client.port;

/** A client's permission. Each includes the earlier ones. */
enum Right {
    NOTHING,
    READ,
    WRITE,
    ADMINISTER
}
