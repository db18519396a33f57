/** Golden transcripts: scripts that drive consensus cores, with their expected output. */
@org.jspecify.annotations.NullMarked
package io.raftkit.testkit.script;
