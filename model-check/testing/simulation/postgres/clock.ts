/**
 * Virtual time for PostgreSQL. Before a query is sent, each expression that reads the clock gets the virtual time as a
 * constant. This needs no privilege, and creates nothing on the server. Definitions would store the constant, so they
 * read the time from settings of the session.
 *
 * @module
 */
import type { Actor } from "../actor.ts"
import { EPOCH, wallClock } from "../control/clocks.ts"
import type { Network } from "../remote/connection.ts"
import { clockUsesOf, embeddedIn, isBuiltIn, isSpecialValue, type Reading } from "./clock-uses.ts"
import type { QueryConfig } from "./driver.ts"
import { isTableFromQuery, outlineOf, syntaxAt, type Tokens } from "./sql.ts"
import { type Edit, edited, editsOfDefinition } from "./stored-sql.ts"

/** Statements whose expressions are evaluated, and not stored. */
const EVALUATED = /^(?:\(|select|insert|update|delete|merge|with|values|call|execute|explain|declare) /
/** The catalog shows these definitions afterwards. */
const DEFINITION = /^(?:create|alter|comment|drop|grant|revoke) /
/** But not temporary ones, and these others fill existing rows immediately. */
const UNLISTED = /^create (?:\w+ ){0,2}(?:temp|temporary|materialized) |^alter table (?:\S+ )*?(?:add|using) /
const BEGINS = /^(?:begin|start) /
const ENDS = /^(?:commit|end|abort|prepare transaction|rollback(?! (?:\w+ )?to )) /

/** The last tick that still rounds down to its millisecond. */
const MAX_TICK = 499

/** A virtual time in milliseconds, and the microseconds that tell statements at that time apart. */
interface Instant {
  readonly time: number
  readonly tick: number
}

const latest = new WeakMap<Network, Instant>()

/**
 * As on a real server, later statements get later timestamps, so that a queue that is ordered by them stays FIFO. Ticks
 * continue when time advances, so that a lease has expired after a sleep of exactly its length.
 */
const nextInstant = (network: Network): Instant => {
  const { tick, time } = latest.get(network) ?? { tick: 0, time: 0 }
  const startsOver = time < network.now && tick > MAX_TICK / 2
  const instant = { time: network.now, tick: startsOver ? 1 : Math.min(tick + 1, MAX_TICK) }
  latest.set(network, instant)
  return instant
}

/**
 * A `CASE` takes its column name from its `ELSE`, and a `CAST` is allowed wherever a function call is, so the result
 * has the name and type that it would have had.
 */
const substitute = (original: string, reading: Reading, timestamp: string): string =>
  ` cast(case when ${isBuiltIn(reading)} then timestamptz '${timestamp}'::${reading.type} else ${original} end ` +
  `as ${reading.type}) `

/** Reports that a use of the clock is not virtual. */
export const warnOfRealClock = (network: Network, { name }: Actor, use: string, advice: string): void =>
  network.warn({
    kind: "realClock",
    target: name,
    message: `${use} uses the real clock of ${name}, which does not follow virtual time. ${advice}`,
  })

const literalOf = ({ tick, time }: Instant): string =>
  new Date(EPOCH + time).toISOString().replace("Z", `${String(tick).padStart(3, "0")}+00`)

/** A query on virtual time. */
export interface TimedQuery {
  readonly config: QueryConfig
  /** Whether it defines something that reads the settings. */
  readonly redirects: boolean
  /** The statements that give stored SQL its time. Unlike `select`, `set` takes no snapshot. */
  readonly settings: (readsClock: boolean) => string
}

/** The clock of one session. */
export class SessionClock {
  readonly #network: Network
  readonly #remote: Actor
  readonly #isVirtual: boolean
  #transaction: Instant | undefined
  /** The value that the running query has for `clock_timestamp()`, if it calls that. */
  #evaluation: Instant | undefined

  constructor(network: Network, remote: Actor, isVirtual: boolean) {
    this.#network = network
    this.#remote = remote
    this.#isVirtual = isVirtual
  }

  /** The query to send for one that arrives now. Warns of each use of the clock that stays real. */
  start(config: QueryConfig, statements: ReadonlyArray<Tokens>, isInTransaction: boolean): TimedQuery {
    const { text = "", values } = config
    for (const value of Array.isArray(values) ? values.filter(isSpecialValue) : []) {
      warnOfRealClock(this.#network, this.#remote, `The parameter '${value}'`, "If it is a time, pass a Date.")
    }
    let arrival: Instant | undefined
    const now = (): Instant => arrival ??= nextInstant(this.#network)
    const edits: Array<Edit> = []
    let redirects = false
    this.#evaluation = undefined
    if (!isInTransaction) this.#transaction = undefined
    const transaction = this.#transaction
    for (const tokens of statements) {
      const outline = outlineOf(tokens)
      if (BEGINS.test(outline)) this.#transaction ??= now()
      if (ENDS.test(outline)) this.#transaction = / and chain /.test(outline) ? now() : undefined
      const redirections = this.#isVirtual ? editsOfDefinition(text, tokens) : []
      edits.push(...redirections)
      redirects ||= redirections.length > 0
      for (const reading of this.#readingsOf(tokens, outline, redirections)) {
        const { end, instant, start } = reading
        const timestamp = this.#format(instant === "transaction" ? this.#transaction ?? now() : now())
        edits.push({ start, end, text: substitute(text.slice(start, end), reading, timestamp) })
        if (instant === "evaluation") this.#evaluation = now()
      }
    }
    const settings = (readsClock: boolean): string =>
      `set touchstone.transaction_time = '${literalOf(transaction ?? now())}'; ` +
      `set touchstone.statement_time = '${readsClock ? this.#format(now()) : literalOf(now())}'`
    return { config: edits.length === 0 ? config : { ...config, text: edited(text, edits) }, redirects, settings }
  }

  /** A constant cannot follow the clock while its query waits for a lock. */
  finish(): void {
    if (this.#evaluation === undefined || this.#evaluation.time === this.#network.now) return
    const { name } = this.#remote
    this.#network.warn({
      kind: "realClock",
      target: name,
      message: `clock_timestamp() of ${name} stood still while its statement waited for a lock. Take the lock in an ` +
        "earlier statement.",
    })
  }

  /** The expressions that get a virtual value. */
  #readingsOf(tokens: Tokens, outline: string, redirections: ReadonlyArray<Edit>): ReadonlyArray<Reading> {
    const isEvaluated = EVALUATED.test(outline) || isTableFromQuery(outline)
    if (!isEvaluated && DEFINITION.test(outline) && !UNLISTED.test(outline)) return []
    const command = syntaxAt(tokens, 0)
    const uses = (command === "do" ? embeddedIn(tokens) : [tokens]).flatMap(clockUsesOf)
    return uses.flatMap(({ name, reading }) => {
      if (isEvaluated && reading !== undefined && this.#isVirtual) return [reading]
      if (redirections.some(({ start }) => start === reading?.start)) return []
      const use = isEvaluated ? name : `${name} in a ${command.toUpperCase()} statement`
      const { isReal, mixedBy } = this.#network.clocks
      const advice = isReal
        ? `All SQL uses it, because ${mixedBy} cannot be virtual.`
        : !this.#isVirtual
        ? "Remove { virtualTime: false }, or pass the time as a parameter."
        : "Timers in the client and now() in a plain query are virtual."
      warnOfRealClock(this.#network, this.#remote, use, advice)
      return []
    })
  }

  /** Only this counts as reading the clock, which lets delays grow until they outlast a lease. */
  #format(instant: Instant): string {
    wallClock(this.#remote)
    return literalOf(instant)
  }
}
