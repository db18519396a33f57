package io.raftkit.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.HostListener;
import io.raftkit.consensus.Message;
import io.raftkit.model.EntryType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Adapters encode values field by field and switch over constants, so an addition that links may still break them. */
class PortAdditionsTest {
    /** The number of components of a record, constants of an enum, or abstract methods of an interface. */
    private static final String RELEASED = """
            Admission=1 Applied=2 BlockingLog=9 ClockReading=2 ClusterId=1 Configuration=5 DiskListener=0
            DurableStateMachine=6 DurableStateMachine$Commit=1 Endpoint=2 EntryType=4 Envelope=3 EventLoop=4
            EventLoops=2 GroupId=1 HardState=2 HostListener=0 HostMessage=0 HostMessage$Beat=4
            HostMessage$ClientPort=1 HostMessage$GroupGone=0 HostMessage$IsHost=0 HostMessage$Leading=1
            HostMessage$MoveRequest=4 HostMessage$MoveResponse=5 Incarnation=1 Levels=2 LogId=2 LogStore=6
            LogStore$Context=7 LogWrite=3 Member=5 Message=1 Message$AppendEntries=5
            Message$AppendEntriesResponse=11 Message$Change=4 Message$ChecksumsResponse=5 Message$ClientAddress=1
            Message$Counted=3 Message$FetchSnapshot=3 Message$ForwardProposals=2 Message$InstallSnapshot=3
            Message$InstallSnapshotResponse=5 Message$Introduce=6 Message$IntroduceResponse=3 Message$Join=5
            Message$OfTerm=2 Message$Outcome=12 Message$PreVoteResponse=3 Message$ProposalResponse=5
            Message$ReadIndex=2 Message$ReadIndexResponse=2 Message$Removed=1 Message$RequestChecksums=3
            Message$RequestPreVote=2 Message$RequestVote=3 Message$SnapshotPiece=1 Message$TimeoutNow=1
            Message$Visitor=19 Message$VoteResponse=3 NodeId=1 NodeListener=0 NodeObserver=0 NodeObserver$Request=3
            NodeObserver$Stage=5 NodeStatus=11 Proposal=4 Published=2 QuietMessage=0 QuietMessage$Acknowledgement=4
            QuietMessage$Mark=3 QuietMessage$Wake=0 RecoveredLog=8 ReplicaDifference=4 RequestId=2 ServerRole=6
            SessionLink=12 SharedLog=6 SharedLog$Context=5 Snapshot=3 SnapshotChunk=3 SnapshotId=3
            SnapshotMetadata=4 SnapshotPolicy=1 SnapshotPolicy$Since=4 SnapshotProgress=6
            SnapshotProgress$Activity=3 SnapshotStore=4 SnapshotStore$Partial=5 SnapshotStore$Writer=3
            StateMachine=4 StateMachine$ApplyContext=8 StateMachine$Capture=1 StateMachine$Checked=3 Suffrage=3
            Transport=4 Transport$Link=3 Transport$Local=3 Transport$Receiver=1""";

    private final Map<String, Long> sizes = new TreeMap<>();

    @Test
    void nothingIsAddedThatReachesAnOldAdapter() {
        Stream.of(
                        Transport.class,
                        Message.Visitor.class,
                        EntryType.class,
                        LogStore.class,
                        BlockingLog.class,
                        SharedLog.class,
                        SnapshotStore.class,
                        SnapshotPolicy.class,
                        StateMachine.class,
                        DurableStateMachine.class,
                        NodeListener.class,
                        NodeObserver.class,
                        HostListener.class,
                        EventLoops.class,
                        Admission.class,
                        SessionLink.class)
                .forEach(this::visit);

        assertThat(sizes.entrySet().stream().map(Object::toString))
                .as("Add a default method or a kind of message instead, which old adapters never see. Change a number"
                        + " only with a test in OldAdaptersTest that the addition does not reach them")
                .contains(RELEASED.split("\\s"));
    }

    private void visit(Type type) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
        } else if (type instanceof Class<?> plain && plain.getName().startsWith("io.raftkit.")) {
            String name = plain.getName().substring(plain.getPackageName().length() + 1);
            if (sizes.putIfAbsent(name, size(plain)) == null) {
                parts(plain).forEach(this::visit);
            }
        }
    }

    private static long size(Class<?> type) {
        if (type.isRecord()) {
            return type.getRecordComponents().length;
        }
        return type.isEnum()
                ? type.getEnumConstants().length
                : Stream.of(type.getMethods())
                        .map(Method::getModifiers)
                        .filter(Modifier::isAbstract)
                        .count();
    }

    private static Stream<? extends Type> parts(Class<?> type) {
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents()).map(component -> component.getGenericType());
        } else if (type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses());
        } else if (type.isInterface()) {
            return Stream.of(type.getMethods())
                    .flatMap(method -> Stream.concat(
                            Stream.of(method.getGenericParameterTypes()), Stream.of(method.getGenericReturnType())));
        }
        return Stream.empty();
    }
}
