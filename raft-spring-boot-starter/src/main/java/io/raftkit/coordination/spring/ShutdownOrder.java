package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import io.raftkit.typed.TypedClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * At shutdown, stops leader-only tasks ({@link Coordination#closeCandidacies}) before the beans that they use, and
 * closes RaftKit's beans after the scheduled jobs that use them. Spring knows neither dependency: a task is no bean,
 * and a scheduler does not depend on the beans of its jobs.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent>, Ordered {
    private static final List<Class<?>> USED_BY_JOBS =
            List.of(Coordination.class, TypedClient.class, CurrentSession.class);

    private final ConfigurableApplicationContext context;

    ShutdownOrder(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Runs before the executors shut down, after which they would reject a leader's tasks and asynchronous events. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (!event.getApplicationContext().equals(context)) {
            return; // the event is from a child context, such as that of the management port
        }
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (Class<?> type : USED_BY_JOBS) {
            for (String name : beans.getBeanNamesForType(type, false, false)) {
                Set<String> needed = new HashSet<>();
                addDependencies(name, needed);
                for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
                    // Skip an executor on which this bean depends. With a dependency cycle, Spring would destroy the
                    // state machine before the node.
                    if (!needed.contains(executor)) {
                        beans.registerDependentBean(name, executor);
                    }
                }
            }
        }
        coordinations(beans).forEach(Coordination::closeCandidacies);
    }

    private void addDependencies(String name, Set<String> found) {
        for (String dependency : context.getBeanFactory().getDependenciesForBean(name)) {
            if (found.add(dependency)) {
                addDependencies(dependency, found);
            }
        }
    }

    /** The {@link Coordination} beans that have already been created. */
    static List<Coordination> coordinations(ConfigurableListableBeanFactory beans) {
        List<Coordination> all = new ArrayList<>();
        for (String name : beans.getBeanNamesForType(Coordination.class, false, false)) {
            if (beans.getSingleton(name) instanceof Coordination coordination) {
                all.add(coordination);
            }
        }
        return all;
    }
}
