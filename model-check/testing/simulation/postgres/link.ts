/**
 * A simulated connection to PostgreSQL. Each statement is a call, and the end of the connection is a message too.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../actor.ts"
import { Call, type Reply } from "../remote/call.ts"
import { type Connection, connectionLost, type Network, type OpenCall } from "../remote/connection.ts"
import { shown } from "../remote/payload.ts"
import { invalid } from "../simulation-error.ts"
import type { Callback, QueryConfig, QueryResult } from "./driver.ts"
import type { Session } from "./session.ts"
import { isTimeout, type Timeout } from "./timeouts.ts"

/** The server's clock and random numbers are real, so its timestamps and UUIDs differ between executions. */
const GENERATED = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

/** Knex sends it once per instance, so it must not add a step to the first execution. Its result is constant. */
const VERSION_QUERY = /^select version\(\);?$/i

const comparable = (value: unknown): string => {
  try {
    return JSON.stringify(value, (_, part) => typeof part === "bigint" ? String(part) : part).replaceAll(GENERATED, "")
  } catch {
    // The driver reports a cyclic parameter itself.
    return ""
  }
}

const summaryOf = ({ command, rowCount, rows }: QueryResult): string =>
  command === "SELECT" || rows.length > 0 ? shown(rows) : `${command} ${rowCount ?? ""}`.trim()

/** A statement that a client has queued. */
export interface Query {
  readonly config: QueryConfig
  readonly caller: Actor
  readonly stack: string | undefined
  readonly callback: Callback
}

/** For each execution, the sessions of all pools whose statement was sent and has no result yet. */
const pendingSessions = new WeakMap<Network, Set<Session>>()

class Statement extends Call {
  protected readonly isAwaited = true
  protected readonly name: string
  protected readonly label: string
  readonly #link: Link
  readonly #query: Query
  #timer: PendingEvent | undefined
  #hasTimedOut = false

  constructor(link: Link, query: Query) {
    super(link.connection, query.caller, query.stack)
    const { text = "", values = [] } = query.config
    const sql = text.trim().replaceAll(/\s+/g, " ")
    this.#link = link
    this.#query = query
    this.name = link.connection.remote.name
    this.label = sql.split(" ", 1)[0]!
    // Knex numbers its savepoints with a counter that outlives executions.
    const content = comparable([sql.replace(/(?<=\bsavepoint ).*/i, ""), values])
    this.carry(this.label, [content], () => `${this.name}: ${sql}${values.length > 0 ? ` ${shown(values)}` : ""}`)
    const { network } = this.connection
    const others = pendingSessions.get(network) ?? new Set<Session>()
    if (others.values().some(({ isClosed }) => !isClosed)) {
      network.assume(
        `A statement of ${this.name} is atomic unless it waits for a lock; to explore a race within one, such as ` +
          "INSERT … WHERE NOT EXISTS, split it into its read and its write.",
      )
    }
    pendingSessions.set(network, others.add(link.session))
  }

  protected perform(): void {
    // The end of the connection came first, so the statement was never sent.
    if (this.#link.session.isClosed) return void this.connection.network.openCalls.delete(this)
    void this.#link.execute(this.#query.config, (error, result) => {
      this.#onResult(error)
      const results: ReadonlyArray<QueryResult> = [result ?? []].flat()
      this.complete({
        isError: Boolean(error),
        content: [Object(error).code, comparable(results.map(({ rowCount, rows }) => [rowCount, rows]))],
        describe: () => error ? shown(error) : results.map(summaryOf).join("; "),
        deliver: () => this.#query.callback(error, result),
      })
    }, (timeout) => this.#startTimer(timeout))
  }

  protected reject(reason: unknown): void {
    this.#link.onLoss(reason as Error)
  }

  protected loss(): Reply {
    const error = connectionLost(this.connection.remote)
    return { isError: true, content: [], describe: () => shown(error), deliver: () => this.reject(error) }
  }

  /** Virtual time passes during a statement only if it waits for a lock. */
  #startTimer({ delay, error, setting }: Timeout): void {
    const { network, remote } = this.connection
    this.#timer = {
      kind: "timer",
      actor: remote,
      serial: remote.nextSerial(),
      timer: { due: network.now + delay, delay },
      stack: this.request.stack,
      describe: () => `${this.name}: ${setting} of ${delay} ms expires for ${this.caller.name}`,
      run: () => {
        this.#hasTimedOut = true
        void this.#link.session.cancel(error)
      },
    }
    network.schedule(this.#timer)
  }

  #onResult(error: Error | null | undefined): void {
    const { network } = this.connection
    pendingSessions.get(network)!.delete(this.#link.session)
    if (this.#timer !== undefined) network.cancel(this.#timer)
    if (error && isTimeout(error) && !this.#hasTimedOut) {
      network.assume(
        `A timeout of ${this.name} expired on the server's clock; to explore the statement's success too, make it longer.`,
      )
    }
  }
}

/** Carries the statements of one client to its session. */
export class Link {
  readonly connection: Connection
  readonly session: Session
  readonly onLoss: (error: Error) => void
  readonly #users = new Set<Actor>()
  #isClosed = false

  /** @param onLoss - is called instead of a query's callback if a message is lost, which breaks a TCP connection. */
  constructor(connection: Connection, session: Session, onLoss: (error: Error) => void) {
    this.connection = connection
    this.session = session
    this.onLoss = onLoss
  }

  send(query: Query): Call | void {
    const { callback, caller, config } = query
    const { network } = this.connection
    if (!this.#users.has(caller)) caller.onCrash(() => this.close(caller))
    this.#users.add(caller)
    if (!network.isScheduling) {
      // A process woken by the end of its execution must not reach the database.
      if (caller.kind !== "process" && !this.session.isClosed) void this.execute(config, callback)
    } else if (VERSION_QUERY.test(config.text ?? "")) void this.execute(config, callback).then(network.holdStep())
    else return new Statement(this, query)
  }

  execute(config: QueryConfig, callback: Callback, startTimer?: (timeout: Timeout) => void): Promise<void> {
    const { network, remote } = this.connection
    network.didIo(remote, "runs a statement")
    return this.session.query(config, startTimer).then(({ error, result }) => callback(error, result), (error) => {
      network.abort(invalid(`world.postgres cannot connect to the server: ${shown(error.errors?.[0] ?? error)}`))
      network.wake()
    })
  }

  /** Until the server learns of it, the session keeps its transaction and its locks. */
  close(actor: Actor): void {
    if (this.#isClosed || this.#users.size === 0) return
    this.#isClosed = true
    const { connection, session } = this
    const { network, remote } = connection
    if (!network.isScheduling) return void session.close().then(network.holdStep())
    const request: PendingEvent = {
      kind: "request",
      actor,
      serial: actor.nextSerial(),
      describe: () => `${actor.name} → ${remote.name}: the connection closes`,
      message: { remote, ordinal: 0, label: () => "close", lose: undefined },
      run: () => {
        const call: OpenCall = { request, connection, remote, nested: 0 }
        network.openCalls.add(call)
        void session.close().then(() => {
          network.openCalls.delete(call)
          network.wake()
        })
      },
    }
    network.schedule(request)
  }
}
