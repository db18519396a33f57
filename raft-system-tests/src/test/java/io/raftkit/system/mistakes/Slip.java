package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** The mistakes that can be made in any procedure. Each replaces one step. */
enum Slip {
    SKIPPED,
    REPEATED,
    /** The procedure is interrupted before the step, and forgotten. */
    ABANDONED,
    /** The procedure is interrupted after the step, and begun again. */
    BEGUN_AGAIN,
    ON_EVERY_SERVER,
    /** One of {@link Step#slips}. */
    PECULIAR,
    START_INTERRUPTED,
    OLD_FLAGS,
    /** The server starts with other stores, to which nothing was moved. */
    OTHER_STORES,
    DIRECTORY_EMPTIED,
    DIRECTORIES_SWAPPED,
    FILE_DAMAGED;

    /** Returns the steps with one more slip. */
    static List<Step> addTo(List<Step> steps, Operator operator, Dice dice) {
        Slip slip = dice.oneIn(5) ? FILE_DAMAGED : dice.oneOf(List.of(values())); // damage has the most variants
        List<Integer> places = IntStream.range(0, steps.size())
                .filter(at -> slip.fits(steps.get(at)))
                .boxed()
                .toList();
        if (places.isEmpty()) {
            return steps.stream().anyMatch(SKIPPED::fits) ? addTo(steps, operator, dice) : steps;
        }
        int at = dice.oneOf(places);
        Plan plan = new Plan(operator, dice.split());
        steps.subList(0, at).forEach(plan::add);
        plan.event("SLIP " + slip + ": " + steps.get(at), operator::slip);
        slip.replaceLast(steps.subList(0, at + 1), plan, operator);
        if (slip != ABANDONED) {
            steps.subList(at + 1, steps.size()).forEach(plan::add);
        }
        return plan.steps();
    }

    private boolean fits(Step step) {
        return switch (this) {
            case SKIPPED, REPEATED, ABANDONED, BEGUN_AGAIN, ON_EVERY_SERVER -> step.kind() != Step.Kind.EVENT;
            case PECULIAR -> !step.slips().isEmpty();
            case START_INTERRUPTED, OLD_FLAGS, OTHER_STORES, DIRECTORY_EMPTIED, DIRECTORIES_SWAPPED, FILE_DAMAGED ->
                step.kind() == Step.Kind.START;
        };
    }

    private void replaceLast(List<Step> steps, Plan plan, Operator operator) {
        Step step = steps.get(steps.size() - 1);
        Server server = step.server();
        Dice dice = plan.dice();
        String part = dice.oneOf(operator.site().setup().directories());
        switch (this) {
            case SKIPPED, ABANDONED -> {}
            case REPEATED -> plan.add(step).add(step);
            case BEGUN_AGAIN -> steps.forEach(plan.add(step)::add);
            case ON_EVERY_SERVER -> plan.members().forEach(each -> plan.add(step.on(each)));
            case PECULIAR -> plan.add(dice.oneOf(step.slips()).on(server));
            case START_INTERRUPTED -> plan.add(step).stop(server).add(step);
            case OLD_FLAGS ->
                plan.add(Step.start(
                        "start %s with its first flags",
                        server,
                        each -> each.start(each.usedFlags().stream().findFirst().orElse(Flags.alone(each)))));
            case DIRECTORY_EMPTIED ->
                plan.event("empty %s/" + part, server, each -> {
                            each.stop();
                            each.disk().empty(part);
                        })
                        .add(step)
                        .judge();
            case DIRECTORIES_SWAPPED -> swap(step, part, plan);
            case OTHER_STORES -> otherStores(step, plan);
            case FILE_DAMAGED -> damage(step, part, plan, operator);
        }
    }

    private static void otherStores(Step start, Plan plan) {
        Step change = Step.event(
                "stop %s, and configure the other stores",
                start.server(), each -> {
                    each.stop();
                    each.useSqlite(!each.usesSqlite());
                });
        plan.add(change).add(start).judge().add(change).add(start);
    }

    /** The operator notices the swap, and undoes it. */
    private static void swap(Step start, String part, Plan plan) {
        Server other = plan.dice().oneOf(plan.others(start.server()));
        Step swap =
                Step.event("stop both, and swap %s/" + part + " with " + other + "/" + part, start.server(), each -> {
                    each.stop();
                    other.stop();
                    each.disk().swap(part, other.disk());
                });
        plan.add(swap).add(start).start(other).judge();
        plan.add(swap).add(start).start(other);
    }

    /** If {@code storage verify} accepts the damaged files, the server must accept them too. */
    private static void damage(Step start, String part, Plan plan, Operator operator) {
        AtomicBoolean isSound = new AtomicBoolean();
        plan.event(
                "damage a file of %s, and verify its storage",
                start.server(), each -> {
                    each.stop();
                    boolean isVerified = !part.isEmpty() && !each.disk().isSuspect() && !each.usesSqlite();
                    String damage = each.disk().damage(part, plan.dice());
                    operator.site().note("    " + damage);
                    isSound.set(operator.site()
                                    .raftkit(
                                            "storage verify --data", each.disk().path())
                                    .isSuccess()
                            && isVerified);
                });
        plan.add(start)
                .judge()
                .event(
                        "%s must not refuse sound storage",
                        start.server(),
                        each -> assertThat(each.refusal().filter(any -> isSound.get()))
                                .isEmpty());
    }
}
