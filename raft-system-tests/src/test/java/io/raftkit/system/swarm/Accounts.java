package io.raftkit.system.swarm;

import io.raftkit.snapshot.PersistentMap;

/**
 * The map in a declared state. It grows beyond one leaf, so a member that has restored a snapshot keeps the same pairs
 * in another tree than its peers.
 */
record Accounts(PersistentMap<Integer, Integer> balances) {
    static final Accounts EMPTY = new Accounts(PersistentMap.empty());

    private static final int KEYS = 37;

    /** Each command changes one account, and one in four removes it. */
    Accounts after(Books books) {
        int key = Math.floorMod(books.hash(), KEYS);
        int amount = Math.floorMod(books.hash(), 4);
        return new Accounts(
                amount == 0 ? balances.without(key) : balances.with(key, balances.getOrDefault(key, 0) + amount));
    }
}
