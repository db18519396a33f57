package io.raftkit.storage.mapdb;

import org.junit.jupiter.api.Tag;

/** The same bounds after ten times as many changes. */
@Tag("soak")
class LongStateBoundsTest extends StateBoundsTest {
    @Override
    int times() {
        return 10;
    }
}
