package com.example.report;

import java.time.Instant;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Writes a report each second, on one of its instances. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "6s")
public class ReportApplication {
    private static final Logger LOG = LoggerFactory.getLogger(ReportApplication.class);

    static void main(String[] arguments) {
        SpringApplication.run(ReportApplication.class, arguments);
    }

    @Scheduled(cron = "* * * * * *")
    @SchedulerLock(name = "report", lockAtLeastFor = "800ms")
    public void report() throws InterruptedException {
        LOG.info("report begins at {}", Instant.now());
        Thread.sleep(500); // the work
        LOG.info("report ends");
    }
}
