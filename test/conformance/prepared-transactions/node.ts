/**
 * One node of two-phase commit, as an OS process. A participant fronts a database: it votes once the database has
 * prepared the transaction, and forwards the decision. The test can make the node crash just before any log write, send
 * or database call.
 *
 * @module
 */
import { Effect, Layer } from "effect"
import { join } from "node:path"
import { Client, DatabaseError } from "pg"
import type { TransactionOutcome } from "../../../src/commit/index.ts"
import { environment, sqliteStore, start, Store, tcpTransport, Transport } from "../../../src/runtime/index.ts"
import { transfer } from "../../src/runtime/transfer.ts"

/** The startup settings of a node. */
export interface NodeSettings {
  readonly name: "coordinator" | "p1" | "p2"
  readonly directory: string
  readonly peers: Readonly<Record<string, string>>
  /** A participant's database, and the amount that each transfer adds to its account. */
  readonly database?: { readonly port: number; readonly amount: number }
}

/** A command from the test: join a transaction, optionally crashing at the crash point `death`, or forget one. */
export type Command =
  | { readonly _tag: "Begin"; readonly transaction: string; readonly death?: number }
  | { readonly _tag: "End"; readonly transaction: string }

/** A notification to the test: the node is ready, or has applied a decision. */
export type NodeEvent =
  | { readonly _tag: "Ready" }
  | { readonly _tag: "Decided"; readonly transaction: string; readonly outcome: TransactionOutcome }

const { database, directory, name, peers } = JSON.parse(process.argv[2]) as NodeSettings
const notify = (event: NodeEvent): void => void process.send?.(event)

let crashCountdown = Infinity
/** Adds a crash point before an effect. A crash just after it is equivalent to a crash before the next effect. */
const withCrashPoint = <A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> =>
  Effect.suspend(() => {
    if (crashCountdown-- === 0) process.kill(process.pid, "SIGKILL")
    return effect
  })

const connected = async (port: number): Promise<Client> => {
  const client = new Client({ host: "127.0.0.1", port, user: "postgres", application_name: name })
  await client.connect()
  // Terminate the previous incarnation's sessions, so that they cannot prepare a transaction after recovery.
  await client.query(
    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = $1 AND pid <> pg_backend_pid()",
    [name],
  )
  return client
}

/** Serialises database calls, so that a decision waits for a prepare in progress. */
let last: Promise<unknown> = Promise.resolve()
const inOrder = <A>(work: () => Promise<A>): Effect.Effect<A> =>
  withCrashPoint(Effect.promise(() => {
    const result = last.then(work)
    last = result.catch(() => {})
    return result
  }))

/** Whether the database rejected the statement, optionally with a given SQLSTATE. */
const isRejection = (error: unknown, code?: string): boolean =>
  error instanceof DatabaseError && (code === undefined || error.code === code)

const participant = (client: Client, amount: number) => ({
  inputs: {
    vote: (transaction: string) =>
      inOrder(async () => {
        await client.query("BEGIN")
        try {
          await client.query("INSERT INTO transfers VALUES ($1)", [transaction])
          await client.query("UPDATE account SET balance = balance + $1", [amount])
          await client.query(`PREPARE TRANSACTION '${transaction}'`)
          return { yes: true }
        } catch (error) {
          await client.query("ROLLBACK")
          if (!isRejection(error)) throw error
          return { yes: false }
        }
      }),
  },
  changed: (transaction: string, { decision }: { readonly decision: TransactionOutcome | "none" }) => {
    if (decision === "none") return undefined
    const done = inOrder(async () => {
      try {
        await client.query(`${decision === "committed" ? "COMMIT" : "ROLLBACK"} PREPARED '${transaction}'`)
      } catch (error) {
        // The transaction was never prepared, or was already resolved before the crash.
        if (!isRejection(error, "42704")) throw error
      }
    })
    return Effect.tap(done, () => Effect.sync(() => notify({ _tag: "Decided", transaction, outcome: decision })))
  },
})

const application = database === undefined
  ? {
    reply: (transaction: string, outcome: TransactionOutcome) => notify({ _tag: "Decided", transaction, outcome }),
  }
  : participant(await connected(database.port), database.amount)

const crashingStore = Layer.effect(Store)(Effect.map(Store, (store) => ({
  ...store,
  write: (changes, isForced) => withCrashPoint(store.write(changes, isForced)),
})))
const crashingTransport = Layer.effect(Transport)(Effect.map(Transport, (transport) => ({
  ...transport,
  send: (from, to, text) => withCrashPoint(transport.send(from, to, text)),
})))

const program = Effect.gen(function*() {
  const node = yield* start(transfer, { name, milliseconds: name === "coordinator" ? 10_000 : 2_000 })
  process.on("message", (command: Command) => {
    if (command._tag === "End") return Effect.runFork(node.end(command.transaction))
    crashCountdown = command.death ?? Infinity
    return Effect.runFork(node.begin(command.transaction))
  })
  notify({ _tag: "Ready" })
  return yield* node.stopped
})
process.on("disconnect", () => process.exit())
await Effect.runPromise(Effect.provide(
  Effect.scoped(program),
  Layer.mergeAll(
    Layer.provide(crashingStore, sqliteStore(join(directory, `${name}.sqlite`))),
    Layer.provide(crashingTransport, tcpTransport({ peers, system: transfer.definition.name })),
    environment(application),
  ),
))
