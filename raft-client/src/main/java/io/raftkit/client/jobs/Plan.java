package io.raftkit.client.jobs;

import io.raftkit.model.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The work left to reach a {@link Goal}, based on one survey. The goal is reached when only warnings remain. */
public final class Plan {
    private final Map<String, Task> tasks = new LinkedHashMap<>();
    private final List<String> waits = new ArrayList<>();
    private final Map<String, Set<GroupId>> obstacles = new LinkedHashMap<>();
    private final Map<String, List<GroupId>> warnings = new LinkedHashMap<>();
    private long lag;

    /** Adds a task. Tasks for the same group or host run in the order added; other tasks run concurrently. */
    public void add(Task task) {
        tasks.merge(task.subject(), task, Task::then);
    }

    /** Makes the job wait for a condition that should resolve by itself, such as an election. */
    public void await(GroupId group, String condition) {
        waits.add(Task.subject(group) + ": " + condition);
    }

    /** Like {@link #await}, for replicas that lack so many entries. The job keeps waiting while that number shrinks. */
    void awaitCatchUp(GroupId group, String condition, long entries) {
        await(group, condition);
        lag += entries;
    }

    long lag() {
        return lag;
    }

    /** Records a problem that the operator must fix. The job does all other work, and then fails. */
    public void block(GroupId group, String reason) {
        obstacles.computeIfAbsent(reason, key -> new LinkedHashSet<>()).add(group);
    }

    /** Records a weakness of the result that does not fail the job. */
    public void warn(GroupId group, String flaw) {
        warnings.computeIfAbsent(flaw, key -> new ArrayList<>()).add(group);
    }

    /** A warning that concerns no known group. */
    public void warn(String text) {
        warnings.putIfAbsent(text, new ArrayList<>());
    }

    public List<Task> tasks() {
        return List.copyOf(tasks.values());
    }

    public List<String> waits() {
        return List.copyOf(waits);
    }

    /** The problems recorded by {@link #block}: one line per reason, which lists the affected groups. */
    public List<String> obstacles() {
        return lines(obstacles);
    }

    /** The warnings: one line per distinct text, which lists the affected groups. */
    public List<String> warnings() {
        return lines(warnings);
    }

    private static List<String> lines(Map<String, ? extends Collection<GroupId>> groupsByText) {
        List<String> lines = new ArrayList<>();
        groupsByText.forEach((text, groups) -> lines.add(
                groups.isEmpty() ? text : (groups.size() == 1 ? "group " : "groups ") + names(groups) + ": " + text));
        return lines;
    }

    static String names(Collection<?> all) {
        return all.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
