package io.raftkit.phrases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.damage.InitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class QuotingTest {
    @Test
    void lineEscapesOnlyWhatCouldBreakOrDisguiseIt() {
        assertThat(Quoting.line("a\r\nb\033[2J" + Character.toString(0x2028) + Character.toString(0xE0041)))
                .isEqualTo("a\\u000d\\u000ab\\u001b[2J\\u2028\\udb40\\udc41");
        assertThat(Quoting.line("Zoë's C:\\data $1 😀")).isEqualTo("Zoë's C:\\data $1 😀");
    }

    @Test
    void ordinaryArgumentsStayAsTheyAre() {
        assertThat(List.of("/var/lib/app-1", "n1=host.example:7000", "http://host:8001/members"))
                .allMatch(text -> Quoting.argument(text).equals(text));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void pathIsNoOption() {
        assertThat(Quoting.argument(Path.of("-R"))).isEqualTo("./-R");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void adviceToInitializeQuotesItsDirectory() {
        assertThat(new InitFile(Path.of("/data/a;b$c")).command()).isEqualTo("raftkit init --data '/data/a;b$c'");
    }

    @Test
    void shellReadsEachArgumentAsItsText() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "needs bash");
        List<String> texts = List.of(
                "", "my data", "a;b", "Zoë's", "$HOME", "\"a\"", "a\\b", "~", "*", "[::1]:7000", "#1", "é\n1'\\");
        String command = texts.stream().map(Quoting::argument).collect(Collectors.joining(" ", "printf '%s|' ", ""));
        assertThat(command).hasLineCount(1);

        Process shell = new ProcessBuilder("/bin/bash").start();
        try (var input = shell.getOutputStream()) {
            input.write(command.getBytes(UTF_8));
        }
        assertThat(shell.getInputStream()).asString(UTF_8).isEqualTo(String.join("|", texts) + "|");
    }
}
