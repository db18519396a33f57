/**
 * Conformance tests for log stores, snapshot stores, transports and state machines: extend the contract of the port
 * that you implement.
 *
 * <p>Contracts are {@link io.raftkit.testkit.contract.LogStoreContract}, {@link
 * io.raftkit.testkit.contract.DurableLogStoreContract} and {@link io.raftkit.testkit.contract.LogStoreKillContract};
 * {@link io.raftkit.testkit.contract.SharedLogContract} and {@link
 * io.raftkit.testkit.contract.DurableSharedLogContract};
 * {@link io.raftkit.testkit.contract.SnapshotStoreContract}, {@link
 * io.raftkit.testkit.contract.DirectorySnapshotStoreContract} and {@link
 * io.raftkit.testkit.contract.SnapshotStoreKillContract}; {@link io.raftkit.testkit.contract.TransportContract};
 * {@link io.raftkit.testkit.contract.StateMachineContract} and {@link
 * io.raftkit.testkit.contract.DurableStateMachineContract}. Each prints at the end of its run what it did not check.
 * {@link io.raftkit.testkit.contract.Wrappers} checks an adapter that wraps another one.
 */
@NullMarked
package io.raftkit.testkit.contract;

import org.jspecify.annotations.NullMarked;
