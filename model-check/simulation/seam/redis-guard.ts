/**
 * Checks the mark on a real connection to Redis. All of this runs outside the simulation.
 *
 * @module
 */
import { ProtocolError } from "../base/protocol-error.ts"
import { encode, Framer, isPush, startsCommand } from "../base/resp.ts"
import { isKeyless, nameOf } from "../redis/commands.ts"
import type { Command, Wire } from "../redis/driver.ts"
import { identityOf, marksOf, refusalOfCommand, unmarkedWithKeys } from "../redis/mark.ts"
import type { Extract, Guard, HeldConnection, Listener } from "./held-connection.ts"

/** No such command exists. Its error shows where the next reply starts, and needs neither a login nor a permission. */
const SEPARATOR = "touchstone-separator"

const SEPARATOR_REPLY = new RegExp(`-[^\r\n]*${SEPARATOR}[^\r\n]*\r\n`)

const repliesIn = (count: number): Extract<Array<unknown>> => (received) => {
  const separator = SEPARATOR_REPLY.exec(received.toString("latin1"))
  if (separator === null) return undefined
  const framer = new Framer()
  const values = framer.split(received.subarray(separator.index + separator[0].length))
  const reply = values.filter((value) => !isPush(value))
  if (reply.length < count) return undefined
  const pushes = values.filter(isPush).map(({ bytes }) => bytes)
  return { reply, others: Buffer.concat([received.subarray(0, separator.index), ...pushes, framer.rest]) }
}

const wireOn = (connection: HeldConnection): Pick<Wire, "send"> => ({
  send: (commands) => {
    const request = [{ args: [SEPARATOR] }, ...commands].map(({ args }) => encode(args, "2"))
    return connection.ask(Buffer.concat(request), repliesIn(commands.length))
  },
})

const CHANGES_STATE = /^(?:SELECT|RESET|MULTI|EXEC|DISCARD)$/

const MANAGES_CONNECTION = /^(?:[PS]?(?:UN)?SUBSCRIBE|MONITOR|RESET|(?:UN)?WATCH|ACL|SENTINEL|CLUSTER|READONLY|ASKING)$/

/** No check is possible within a transaction, so its start counts as a write. */
const usesDatabase = (command: Command): boolean =>
  nameOf(command) === "MULTI" || !(isKeyless(command) || MANAGES_CONNECTION.test(nameOf(command)))

/** The commands that a write completes, unless it is of another protocol. */
const commandsIn = (framer: Framer, bytes: Buffer): ReadonlyArray<Command> | undefined => {
  try {
    const values = framer.split(bytes)
    if (values.every(Array.isArray)) return values.map((args) => ({ args }))
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
  }
  return undefined
}

/** Whether a write is known to be for Redis, and to change no data. */
export const sparesRedis = (bytes: Buffer): boolean => {
  const framer = new Framer()
  return startsCommand(bytes) && commandsIn(framer, bytes)?.some(usesDatabase) === false && framer.rest.length === 0
}

/** The name of a command that deletes from every database. */
const flushOf = (command: Command): string | undefined => {
  const name = nameOf(command)
  if (name === "FUNCTION") return /^flush$/i.test(String(command.args[1])) ? "FUNCTION FLUSH" : undefined
  return name === "FLUSHALL" ? name : undefined
}

/** The databases that a command names. */
const targetsOf = (command: Command): Command["args"] => {
  const [name, { args }] = [nameOf(command), command]
  if (name === "SELECT" || name === "SWAPDB") return args.slice(1)
  if (name === "COPY") return args.filter((_, at) => at > 3 && /^db$/i.test(String(args[at - 1])))
  return name === "MOVE" ? args.slice(2) : []
}

const isReadOnly = async (wire: Pick<Wire, "send">, command: Command): Promise<boolean> => {
  const [described] = await wire.send([{ args: ["COMMAND", "INFO", nameOf(command)] }])
  return /\breadonly\b/.test(String(Object(described)[0]?.[2]))
}

/** What a connection has seen of its server. */
interface Inspection {
  readonly marks: ReadonlyArray<string>
  /** An unmarked database that has keys, or the reason why that is not known. */
  readonly other: string | Error | undefined
}

/** Rejects unless the selected database is marked. */
const inspect = async (wire: Pick<Wire, "send">, listener: Listener): Promise<Inspection> => {
  const marks = await marksOf(wire)
  listener.uses(await identityOf(wire))
  return { marks, other: await unmarkedWithKeys(wire, marks).catch((error: Error) => error) }
}

/** Holds back each command that may write, until it has seen the marks of the databases that the command can reach. */
export class RedisGuard implements Guard {
  #framer = new Framer()
  /** Present once the selected database is known to be marked. */
  #server: Inspection | undefined
  #isInTransaction = false

  review(bytes: Buffer): ReturnType<Guard["review"]> {
    const isAligned = this.#framer.rest.length === 0
    if (isAligned && !startsCommand(bytes)) return undefined
    const commands = commandsIn(this.#framer, bytes)
    if (commands === undefined) {
      this.#framer = new Framer()
      return undefined
    }
    const isWhole = isAligned && this.#framer.rest.length === 0
    if (isWhole && !commands.some((command) => this.#needsCheck(command))) return undefined
    return async (connection, listener) => {
      for (const command of commands) {
        // As an unknown command, the reason makes the server fail the request in its turn, and any transaction with it.
        const sent = await this.#check(command, wireOn(connection), listener)
          .then(() => command.args, (error) => [listener.refuses(error)])
        connection.queue(encode(sent, "2"))
      }
    }
  }

  #needsCheck(command: Command): boolean {
    const leavesDatabase = flushOf(command) !== undefined || targetsOf(command).length > 0
    return leavesDatabase || CHANGES_STATE.test(nameOf(command)) || (!this.#server && usesDatabase(command))
  }

  async #check(command: Command, wire: Pick<Wire, "send">, listener: Listener): Promise<void> {
    const [name, flush] = [nameOf(command), flushOf(command)]
    if (name === "EXEC" || name === "DISCARD" || name === "RESET") this.#isInTransaction = false
    if (!this.#isInTransaction) {
      if (name === "SELECT" || name === "RESET" || flush !== undefined) this.#server = undefined
      if (!usesDatabase(command)) return
      try {
        this.#server ??= await inspect(wire, listener)
      } catch (error) {
        if (await isReadOnly(wire, command)) return
        throw error
      }
    }
    const { marks, other } = this.#server!
    const target = targetsOf(command).map(String).find((database) => !marks.includes(database))
    if (target !== undefined) throw refusalOfCommand(name, target)
    if (flush !== undefined && other !== undefined) {
      throw typeof other === "string" ? refusalOfCommand(flush, other) : other
    }
    this.#isInTransaction ||= name === "MULTI"
  }
}
