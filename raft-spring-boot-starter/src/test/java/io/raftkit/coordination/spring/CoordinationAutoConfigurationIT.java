package io.raftkit.coordination.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.model.Risk;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** What a Spring Boot application gets from the starter. */
@Tag("full")
class CoordinationAutoConfigurationIT {
    private static final String HEALTH = "coordinationHealthIndicator";

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(Application.class);

    @EnableAutoConfiguration
    static class Application {}

    @TempDir
    Path directory;

    private ApplicationContextRunner configured() {
        return application.withPropertyValues(
                "raftkit.coordination.id=n1",
                "raftkit.coordination.members=n1=127.0.0.1:" + LoopbackPorts.next(),
                "raftkit.coordination.settings.max-reconnect-delay=50ms",
                "raftkit.coordination.directory=" + directory);
    }

    private static @Nullable Health health(ApplicationContext context) {
        return context.getBean(HEALTH, HealthIndicator.class).health();
    }

    @Test
    void applicationGetsLocksAndItsHealth() {
        configured().run(context -> {
            try (Held lock = context.getBean(Coordination.class).lock("billing").acquire()) {
                assertThat(lock.token()).isPositive();
            }
            assertThat(health(context)).isEqualTo(Health.up().build());
            context.getBean(Coordination.class)
                    .server()
                    .node()
                    .addRiskSource(() -> List.of(new Risk(Risk.Kind.DAMAGE, "a file")));
            assertThat(health(context))
                    .isEqualTo(Health.up().withDetail("risk.damage", "a file").build());
        });
    }

    /** The other instance was never started. */
    @Test
    void healthIsDownWithoutALeader() {
        List<Integer> ports = LoopbackPorts.next(2);
        configured()
                .withPropertyValues(
                        "raftkit.coordination.members=n1=127.0.0.1:" + ports.get(0) + ", n2=127.0.0.1:" + ports.get(1))
                .run(context -> {
                    Health health = Objects.requireNonNull(health(context));
                    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                    assertThat(health.getDetails()).containsEntry("cause", "not_a_member");
                    assertThat(health.getDetails().get("reason")).asString().contains("the first election waits");
                });
    }

    @Test
    void applicationWithoutTheActuatorHasNoHealth() {
        configured()
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class))
                .run(context ->
                        assertThat(context).hasSingleBean(Coordination.class).doesNotHaveBean(HEALTH));
    }

    @Test
    void nothingStartsWithoutAnId() {
        application.run(context -> assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(Coordination.class)
                .doesNotHaveBean(HEALTH));
    }

    /** A process that hosts no node, for instance, makes its own by {@code Coordination.on(client)}. */
    @Test
    void beanOfTheApplicationComesFirst() {
        configured().run(other -> {
            Coordination own = other.getBean(Coordination.class);
            configured()
                    .withBean("own", Coordination.class, () -> own)
                    .run(context -> assertThat(context)
                            .hasSingleBean(Coordination.class)
                            .hasBean("own")
                            .hasBean(HEALTH));
        });
    }
}
