package io.raftkit.server.setup;

import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A backup of all groups: a file {@code NAME.raft} for each, and a manifest (FORMATS.md). The manifest exists before
 * the first file, so that an unfinished backup can be told from a 0.3.0 backup, which has no manifest.
 */
public record BackupDirectory(Path path) {
    private static final String SUFFIX = ".raft";
    private static final String HEADER = "raftkit backup 1";
    private static final String END = "complete ";
    private static final Pattern LAST_LINE =
            Pattern.compile("(?:silent (?<hosts>[-.,\\w]+) )?" + END + "(?<count>\\d+)");
    private static final int WORDS_OF_GROUP = 5;
    private static final int MAX_REASONS = 5;

    public Path file(GroupId group) {
        return path.resolve(group + SUFFIX);
    }

    public Path manifest() {
        return path.resolve("raftkit.manifest");
    }

    /** Creates the directory, marked as unfinished. */
    public void begin() throws IOException {
        DurableFiles.createDirectories(path);
        DurableFiles.write(manifest(), Bytes.utf8(HEADER + "\n"));
    }

    /** Marks the backup as complete, with exactly these groups. Their files must already be durable. */
    public void finish(Collection<GroupId> groups) throws IOException {
        finish(groups, List.of());
    }

    /** Like {@link #finish(Collection)}, and records hosts that were neither reached nor excused. */
    public void finish(Collection<GroupId> groups, Collection<NodeId> silent) throws IOException {
        StringBuilder text = new StringBuilder(HEADER + "\n");
        for (GroupId group : groups) {
            text.append(line(group)).append('\n');
        }
        if (!silent.isEmpty()) {
            text.append(silent.stream().map(NodeId::value).collect(Collectors.joining(",", "silent ", " ")));
        }
        DurableFiles.write(manifest(), Bytes.utf8(text + END + groups.size() + "\n"));
    }

    private String line(GroupId group) throws IOException {
        Snapshot backup = SnapshotArchive.describe(file(group));
        return group + " " + backup.metadata().configuration().clusterId() + " " + backup.index() + " "
                + backup.sizeBytes() + " " + Integer.toHexString(backup.crc32c());
    }

    /** The file of each group. Fails unless they are exactly those of the manifest, if there is one. */
    public SortedMap<GroupId, Path> files() throws IOException {
        SortedMap<GroupId, Path> files = new TreeMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(path, "*" + SUFFIX)) {
            for (Path file : all) {
                String name = String.valueOf(file.getFileName());
                try {
                    files.put(GroupId.of(name.substring(0, name.length() - SUFFIX.length())), file);
                } catch (IllegalArgumentException e) {
                    throw new IOException(file + " is not named after a group: " + e.getMessage(), e);
                }
            }
        }
        if (!Files.notExists(manifest())) {
            compare(files.keySet(), listed(lines(), this::refusal));
        }
        if (files.isEmpty()) {
            throw new IOException("there is no file NAME" + SUFFIX + " in " + path);
        }
        return files;
    }

    /** The file of one group, even in an unfinished backup. Fails if the file does not match its manifest entry. */
    public Path checkedFile(GroupId group) throws IOException {
        for (String line : Files.exists(manifest()) ? lines() : List.<String>of()) {
            if (line.startsWith(group + " ") && line.split(" ", -1).length == WORDS_OF_GROUP) {
                compare(Set.of(group), new TreeMap<>(Map.of(group.value(), line)));
            }
        }
        return file(group);
    }

    /** The warning for a restore if the manifest records silent hosts. */
    public Optional<String> warning() throws IOException {
        return Files.exists(manifest()) ? gap(lines()).map(gap -> path + ": " + gap) : Optional.empty();
    }

    private static Optional<String> gap(List<String> lines) {
        return lastLine(lines)
                .map(last -> last.group("hosts"))
                .map(hosts -> hosts + " did not answer during the backup, so groups that were only there are missing");
    }

    private static Optional<Matcher> lastLine(List<String> lines) {
        return Optional.of(LAST_LINE.matcher(lines.isEmpty() ? "" : lines.getLast()))
                .filter(Matcher::matches);
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(manifest(), StandardCharsets.ISO_8859_1);
    }

    /** The names of the groups of a complete backup, given its directory or its manifest. Reads no other file. */
    public static Set<String> groupsIn(Path backup) throws IOException {
        Path file = Files.isDirectory(backup) ? new BackupDirectory(backup).manifest() : backup;
        Function<String, IOException> refusal = reason -> new IOException("the groups of " + backup + " are unknown: "
                + reason + ". Name the directory of a complete 'raftkit backup --all-groups'");
        if (!Files.isRegularFile(file) || file.toString().endsWith(SUFFIX)) {
            throw refusal.apply("there is no manifest");
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        Optional<String> gap = gap(lines);
        if (gap.isPresent()) {
            throw refusal.apply(gap.get());
        }
        return listed(lines, refusal).keySet();
    }

    /** The group lines of a manifest by group name. Fails if the manifest is unfinished or malformed. */
    private static Map<String, String> listed(List<String> lines, Function<String, IOException> refusal)
            throws IOException {
        if (lines.equals(List.of(HEADER))) {
            throw refusal.apply("the backup was not finished, so groups may be missing");
        }
        int count = lines.size() - 2;
        if (count < 0
                || !lines.getFirst().equals(HEADER)
                || lastLine(lines)
                        .filter(last -> last.group("count").equals(String.valueOf(count)))
                        .isEmpty()) {
            throw refusal.apply("its manifest is damaged, or of a later version of RaftKit");
        }
        Map<String, String> listed = new TreeMap<>();
        lines.subList(1, count + 1).forEach(line -> listed.put(line.split(" ", 2)[0], line));
        return listed;
    }

    private void compare(Set<GroupId> present, Map<String, String> listed) throws IOException {
        List<String> faults = new ArrayList<>();
        for (GroupId group : present) {
            String expected = listed.remove(group.value());
            if (expected == null) {
                faults.add(group + SUFFIX + " is not in the manifest");
            } else if (!expected.equals(line(group))) {
                faults.add(group + SUFFIX + " is from another backup or another group");
            }
        }
        listed.keySet().forEach(name -> faults.add(Endpoint.printable(name) + SUFFIX + " is missing"));
        if (!faults.isEmpty()) {
            int more = faults.size() - MAX_REASONS;
            throw refusal(faults.stream().limit(MAX_REASONS).collect(Collectors.joining("; "))
                    + (more > 0 ? "; and " + more + " more" : ""));
        }
    }

    private IOException refusal(String reason) {
        return new IOException(path + " is not a complete backup: " + reason + ". Use another one, or delete "
                + manifest() + " to restore the files as they are");
    }
}
