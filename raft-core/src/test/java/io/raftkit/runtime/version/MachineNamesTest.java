package io.raftkit.runtime.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.StateMachines;
import io.raftkit.fixtures.Text;
import io.raftkit.machines.MachineStack;
import io.raftkit.machines.NamedMachines;
import io.raftkit.model.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The record of names, beside data and members that have none. */
class MachineNamesTest {
    private static NamedMachines named(String first, String second) {
        return MachineStack.of(StateMachines.of(first, new Text()).and(second, new Text()))
                .named()
                .get(0);
    }

    private static MachineNames besideSchemas(String... names) {
        return MachineNames.besideSchemas(new Declaration(
                0,
                List.of(names).stream()
                        .map(name -> new MachineSchemas(name, Bytes.EMPTY, Bytes.EMPTY))
                        .toList()));
    }

    @Test
    void schemasRevealAChangeBeforeAnyNameIsRecorded() {
        assertThat(besideSchemas("a", "b").conflictWith(named("a", "b"))).isEmpty();
        assertThat(besideSchemas("a", "b").conflictWith(named("b", "a"))).isPresent();
        assertThat(besideSchemas("a", "b").lossWith(named("a", "c"), 0)).isPresent();
        assertThat(besideSchemas("").conflictWith(named("a", "b"))).isEmpty();
    }

    @Test
    void snapshotHasTheNamesAsADeclarationOfNoMember() throws IOException {
        MachineNames names = new MachineNames(2, Set.of("a"), Set.of("a", "b", "c"), Set.of("b"), Set.of("b"));
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        new Declarations(null, Map.of(), Set.of(), names, null).writeTo(new DataOutputStream(written));
        Declarations read = Declarations.readFrom(new DataInputStream(new ByteArrayInputStream(written.toByteArray())));

        assertThat(read.names()).isEqualTo(names);
        assertThat(read.hasVersions()).isFalse();
    }
}
