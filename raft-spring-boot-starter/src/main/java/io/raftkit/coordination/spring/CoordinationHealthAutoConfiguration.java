package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code coordination} to Spring Boot Actuator. */
@AutoConfiguration(after = CoordinationAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(Coordination.class)
public final class CoordinationHealthAutoConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("coordination")
    @ConditionalOnMissingBean(name = "coordinationHealthIndicator")
    HealthIndicator coordinationHealthIndicator(Coordination coordination, ObjectProvider<ClusterLink> links) {
        ClusterLink link = links.getIfAvailable();
        return new AbstractHealthIndicator(HealthProbe.FAILURE) {
            @Override
            protected void doHealthCheck(Health.Builder health) throws Exception {
                HealthProbe probe = HealthProbe.of(coordination, link);
                health.status(probe.isUp() ? Status.UP : Status.DOWN).withDetails(probe.details());
            }
        };
    }
}
