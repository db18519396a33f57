package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;

/**
 * Calls {@link Coordination#closeCandidacies} to stop leader-only tasks before the first bean is destroyed, if the
 * context fails while it starts. Spring then publishes no event on which {@link ShutdownOrder} could act.
 */
final class FailedStart implements DestructionAwareBeanPostProcessor, PriorityOrdered, ApplicationContextAware {
    private static final String PROBE = FailedStart.class.getName() + ".probe";

    /** Collected in advance, because beans cannot be looked up while Spring is destroying them. */
    private final Queue<Coordination> running = new ConcurrentLinkedQueue<>();

    private @Nullable ConfigurableApplicationContext context;

    /**
     * Receives the context by this callback, because injection could create factory beans of the application before the
     * other post-processors exist.
     */
    @Override
    public void setApplicationContext(ApplicationContext given) {
        context = (ConfigurableApplicationContext) given;
    }

    private ConfigurableApplicationContext context() {
        return Objects.requireNonNull(context);
    }

    /** Runs before the processor that calls {@code @PreDestroy} methods. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Coordination coordination && isSingleton(context(), name)) {
            running.add(coordination);
        }
        return bean;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (!running.isEmpty() && !context().isClosed() && isSingleton(context(), name) && destroysAllBeans()) {
            for (Coordination next = running.poll(); next != null; next = running.poll()) {
                next.closeCandidacies();
            }
        }
    }

    static boolean isSingleton(ConfigurableApplicationContext context, String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        return beans.containsBeanDefinition(name)
                && beans.getBeanDefinition(name).isSingleton();
    }

    /**
     * Whether the whole context is being destroyed, rather than a single bean. The only sign is that Spring refuses to
     * create a new singleton, so this method tries to create one.
     */
    private boolean destroysAllBeans() {
        if (!(context().getBeanFactory() instanceof DefaultSingletonBeanRegistry registry)) {
            return false;
        }
        try {
            registry.getSingleton(PROBE, Object::new);
            registry.destroySingleton(PROBE);
            return false;
        } catch (BeanCreationNotAllowedException e) {
            return true;
        }
    }
}
