package io.raftkit.coordination.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.coordination.spring.Applications.Plain;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spring's tests keep a context running while they start the next one. */
@Tag("full")
class SecondContextIT {
    @Test
    void contextWhosePortOrDirectoryIsInUseIsAdvisedToRunInMemory(@TempDir Path directory) {
        String members = "members=n1=" + Applications.address();
        String data = "directory=" + directory;
        try (Applications applications = new Applications()) {
            applications.start(Plain.class, "id=n1", members, data);

            for (String second : new String[] {members, "members=n1=" + Applications.address()}) {
                assertThatThrownBy(() -> applications.start(Plain.class, "id=n1", second, data))
                        .hasMessageContaining("set raftkit.coordination.in-memory=true");
            }
            applications.start(Plain.class, "id=n1", members, data, "in-memory=true");
        }
    }
}
