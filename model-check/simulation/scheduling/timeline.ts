/**
 * Where virtual time starts, and how much of PostgreSQL follows it.
 *
 * Only an execution shows which clocks a scenario uses. So a search starts with the least intrusive mode, and starts
 * again whenever an execution calls for more. Modes only advance, so that ends.
 *
 * @module
 */
import { outside } from "../base/actor.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"

/** Fixed, so that executions repeat; in the future, so that a real server does not treat a deadline as expired. */
export const EPOCH = Date.UTC(2035, 0, 1)

/**
 * - `epoch`: {@link EPOCH}, without PostgreSQL;
 * - `present`: the real time at the start of the search, so that existing rows have their true age;
 * - `moving`: the real time at the end of each setup, if that writes real times;
 * - `leading`: a little after that, if the processes write real times too, which must not lie in their future.
 */
export const ORIGINS = ["epoch", "present", "moving", "leading"] as const

/**
 * - `queries`: queries are virtual, and stored definitions are left alone;
 * - `none`: all SQL is real, which is exact as long as no virtual time passes and the code does not read the date;
 * - `stored`: the definitions that matter are virtual too.
 */
export const VIRTUAL_SQL = ["queries", "none", "stored"] as const

/** How the clocks of a search are set. */
export interface ClockMode {
  readonly origin: typeof ORIGINS[number]
  readonly virtualSql: typeof VIRTUAL_SQL[number]
}

/** The clocks of a replay token. Without a `start`, they start at the present. */
export interface RecordedClocks extends ClockMode {
  readonly start?: number | undefined
}

/** The clocks of a scenario without PostgreSQL, and of every token of 0.10.0 or earlier. */
export const AT_EPOCH: RecordedClocks = { origin: "epoch", virtualSql: "queries", start: EPOCH }

/**
 * A definition in PostgreSQL that a simulation has edited, so that it read the virtual clock.
 *
 * @category Running simulations
 */
export interface EditedDefinition {
  /** The default of a column, a function or procedure, or a view. */
  readonly kind: "default" | "function" | "view"
  /** The schema that contains it. */
  readonly schema: string
  /** The name of the table, function or view. */
  readonly name: string
  /** The column of a default. */
  readonly column?: string
}

/** What one execution has done with the clocks. */
interface Usage {
  readsDate?: boolean
  /** Whether a query has been given the virtual time. */
  readsSqlClock?: boolean
  /** Whether a search has fired timers after the last step, to find their work. A replay keeps its clocks. */
  looksAhead?: boolean
  /** Whether the final check has done real I/O, which may read any column. */
  checksOutside?: boolean
  /** A stored reading that could not be made virtual, and whether it ran after virtual time had passed. */
  realReading?: { readonly name: string; readonly isLate: boolean }
}

/** Longer than most executions take, in milliseconds. */
const LEAD = 1_000

const realNow = (): number => outside(() => Date.now())

/** A whole second, so that code which rounds to seconds behaves alike in every search. */
const present = (): number => Math.ceil(realNow() / 1_000) * 1_000

const later = <A>(order: ReadonlyArray<A>, one: A, other = one): A =>
  order.indexOf(other) > order.indexOf(one) ? other : one

/** The clocks of a simulation, or of all searches of a kit. */
export class Timeline {
  /** A new object after each restart. */
  mode: ClockMode
  /** Of the current execution, or of the last. */
  usage: Usage = {}
  /** The first late `realReading` of the current search. */
  lateReading: string | undefined
  /** How far a server's clock may be ahead of `Date.now()`, which rounds down. */
  serverLead = 1
  /** Whether the first schedule has had other values when it was repeated. See `search/first-schedule.ts`. */
  isVolatile = false
  /** Whether `random()` in SQL is seeded. A queue draws the time of a retry with it, which executions must agree on. */
  repeatsJitter = false
  /** Whether a setup has called `world.runFor`, so that the next knows that from its start. */
  isTimed = false
  /** Whether a handler's file reads and lookups are scheduled, unlike in 0.11.0, and whether it has had any. */
  schedulesHandlerIo = true
  hasHandlerIo = false
  /** Whether a token has given the start. */
  readonly isRecorded: boolean
  /** By a key that is unique to each. */
  readonly edited = new Map<string, EditedDefinition>()
  /** They run before each execution. */
  readonly resets: Array<() => Promise<void>> = []
  /** They run in `close`, and must not reject. */
  readonly cleanups: Array<() => Promise<void>> = []
  /** What the cleanups have to say about the user's data. */
  readonly warnings: Array<SimulationWarning> = []
  /** Absent while the clock follows the real one. */
  #start: number | undefined
  #lead = LEAD
  #next: ClockMode | undefined
  #wasRead = false
  readonly #preparations: Array<() => Promise<void>> = []

  constructor(recorded?: RecordedClocks) {
    this.mode = recorded ?? AT_EPOCH
    this.isRecorded = recorded?.start !== undefined
    this.#start = recorded === undefined ? EPOCH : recorded.start ?? present()
  }

  /** The date at the virtual time 0. */
  get start(): number {
    return this.#start ?? realNow() + this.serverLead + (this.mode.origin === "leading" ? this.#lead : 0)
  }

  /** Whether all executions see the same times. Otherwise any payload may differ between them. */
  get isRepeatable(): boolean {
    return !this.isMoving && this.mode.virtualSql !== "none"
  }

  /** Whether executions with the same choices must have the same payloads. */
  get comparesValues(): boolean {
    return this.isRepeatable && !this.isVolatile
  }

  /** Whether the current execution ran with the wrong clocks, and must end its search with an error. */
  get needsRestart(): boolean {
    return this.#next !== undefined
  }

  /** Whether each execution has its own start. */
  get isMoving(): boolean {
    return this.mode.origin === "moving" || this.mode.origin === "leading"
  }

  /** `start`, for the code under test. */
  readStart(): number {
    this.#wasRead = this.usage.readsDate = true
    return this.start
  }

  setupStarted(): void {
    this.usage = {}
    if (this.isMoving) this.#start = undefined
  }

  setupEnded(): void {
    this.#start = this.start
  }

  /** Is called when a scenario declares PostgreSQL. It needs no restart if nothing has seen the date yet. */
  startAt(origin: "present" | "moving"): void {
    if (this.mode.origin !== "epoch" || this.isRecorded || this.#wasRead) return this.require({ origin })
    this.#enter({ ...this.mode, origin })
  }

  /** Restarts the search after this execution, unless it already has at least this mode. */
  require(wanted: Partial<ClockMode>): void {
    if (this.isRecorded && this.mode.origin === "epoch") return
    const known = this.#next ?? this.mode
    const origin = later(ORIGINS, known.origin, wanted.origin)
    const virtualSql = later(VIRTUAL_SQL, known.virtualSql, wanted.virtualSql)
    if (origin !== known.origin || virtualSql !== known.virtualSql) this.#next = { origin, virtualSql }
  }

  /** Restarts the search after this execution. */
  restart(): void {
    this.#next ??= { ...this.mode }
  }

  /** Restarts the search as if nothing had run yet, after a preparation that no execution can wait for. */
  restartAfter(preparation: () => Promise<void>): void {
    this.#preparations.push(preparation)
    this.restart()
  }

  /** Restarts a replay with another setting that its token does not record, if one is left. */
  reinterpret(mayBeVolatile: boolean): void {
    if (mayBeVolatile && this.comparesValues) this.isVolatile = true
    else if (this.hasHandlerIo && this.schedulesHandlerIo) this.isVolatile = this.schedulesHandlerIo = false
    else return
    this.restart()
  }

  /** Enters the mode for which an execution has restarted the search. */
  async prepareRestart(): Promise<void> {
    for (const prepare of this.#preparations.splice(0)) await prepare()
    this.#enter(this.#next!)
  }

  /** Runs a search in which the real clock is slightly ahead of virtual time, instead of behind it. */
  withoutLead<A>(search: () => Promise<A>): Promise<A> {
    this.#lead = 0
    return search().finally(() => this.#lead = LEAD)
  }

  /** Undoes the changes of the servers. */
  async close(): Promise<void> {
    for (const cleanup of this.cleanups.splice(0)) await cleanup()
  }

  #enter(mode: ClockMode): void {
    this.mode = mode
    this.#next = undefined
    if (this.isMoving) this.#start = undefined
    else if (!this.isRecorded && mode.origin !== "epoch") this.#start = present()
  }
}
