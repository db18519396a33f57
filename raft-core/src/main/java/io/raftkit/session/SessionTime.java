package io.raftkit.session;

import java.time.Duration;

/** The times by which sessions limit their load, in percent of {@code requestTimeout}. By default, 10 means 1 s. */
enum SessionTime {
    /** An answer within this time widens the send window. */
    PROMPT_ANSWER(25),
    /** The shortest measurement of the rate of answers. */
    SAMPLE(10),
    /** The most work that a session accepts behind a slow state machine. A third allows for errors of the rate. */
    LONGEST_BACKLOG(150),
    /** The part of a deadline that is reserved for the queue of an overloaded node. */
    NODE_QUEUE(75),
    /** A pause of the producer that ends the refusals. */
    PAUSE(20),
    /** The longest period of a bulk load. Its limit grows only if a round trip is shorter. */
    LOAD_PERIOD(50),
    /** How long an attempt to open a session may queue, which absorbs bursts. */
    OPENING(50),
    /** The same after an attempt has queued for longer. */
    OPENING_IN_OVERLOAD(10);

    private final int percent;

    SessionTime(int percent) {
        this.percent = percent;
    }

    long of(Duration requestTimeout) {
        return requestTimeout.toNanos() / 100 * percent;
    }
}
