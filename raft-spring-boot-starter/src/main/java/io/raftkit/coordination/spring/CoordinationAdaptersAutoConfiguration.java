package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Offers a {@link Coordination} through the interfaces of Spring and of other libraries, if they are on the class path.
 */
@AutoConfiguration(after = CoordinationAutoConfiguration.class)
@ConditionalOnSingleCandidate(Coordination.class)
final class CoordinationAdaptersAutoConfiguration {
    @Bean
    @ConditionalOnProperty("raftkit.coordination.leadership")
    LeaderElection raftkitLeaderElection(
            Coordination coordination, CoordinationProperties given, ApplicationEventPublisher events) {
        String name = SetupException.require(given.leadership(), "leadership", "the name of the leadership");
        return SetupException.using("leadership", () -> new LeaderElection(coordination, name, events));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static final class ShedLock {
        /**
         * Not lazy, because the provider starts tracking the elapsed time of other instances' leases when it is
         * created.
         */
        @Bean
        @Lazy(false)
        @ConditionalOnMissingBean(LockProvider.class)
        CoordinationLockProvider raftkitLockProvider(Coordination coordination) {
            return new CoordinationLockProvider(coordination);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static final class Integration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        CoordinationLockRegistry raftkitLockRegistry(Coordination coordination) {
            return new CoordinationLockRegistry(coordination);
        }
    }

    /**
     * Provides a {@code LockRegistry<DistributedLock>}. Without it, Spring would inject the raw-typed registry for that
     * type. It is a fallback bean, so other injection points still get the raw-typed registry.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(DistributedLock.class)
    @Import(Integration.class) // first, because the condition below looks for its bean
    static final class Integration7 {
        @Bean
        @Fallback
        @ConditionalOnSingleCandidate(CoordinationLockRegistry.class)
        @ConditionalOnMissingBean(value = LockRegistry.class, ignored = CoordinationLockRegistry.class)
        DistributedLocks raftkitDistributedLocks(CoordinationLockRegistry locks) {
            return new DistributedLocks(locks);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Endpoint.class)
    static final class Actuator {
        @Bean
        @ConditionalOnBean(value = ClusterLink.class, search = SearchStrategy.CURRENT)
        ClusterEndpoint raftkitEndpoint(ClusterLink link, Environment environment) {
            return new ClusterEndpoint(link, environment);
        }

        @Bean
        @ConditionalOnBean(value = ClusterLink.class, search = SearchStrategy.CURRENT)
        ClusterWebEndpoint raftkitWebEndpoint(ClusterEndpoint endpoint) {
            return new ClusterWebEndpoint(endpoint);
        }
    }
}
