package io.raftkit.client.protocol;

/**
 * Shares a limit of bytes among groups: a group may hold at most as much as is still free. One stuck group thus holds
 * half, and n stuck groups leave 1/(n + 1) of the limit to the others. A group that holds nothing may always send one
 * request.
 */
public final class FairShare {
    private FairShare() {}

    /**
     * Whether a group may take {@code request} bytes. {@code all} counts the bytes of all groups and {@code own} those
     * of this group; both include the request already.
     */
    public static boolean allows(long limit, long all, long own, long request) {
        return own == request || own <= limit - all;
    }
}
