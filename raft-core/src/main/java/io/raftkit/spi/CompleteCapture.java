package io.raftkit.spi;

/**
 * Marks a state machine, typed or not, whose capture holds its whole state even if it writes no bytes: for example, a
 * protobuf message with default values, or a state machine without a state.
 *
 * <p>Without this mark, a node stores no snapshot, backup or checkpoint with an empty capture, because restoring a
 * {@code capture} that is still a stub would erase the state. The node keeps its log instead, and reports a risk,
 * until a capture of this object has had content. The mark also holds for the
 * {@linkplain StateMachine#wrappedStateMachines wrappers} around a state machine.
 */
public interface CompleteCapture {}
