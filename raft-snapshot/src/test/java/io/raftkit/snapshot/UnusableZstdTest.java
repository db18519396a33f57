package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.raftkit.RaftNode;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The error names the remedy that fits the cause. */
class UnusableZstdTest {
    /** Loads the jars of some classes anew, without their native libraries. */
    private static final class Loader extends URLClassLoader {
        Loader(Class<?>... types) {
            super(
                    Stream.of(types)
                            .map(type ->
                                    type.getProtectionDomain().getCodeSource().getLocation())
                            .toArray(URL[]::new),
                    getPlatformClassLoader());
        }

        @Override
        public @Nullable URL findResource(String name) {
            return name.contains("libzstd-jni") ? null : super.findResource(name);
        }

        void useZstd() throws ReflectiveOperationException {
            Method of = loadClass(ChunkCodec.class.getName()).getDeclaredMethod("of", byte.class);
            of.setAccessible(true);
            of.invoke(null, ChunkCodec.ZSTD.number());
        }
    }

    @Test
    void missingJarIsToBeAdded() throws Exception {
        try (Loader loader = new Loader(RaftNode.class, ChunkCodec.class)) {
            assertThatThrownBy(loader::useZstd).cause().hasMessageContaining("add com.github.luben:zstd-jni");
        }
    }

    /** The JVM throws another error at the second attempt. */
    @Test
    void nativeLibraryThatCannotBeLoadedNeedsAnotherDirectory() throws Exception {
        try (Loader loader = new Loader(RaftNode.class, ChunkCodec.class, Zstd.class)) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(loader::useZstd)
                        .cause()
                        .hasMessageContainingAll("java.io.tmpdir", System.getProperty("java.io.tmpdir"))
                        .hasMessageNotContaining("add com.github.luben:zstd-jni");
            }
        }
    }
}
