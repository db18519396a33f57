package demo

import com.fasterxml.jackson.annotation.JsonProperty
import io.raftkit.RaftNode
import io.raftkit.memory.MemoryLogStore
import io.raftkit.memory.MemoryNetwork
import io.raftkit.model.NodeId
import io.raftkit.spi.StateMachine.ApplyContext
import io.raftkit.typed.*

sealed interface Command

data class Deposit(val account: String, val amount: Long) : Command

@JvmRecord data class Stored(val account: String, val isBlocked: Boolean) : Command

data class Block(val account: String = "", val isBlocked: Boolean = false)

data class Marked(@field:JsonProperty val isBlocked: Boolean = false) : Command

data class Computed(val amount: Long = 0) : Command {
    val isLarge get() = amount > 100
    val text by lazy { "$amount cents" }
}

data class Batch(val commands: List<Command> = listOf()) : Command

data object Close : Command

object Compared : Command

object Tested : Command

sealed class Ranked(val rank: Int) : Command

object Urgent : Ranked(1)

sealed class Noted(var note: String = "") : Command

object Annotate : Noted()

class Sized(var size: Int = 0) : Command {
    companion object {
        @JvmField val INSTANCE = Sized()
    }
}

class Echo : DeclaredStateMachine<Command, String, String, String>("") {
    override fun apply(context: ApplyContext, command: Command): String = when (command) {
        is Deposit, is Stored, is Marked, is Computed -> command.toString()
        is Batch -> command.commands.joinToString { apply(context, it) }
        Close -> "closed"
        Compared -> "compared"
        is Tested -> "tested"
        Urgent -> "urgent"
        is Annotate -> "annotated"
        is Sized -> "${command.size}"
    }

    override fun query(query: String) = ""
}

fun <T : Any> protocol(codec: String, type: Class<T>): Protocol<T, String, String> {
    val commands: Codec<T> = when (codec) {
        "module2" -> JsonCodec.of(type, com.fasterxml.jackson.module.kotlin.jacksonObjectMapper())
        "module3" -> Jackson3Codec.of(type, tools.jackson.module.kotlin.jacksonObjectMapper())
        else -> JsonCodec.of(type)
    }
    return Protocol(commands, Codec.TEXT, Codec.TEXT)
}

/** Prints the result or the refusal of each command, with the codec that the argument names. */
fun main(args: Array<String>) {
    val block = runCatching {
        protocol(args[0], Block::class.java).run { commands().decode(command(Block("a", true))) }
    }
    println("Block: ${block.getOrElse { it }}")
    val protocol = protocol(args[0], Command::class.java)
    val id = NodeId.of("n1")
    val builder = RaftNode.builder().id(id).members("n1=memory:1").stateMachine(protocol.stateMachine(Echo()))
    builder.log(MemoryLogStore()).transport(MemoryNetwork().transport(id)).build().start().use { node ->
        val client = protocol.connect(node).get()
        val classes = listOf(Deposit("a", 5), Stored("a", true), Marked(true), Computed(500), Annotate)
        for (command in classes + listOf(Compared, Batch(listOf(Compared)), Tested, Urgent, Sized(5), Close)) {
            val outcome = runCatching { client.propose(command).get() }.getOrElse { "$it".replace('\n', ' ') }
            println("${command.javaClass.simpleName}: $outcome")
        }
        check(node.failure().isEmpty) { node.failure().get() }
    }
}
