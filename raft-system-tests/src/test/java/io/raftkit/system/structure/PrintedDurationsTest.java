package io.raftkit.system.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.AnalyzerAdapter;

/** Messages do not show a {@code Duration} in its ISO form, such as {@code PT0.1S}. */
@Tag("check") // runs in that stage
@Tag("full")
class PrintedDurationsTest {
    /** The name of a consistency is parsed again, also by other processes. */
    private static final Set<String> EXCEPTIONS = Set.of("io/raftkit/Consistency.boundedStaleness");

    @Test
    void noMessageShowsTheIsoForm() throws IOException {
        Set<String> found = new TreeSet<>();
        for (JavaClass type : ArchitectureTest.OURS) {
            try (InputStream code =
                    ClassLoader.getSystemResourceAsStream(type.getName().replace('.', '/') + ".class")) {
                search(new ClassReader(code), found);
            }
        }
        assertThat(found)
                .as("methods that convert a Duration to a string; use Durations.text or toMillis()")
                .containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    }

    private static void search(ClassReader type, Set<String> found) {
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new Conversions(type.getClassName(), access, name, descriptor, found);
            }
        };
        type.accept(methods, ClassReader.EXPAND_FRAMES);
    }

    /** Finds a {@code Duration} among the operands of a concatenation, a formatting call or a logging call. */
    private static final class Conversions extends AnalyzerAdapter {
        private final String method;
        private final Set<String> found;

        Conversions(String owner, int access, String name, String descriptor, Set<String> found) {
            super(Opcodes.ASM9, owner, access, name, descriptor, null);
            this.method = owner + "." + name;
            this.found = found;
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... constants) {
            if (name.equals("makeConcatWithConstants")) {
                checkOperands(argumentSlots(descriptor));
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, constants);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (name.equals("toString")) {
                checkOperands(1);
            } else if (owner.matches("java/lang/String.*|java/io/Print.*|org/slf4j/.*|io/raftkit/phrases/Log")) {
                checkOperands(argumentSlots(descriptor));
            }
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }

        /** The compiler stores variable arguments in an array of objects. */
        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.AASTORE && stack.get(stack.size() - 3).equals("[Ljava/lang/Object;")) {
                checkOperands(1);
            }
            super.visitInsn(opcode);
        }

        private static int argumentSlots(String descriptor) {
            return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
        }

        private void checkOperands(int slots) {
            if (stack.subList(stack.size() - slots, stack.size()).contains("java/time/Duration")) {
                found.add(method);
            }
        }
    }
}
