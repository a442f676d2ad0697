/**
 * The mark of a disposable database of Redis: a disabled user with its number, which `FLUSHALL` keeps. `lua.ts` guards
 * the commands that a script can call, and this module the others. All of this runs outside the simulation.
 *
 * @module
 */
import { isError } from "../base/reflection.ts"
import { invalid, type SimulationError } from "../base/simulation-error.ts"
import { notDisposable } from "../control/disposable.ts"
import { nameOf } from "./commands.ts"
import type { Command, Wire } from "./driver.ts"

type Sender = Pick<Wire, "send">

const databaseIn = (clientInfo: unknown): string => String(/ db=(\d+)/.exec(String(clientInfo))?.[1])

/** Identifies a connection's database until its server restarts, through any address. */
export const identityOf = async (wire: Sender): Promise<string> => {
  const [client, server] = await wire.send([{ args: ["CLIENT", "INFO"] }, { args: ["INFO", "server"] }])
  // A user may lack the right to run INFO.
  const [id] = /run_id:\w+/.exec(String(server)) ?? /laddr=\S+/.exec(String(client)) ?? []
  return `${id} ${databaseIn(client)}`
}

/** The numbers of the marked databases. It rejects unless the connection's own is among them. */
export const marksOf = async (wire: Sender): Promise<ReadonlyArray<string>> => {
  const [client, users] = await wire.send([{ args: ["CLIENT", "INFO"] }, { args: ["ACL", "USERS"] }])
  // The test has closed its own connection, so no command can follow.
  if (!users) return []
  const error = [client, users].find(isError)
  if (error) {
    throw invalid(
      "a simulation needs Redis 7 or later, and a user who may run CLIENT INFO and ACL USERS, to see whether the " +
        `database is marked as disposable. Instead of a hosted service, use a server of your own. (${error.message})`,
    )
  }
  const marks = [users].flat().flatMap((user) => /^disposable_(\d+)$/.exec(String(user))?.[1] ?? [])
  const database = databaseIn(client)
  if (marks.includes(database)) return marks
  const user = `disposable_${database}`
  throw notDisposable(`database ${database} of Redis`, {
    "At the server's start": `redis-server --user ${user}`,
    "Instead, in its aclfile, if it has one": `user ${user} off`,
    "Until it restarts": `redis-cli acl setuser ${user}`,
    "Docker Compose": `command: redis-server --user ${user}`,
    "GitHub Actions, if the service has a health check and the job runs directly on the runner":
      `- run: docker exec \${{ job.services.redis.id }} redis-cli acl setuser ${user}`,
    Testcontainers: `await container.exec(["redis-cli", "acl", "setuser", "${user}"])`,
  })
}

const REMEDIES: Readonly<Record<string, string>> = {
  FLUSHALL: "use FLUSHDB",
  "FUNCTION FLUSH": "use FUNCTION DELETE or FUNCTION LOAD REPLACE",
  FCALL: "let its library name each command in a literal, and use no SELECT, MOVE, COPY, SWAPDB or FLUSHALL",
}

/** The error for a command that could have left its connection's database for an unmarked one. */
export const refusalOfCommand = (name: string, database: string): SimulationError =>
  invalid(
    `${name} can reach database ${database} of Redis, which is not marked as disposable; ` +
      `${REMEDIES[name] ?? "use only databases that you have marked"}, or give the test a server of its own`,
  )

/** A database that has keys and no mark. */
export const unmarkedWithKeys = async (wire: Sender, marks: ReadonlyArray<string>): Promise<string | undefined> => {
  const [keyspace] = await wire.send([{ args: ["INFO", "keyspace"] }])
  if (isError(keyspace)) throw keyspace
  return String(keyspace).match(/(?<=db)\d+(?=:keys=[1-9])/g)?.find((database) => !marks.includes(database))
}

/** Matches a call in Lua, unless it names a command that stays in its database. */
const MAY_LEAVE = /\.\s*p?call\b(?!\s*\(\s*(["'])(?!(?:select|move|copy|swapdb|flushall)\1)[\w.]+\1\s*[,)])/i

/** The text of a reply, in whichever form its client has decoded it. */
const textOf = (reply: unknown): string => {
  if (Array.isArray(reply)) return reply.map(textOf).join("\n")
  const isRecord = Object(reply) === reply && [null, Object.prototype].includes(Object.getPrototypeOf(reply))
  return isRecord ? textOf(Object.values(reply as object)) : String(reply)
}

/** A function runs without the prelude of a script, so only the source of its library shows what it can reach. */
const mayLeave = async (wire: Wire, name: string, batch: ReadonlyArray<Command>): Promise<boolean> => {
  const [stored] = await wire.send([{ args: ["FUNCTION", "LIST", "WITHCODE"] }])
  if (!Array.isArray(stored)) return true
  const loaded = batch.filter((command) => nameOf(command) === "FUNCTION").map(({ args }) => args)
  return [...stored, ...loaded].map(textOf).some((library) => library.includes(name) && MAY_LEAVE.test(library))
}

/** Rejects a call of a function, or the removal of all functions, that could affect an unmarked database with keys. */
export const checkFunctions = async (
  wire: Wire,
  batch: ReadonlyArray<Command>,
  marks: ReadonlyArray<string>,
): Promise<void> => {
  for (const command of batch) {
    const [name, first] = [nameOf(command), String(command.args[1])]
    const isFlush = name === "FUNCTION" && first.toUpperCase() === "FLUSH"
    if (!isFlush && name !== "FCALL") continue
    const other = await unmarkedWithKeys(wire, marks)
    if (other === undefined) return
    if (isFlush) throw refusalOfCommand("FUNCTION FLUSH", other)
    if (await mayLeave(wire, first, batch)) throw refusalOfCommand(name, other)
  }
}
