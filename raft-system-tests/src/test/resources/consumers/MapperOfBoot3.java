package demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.typed.JsonCodec;
import java.util.concurrent.Callable;
import org.springframework.boot.SpringApplication;

/** Commits a record with the mapper that Spring Boot 3 has configured. */
public final class MapperOfBoot3 implements Callable<Void> {
    @Override
    public Void call() throws Exception {
        try (var application = SpringApplication.run(BootApplication.class, "--spring.main.banner-mode=off")) {
            TypedCommand.commit(JsonCodec.of(TypedCommand.Command.class, application.getBean(ObjectMapper.class)));
        }
        return null;
    }
}
