package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Input;
import io.raftkit.model.NodeStatus;
import java.util.List;

/** A step of a core, whose effects have been performed. */
record Step(ScriptedServer server, NodeStatus before, Input input, List<Effect> effects) {}
