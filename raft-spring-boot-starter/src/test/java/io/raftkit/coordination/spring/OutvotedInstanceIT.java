package io.raftkit.coordination.spring;

import static io.raftkit.coordination.spring.Applications.address;
import static io.raftkit.coordination.spring.Applications.await;
import static io.raftkit.coordination.spring.Applications.isReady;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

@Tag("full")
@Timeout(60)
class OutvotedInstanceIT {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    private final String members = "n1=" + address() + ",n2=" + address() + ",n3=" + address();
    private final Applications applications = new Applications();

    @TempDir
    Path directory;

    record Revenue(long sum) {}

    static class Shop {
        @Bean
        StateMachine revenue(@Value("${price}") int price) {
            return PROTOCOL.stateMachine(new DeclaredStateMachine<String, String, String, Revenue>(new Revenue(0)) {
                @Override
                public String apply(ApplyContext context, String command) {
                    setState(new Revenue(state().sum() + price));
                    return query("");
                }

                @Override
                public String query(String any) {
                    return String.valueOf(state().sum());
                }
            });
        }
    }

    @AfterEach
    void close() {
        applications.close();
    }

    private ApplicationContext start(String id, int price) {
        return applications.start(
                Shop.class, "id=" + id, "members=" + members, "directory=" + directory.resolve(id), "--price=" + price);
    }

    private static RaftNode node(ApplicationContext context) {
        return context.getBean(Coordination.class).server().node();
    }

    @Test
    void instanceThatWasReadyRefusesTrafficOnceItIsOutvoted() throws Exception {
        List<ApplicationContext> correct = List.of(start("n1", 50), start("n2", 50));
        ApplicationContext wrong = start("n3", 60);
        await(() -> node(wrong).health().isReady() && isReady(wrong));

        try (var client = PROTOCOL.connect(node(correct.get(0)).machine(ClusterLink.APPLICATION))
                .get()) {
            client.propose("buy").get();
        }
        await(() -> node(wrong).isOutvoted());

        assertThat(isReady(wrong)).isFalse();
        await(() -> correct.stream().allMatch(Applications::isReady));
    }
}
