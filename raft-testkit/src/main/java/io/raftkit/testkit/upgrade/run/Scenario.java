package io.raftkit.testkit.upgrade.run;

/** A way from the old version to the new one, or back. */
public enum Scenario {
    /** One node after the other is upgraded, and later restarted once more. */
    ROLLING_UPGRADE,
    /** A member with the old version catches up from upgraded ones, and is behind again at its own upgrade. */
    LAGGING_MEMBER,
    /** A member with empty stores joins after the upgrade. */
    NEW_MEMBER,
    /** All nodes stop, and start with the new version. */
    FULL_RESTART,
    /** Two nodes of three are upgraded, and then downgraded to the old version. */
    ROLLBACK,
    /** All nodes are upgraded with {@code holdVersion}, which keeps the new version inactive, and then downgraded. */
    HELD_ROLLBACK
}
