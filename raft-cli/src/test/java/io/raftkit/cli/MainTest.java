package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MainTest {
    private final Map<String, CommandLine> all = Main.commandLine().getSubcommands();

    @Test
    void onlyTheNamedCommandIsBuiltAndItIsTheSame() {
        assertThat(all).containsKeys("status", "group", "snapshot");
        all.forEach((name, command) -> {
            if (!name.equals("generate-completion")) {
                Map<String, CommandLine> built = Main.commandLine(name).getSubcommands();
                assertThat(built)
                        .containsOnlyKeys(name)
                        .extractingByKey(name)
                        .returns(command.getUsageMessage(), CommandLine::getUsageMessage);
            }
        });
    }

    @Test
    void helpCompletionAndSuggestionsKnowAllCommands() {
        for (String first : new String[] {"--help", "generate-completion", "statsu"}) {
            assertThat(Main.commandLine(first).getSubcommands()).containsOnlyKeys(all.keySet());
        }
    }
}
