package io.raftkit.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class JobsDemoIT {
    @Test
    void overdueJobIsReportedAndReturnsToTheQueue() {
        List<String> lines = new ArrayList<>();

        JobsDemo.run(lines::add);

        assertThat(lines).containsExactly("the outside system hears: resize is overdue", "Report[jobs={resize=1}]");
    }
}
