package demo;

import io.raftkit.typed.Jackson3Codec;
import java.util.concurrent.Callable;
import org.springframework.boot.SpringApplication;
import tools.jackson.databind.ObjectMapper;

/** Commits a record with the mapper that Spring Boot 4 has configured. */
public final class MapperOfBoot4 implements Callable<Void> {
    @Override
    public Void call() throws Exception {
        try (var application = SpringApplication.run(BootApplication.class, "--spring.main.banner-mode=off")) {
            TypedCommand.commit(Jackson3Codec.of(TypedCommand.Command.class, application.getBean(ObjectMapper.class)));
        }
        return null;
    }
}
