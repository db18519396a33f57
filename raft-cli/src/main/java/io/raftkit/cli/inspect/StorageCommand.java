package io.raftkit.cli.inspect;

import picocli.CommandLine.Command;

/** The group of commands that inspect the log of a server. */
@Command(
        name = "storage",
        description = {
            "Inspects the log of a server, or a copy of it.",
            "The server may run: the commands take no lock, and only accept-loss changes a file."
        },
        subcommands = {VerifyCommand.class, DumpCommand.class, StatsCommand.class, AcceptLossCommand.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit storage verify --data data/1",
            "  raftkit storage dump --data data/1 --from 1000 --to 1010",
            "  raftkit storage stats --data data/1",
            "  raftkit storage dump --data hosts/1 --group orders-7",
            "",
            "Exit codes: 0 if all durable data is readable, 1 if not, 2 on wrong usage."
        })
public final class StorageCommand {}
