/**
 * Virtual time for PostgreSQL. Before a query is sent, each expression that reads the clock gets the virtual time as a
 * constant. This needs no privilege, and creates nothing on the server. Definitions are sent unchanged, since they
 * would store the constant.
 *
 * @module
 */
import type { Actor } from "../actor.ts"
import { wallClock } from "../control/clocks.ts"
import type { Network } from "../remote/connection.ts"
import { clockUsesOf, embeddedIn, isSpecialValue, type Reading } from "./clock-uses.ts"
import type { QueryConfig } from "./driver.ts"
import { isTableFromQuery, outlineOf, syntaxAt, type Tokens } from "./sql.ts"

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
const substitute = (original: string, { type, unqualified }: Reading, timestamp: string): string => {
  const isBuiltIn = unqualified === undefined
    ? "true"
    : `'${unqualified}()'::regprocedure = 'pg_catalog.${unqualified}()'::regprocedure`
  return ` cast(case when ${isBuiltIn} then timestamptz '${timestamp}'::${type} else ${original} end as ${type}) `
}

/** Reports that a use of the clock is not virtual. */
export const warnOfRealClock = (network: Network, { name }: Actor, use: string, advice: string): void =>
  network.warn({
    kind: "realClock",
    target: name,
    message: `${use} uses the real clock of ${name}, which does not follow virtual time. ${advice}`,
  })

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
  start(config: QueryConfig, statements: ReadonlyArray<Tokens>, isInTransaction: boolean): QueryConfig {
    const { text = "", values } = config
    for (const value of Array.isArray(values) ? values.filter(isSpecialValue) : []) {
      warnOfRealClock(this.#network, this.#remote, `The parameter '${value}'`, "If it is a time, pass a Date.")
    }
    let arrival: Instant | undefined
    const now = (): Instant => arrival ??= nextInstant(this.#network)
    let [rewritten, copied] = ["", 0]
    this.#evaluation = undefined
    if (!isInTransaction) this.#transaction = undefined
    for (const tokens of statements) {
      const outline = outlineOf(tokens)
      if (BEGINS.test(outline)) this.#transaction ??= now()
      if (ENDS.test(outline)) this.#transaction = / and chain /.test(outline) ? now() : undefined
      for (const reading of this.#readingsOf(tokens, outline)) {
        const { end, instant, start } = reading
        const timestamp = this.#format(instant === "transaction" ? this.#transaction ?? now() : now())
        rewritten += text.slice(copied, start) + substitute(text.slice(start, end), reading, timestamp)
        copied = end
        if (instant === "evaluation") this.#evaluation = now()
      }
    }
    return copied === 0 ? config : { ...config, text: rewritten + text.slice(copied) }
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
  #readingsOf(tokens: Tokens, outline: string): ReadonlyArray<Reading> {
    const isEvaluated = EVALUATED.test(outline) || isTableFromQuery(outline)
    if (!isEvaluated && DEFINITION.test(outline) && !UNLISTED.test(outline)) return []
    const command = syntaxAt(tokens, 0)
    const uses = (command === "do" ? embeddedIn(tokens) : [tokens]).flatMap(clockUsesOf)
    return uses.flatMap(({ name, reading }) => {
      if (isEvaluated && reading !== undefined && this.#isVirtual) return [reading]
      const use = isEvaluated ? name : `${name} in a ${command.toUpperCase()} statement`
      const advice = !this.#isVirtual
        ? "Remove { virtualTime: false }, or pass the time as a parameter."
        : "Timers in the client and now() in a plain query are virtual."
      warnOfRealClock(this.#network, this.#remote, use, advice)
      return []
    })
  }

  /** Only this counts as reading the clock, which lets delays grow until they outlast a lease. */
  #format({ tick, time }: Instant): string {
    const date = new Date(wallClock(this.#remote) - this.#network.now + time)
    return date.toISOString().replace("Z", `${String(tick).padStart(3, "0")}+00`)
  }
}
