package io.raftkit.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.transport.netty.wire.TransportLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
    @ParameterizedTest
    @CsvSource({
        "host1:7000, host1, 7000",
        "127.0.0.1:0, 127.0.0.1, 0",
        "[::1]:65535, ::1, 65535",
        ":7000, '', 7000",
    })
    void anAddressIsAHostAndAPort(String address, String host, int port) {
        assertThat(HostPort.parse(address)).isEqualTo(new HostPort(host, port)).hasToString(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "host", "host:", "host:x", "host:-1", "host:65536", "host:123456", "::1:7000", "a:b:1"})
    void anyOtherFormatIsRefused(String address) {
        assertThatIllegalArgumentException().isThrownBy(() -> HostPort.parse(address));
    }

    @Test
    void onlyHostNamesAreUnresolved() {
        assertThat(HostPort.parse("127.0.0.1:1").toSocketAddress().isUnresolved())
                .isFalse();
        assertThat(HostPort.parse("[::1]:1").toSocketAddress().isUnresolved()).isFalse();
        assertThat(HostPort.parse(":1").toSocketAddress().getAddress().isLoopbackAddress())
                .isTrue();
        assertThat(HostPort.parse("localhost:1").toSocketAddress().isUnresolved())
                .isTrue();
    }

    @Test
    void theDefaultsAreAsDocumented() {
        assertThat(NettyOptions.DEFAULTS)
                .isEqualTo(new NettyOptions(
                        4 << 20,
                        64L << 20,
                        16L << 20,
                        1024,
                        64,
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(10),
                        Duration.ofMillis(50),
                        Duration.ofSeconds(2),
                        NettyIo.AUTO,
                        null,
                        false,
                        ""));
    }

    @Test
    void aSettingOutOfRangeIsNamed() {
        assertRefused("maxFrameBytes", options -> options.maxFrameBytes(4095));
        assertRefused("maxFrameBytes", options -> options.maxFrameBytes(Integer.MAX_VALUE));
        assertRefused("maxQueuedBytes", options -> options.maxQueuedBytes(4 << 20));
        assertRefused("maxConnections", options -> options.maxConnections(0));
        assertRefused("maxUnprocessedBytes", options -> options.maxUnprocessedBytes(0));
        assertRefused("maxConnectionsPerAddress", options -> options.maxConnectionsPerAddress(0));
        assertRefused("clientAddress", options -> options.clientAddress("x".repeat(257)));
        assertRefused("connectTimeout", options -> options.connectTimeout(Duration.ZERO));
        assertRefused("handshakeTimeout", options -> options.handshakeTimeout(Duration.ofSeconds(-1)));
        assertRefused("idleTimeout", options -> options.idleTimeout(Duration.ofDays(400_000)));
        assertRefused("minReconnectDelay", options -> options.minReconnectDelay(Duration.ofNanos(1)));
        assertRefused("maxReconnectDelay", options -> options.maxReconnectDelay(Duration.ofMillis(49)));
    }

    private static void assertRefused(String setting, UnaryOperator<NettyOptions.Builder> change) {
        NettyOptions.Builder builder = change.apply(NettyOptions.builder());
        assertThatIllegalArgumentException().isThrownBy(builder::build).withMessageStartingWith(setting + " is ");
    }

    @Test
    void backoffDoublesUpToItsLimitAndStartsAgainAfterAReset() {
        ExponentialBackoff backoff = new ExponentialBackoff(NettyOptions.DEFAULTS, new Random(1));
        for (long limit : new long[] {50, 100, 200, 400, 800, 1600, 2000, 2000}) {
            assertDelay(backoff, limit);
        }
        backoff.reset();
        assertDelay(backoff, 50);
    }

    private static void assertDelay(ExponentialBackoff backoff, long limitMillis) {
        long limit = Duration.ofMillis(limitMillis).toNanos();
        assertThat(backoff.next()).isBetween(limit / 2, limit);
    }

    /** All peers of a server that was down for long must not connect to it at the same time. */
    @Test
    void jitterSpreadsTheAttemptsOfManyPeers() {
        int peers = 1000;
        int[] perTenth = new int[10];
        long longest = NettyOptions.DEFAULTS.maxReconnectDelay().toNanos();
        for (int peer = 0; peer < peers; peer++) {
            ExponentialBackoff backoff = new ExponentialBackoff(NettyOptions.DEFAULTS, new Random(peer));
            for (int attempt = 0; attempt < 10; attempt++) {
                backoff.next();
            }
            perTenth[(int) Math.min(9, (backoff.next() - longest / 2) * 10 / (longest / 2))]++;
        }
        assertThat(IntStream.of(perTenth).boxed()).allMatch(attempts -> attempts < peers / 5);
    }

    @Test
    void unknownFieldsAreLoggedOnceAMinute() {
        List<String> warnings = new ArrayList<>();
        AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
        UnknownFieldCounter unknownFields = new UnknownFieldCounter(new TransportLog("n1", warnings::add), now::get);
        for (int second = 0; second < 120; second++) {
            unknownFields.count(Messages.N2, 7);
            now.addAndGet(Duration.ofSeconds(1).toNanos());
        }
        assertThat(unknownFields.messages()).isEqualTo(120);
        assertThat(warnings)
                .containsExactly(
                        "n1: skipped 7 unknown bytes of a message from n2, which has a newer version;"
                                + " 1 such messages so far",
                        "n1: skipped 7 unknown bytes of a message from n2, which has a newer version;"
                                + " 61 such messages so far");
    }

    @Test
    void serverThatStaysAwayIsNamedAgainEveryTenMinutes() {
        List<String> warnings = new ArrayList<>();
        AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
        TransportLog log = new TransportLog("n1", warnings::add, now::get);
        for (int second = 0; second < 1800; second++) {
            log.warnOnce("cannot talk to n2", "connection refused");
            now.addAndGet(Duration.ofSeconds(1).toNanos());
        }
        assertThat(warnings).hasSize(3).containsOnly("n1: cannot talk to n2: connection refused");
    }

    @Test
    void rememberedProblemsAreLimited() {
        List<String> warnings = new ArrayList<>();
        TransportLog log = new TransportLog("n1", warnings::add);
        log.warnOnce("first", "reason");
        for (int i = 0; i < 256; i++) {
            log.warnOnce("peer " + i, "reason");
        }
        log.warnOnce("peer 255", "reason");
        log.warnOnce("first", "reason");
        assertThat(warnings).hasSize(258).last().isEqualTo("n1: first: reason");
    }
}
