package io.raftkit.coordination.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.coordination.Coordination;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine;
import io.raftkit.transport.netty.TlsOptions;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Starts a node in this process, or a client of other nodes, unless the application has its own {@link Coordination}.
 * Startup does not wait for the cluster.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(CoordinationProperties.class)
public final class CoordinationAutoConfiguration {
    private static final Log LOG = Log.of(CoordinationAutoConfiguration.class);

    /** Not lazy, so that a misspelt property fails the start even with lazy initialization. */
    @Bean
    @Lazy(false)
    ShutdownOrder coordinationShutdownOrder(ConfigurableApplicationContext context, CoordinationProperties given) {
        if (given.checkSpelling()) {
            UnknownProperties.checkSpelling(context.getEnvironment());
        }
        boolean isHalfSetUp = !given.members().isEmpty() || !given.join().isEmpty() || given.directory() != null;
        if (isHalfSetUp && context.getBeanNamesForType(Coordination.class, true, false).length == 0) {
            LOG.warn("RaftKit starts no node, because this instance has no id. {}", OnClusterCondition.REMEDY);
        }
        return new ShutdownOrder(context);
    }

    @Bean
    static FailedStart coordinationFailedStart() {
        return new FailedStart();
    }

    @Bean
    static FailureWatch coordinationFailureWatch() {
        return new FailureWatch();
    }

    @Bean
    RunningJobs coordinationRunningJobs(ConfigurableApplicationContext context) {
        return new RunningJobs(context);
    }

    /**
     * Registered even without a cluster in the properties, because the application may have its own {@code RaftServer}.
     */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(
            FailureWatch failures,
            ObjectProvider<ClusterLink> link,
            CoordinationProperties given,
            Environment environment) {
        boolean isPod = given.statefulSet() != null || CloudPlatform.KUBERNETES.isActive(environment);
        return new NodeAvailability(failures, link.getIfAvailable(), given.readiness(), isPod);
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(OnClusterCondition.class)
    @ConditionalOnMissingBean(Coordination.class)
    static final class Cluster {
        /** Not lazy: the other members need this node's vote. */
        @Bean
        @Lazy(false)
        @DependsOn("coordinationShutdownOrder") // that bean rejects misspelt properties before a node starts
        ClusterLink coordinationLink(CoordinationProperties given, ConfigurableApplicationContext context) {
            if (given.servers().isEmpty() && isTrainingRun()) {
                LOG.info("RaftKit runs a temporary node in memory, because spring.context.exit ends this run");
                return start(given, context, RaftServerBuilder::inMemory);
            }
            NodeProperties.checkInMemory(given, context.getEnvironment());
            CoordinationProperties.Tls named = given.inMemory() ? null : given.tls();
            TlsOptions tls = named == null
                    ? null
                    : Certificates.of(named, context.getBeanProvider(SslBundles.class)::getIfAvailable);
            if (!given.inMemory() && !given.servers().isEmpty()) {
                return ClusterLink.connect(given, tls);
            }
            Map<String, String> settings =
                    NodeProperties.of(given, context.getEnvironment().getProperty("HOSTNAME"));
            Consumer<RaftServerBuilder> complete = server -> {
                NodeProperties.apply(settings, server);
                if (tls != null) {
                    server.tls(tls);
                }
                context.getBeanProvider(RaftServerCustomizer.class)
                        .orderedStream()
                        .forEach(customizer -> customizer.customize(server));
            };
            return start(given, context, complete);
        }

        /** A run for an AOT cache is part of a build, so a real node would leave its identity and log in the image. */
        private static boolean isTrainingRun() {
            return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
                    SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
        }

        private static ClusterLink start(
                CoordinationProperties given,
                ConfigurableApplicationContext context,
                Consumer<RaftServerBuilder> settings) {
            StateMachine own = ReplicatedBean.of(context, given);
            // Make Spring close the node before the state machine. Spring knows only dependencies that it has injected,
            // and this bean was looked up.
            if (own != null && !(own instanceof ReplicatedBean.Vacancy)) {
                for (String name : context.getBeanNamesForType(StateMachine.class)) {
                    context.getBeanFactory().registerDependentBean(name, "coordinationLink");
                }
            }
            return ClusterLink.start(own, !given.replicateBean(), settings, given.sessionTimeout());
        }

        @Bean(destroyMethod = "")
        @Lazy(false)
        Coordination coordination(ClusterLink link) {
            return link.coordination();
        }

        @Bean
        @ConditionalOnMissingBean({RaftAccess.class, RaftServer.class})
        RaftAccess raftkitAccess(ClusterLink link) {
            return link.application();
        }

        @Bean
        @ConditionalOnBean(name = "raftkitAccess")
        CurrentSession raftkitCurrentSession(ClusterLink link) {
            return new CurrentSession(link.application());
        }

        /** Prototype scope, so that an {@code ObjectProvider} returns a new session after the shared one has ended. */
        @Bean(destroyMethod = "")
        @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
        @ConditionalOnBean(name = "raftkitAccess")
        @ConditionalOnMissingBean
        Session raftkitSession(CurrentSession current) {
            return current.get();
        }

        @Bean
        @ConditionalOnBean(name = "raftkitAccess")
        @ConditionalOnSingleCandidate(Protocol.class)
        @ConditionalOnMissingBean(TypedClient.class)
        <C, Q, R> TypedClient<C, Q, R> raftkitTypedClient(Protocol<C, Q, R> protocol, ClusterLink link) {
            return protocol.client(link.application());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static final class Metrics {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RaftServerCustomizer coordinationMetrics(ObjectProvider<MeterRegistry> registry) {
            return server -> registry.ifUnique(server::metrics);
        }
    }
}
