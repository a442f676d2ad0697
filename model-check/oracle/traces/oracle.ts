/**
 * Judging traces: whether what a real system has logged is a behaviour of a model.
 *
 * A log leaves much open: which participant it was, what was in the message, what happened between two lines. The oracle looks for one
 * behaviour of the model that explains all events: see `trace-search.ts`. Going through all explanations at the same time, event by event, takes
 * far longer (Cirstea, Kuppe, Loillier and Merz, *Validating Traces of Distributed Programs Against TLA⁺ Specifications*, SEFM 2024).
 *
 * Names that nothing tells apart are symmetric. Several logs are merged by the same search: each has its order, and between
 * them only what is sent comes before it is received.
 *
 * @module
 */
import { InvalidDefinition } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import { show } from "../../../src/model/show.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import { AlikeNames } from "./alike-names.ts"
import { ClockReadings } from "./clock-readings.ts"
import { atAnyTime, clockedModel, Expected } from "./expected-event.ts"
import { logOrder } from "./log-order.ts"
import { LoggedEvents } from "./logged-events.ts"
import { TraceCoverage, type Unseen } from "./trace-coverage.ts"
import type { TraceEvent } from "./trace-event.ts"
import { TraceSearch } from "./trace-search.ts"
import { type OracleOptions, type TraceVerdict, validate } from "./trace-verdict.ts"

/** Whether an event, if it is one, tells what a clock has shown. */
const tellsClock = (event: TraceEvent | undefined): boolean => event?.ticks !== undefined

const readingsOf = ({ clocks }: Model<any>): ClockReadings | undefined => clocks && new ClockReadings(clocks)

/**
 * Judges whether what a real system has logged is a behaviour of a model: event by event while it happens, or whole traces.
 *
 * What it learns of the model on one trace makes it faster on the next.
 *
 * @example Event by event, in a test.
 * ```ts
 * import { Oracle } from "touchstone/testing"
 * import { TwoPhase } from "touchstone/spec/tla"
 *
 * const oracle = new Oracle(TwoPhase({ rms: 2 }))
 * oracle.record({ action: "rmPrepare", parameters: { rm: "rm1" } }).verdict // => "consistent"
 * oracle.record({ action: "tmRcvPrepared" }).verdict // => "consistent"
 *
 * // The other one has not even voted.
 * oracle.record({ action: "tmCommit" }).verdict // => "inconsistent"
 * ```
 *
 * @example The logs of two machines, each in its own order.
 * ```ts
 * import { Oracle } from "touchstone/testing"
 * import { TwoPhase } from "touchstone/spec/tla"
 *
 * const manager = [{ action: "tmRcvPrepared" }, { action: "tmCommit" }]
 * const resource = [{ action: "rmPrepare" }, { action: "rmRcvCommit", state: { rmState: { rm1: "committed" } } }]
 * new Oracle(TwoPhase({ rms: 1 })).judge(manager, resource).verdict // => "consistent"
 * ```
 */
export class Oracle {
  readonly #model: Model<any>
  readonly #options: OracleOptions
  readonly #coverage: TraceCoverage
  #compiled: CompiledModel
  #alike: AlikeNames
  /** The search for an explanation of the trace that is being judged. */
  #search: TraceSearch
  /** What clocks have shown in it, where it tells that. */
  #readings: ReturnType<typeof readingsOf>
  /** Judges the traces that tell what clocks have shown. */
  #clocked: Oracle | undefined
  /** Whether that is the trace that is being judged; not known before its first event. */
  #isClocked: boolean | undefined

  /** @throws a ModelError, also for an option that does not exist; InvalidEvent when an action that is said to be unlogged does not exist. */
  constructor(model: Model<any>, options: OracleOptions = {}) {
    validate(options)
    options.unloggedActions?.forEach((action) => new Expected(model, { action }))
    this.#model = model
    this.#options = options
    this.#coverage = new TraceCoverage(model)
    this.#compiled = new CompiledModel(model)
    this.#alike = new AlikeNames(this.#compiled)
    this.#search = this.#searchOf(new LoggedEvents([[]]))
    this.#readings = readingsOf(model)
  }

  /** Begins another trace. */
  begin(): void {
    this.#isClocked = undefined
    this.#clocked?.begin()
    this.#begin(new LoggedEvents([[]]))
  }

  /**
   * Takes an event, or several, in the order in which they happen.
   *
   * @returns what is known of the trace so far: once it is inconsistent or unknown, it stays so.
   * @throws InvalidEvent when the model has no such action or variable; InvalidOrder when a process has not begun that takes a step, in a trace that tells what
   *   clocks have shown; a ModelError.
   */
  record(...events: ReadonlyArray<TraceEvent>): TraceVerdict {
    if (events.length > 0) this.#isClocked ??= tellsClock(events[0])
    if (this.#isClocked === true && this.#forClocks !== undefined) return this.#forClocks.record(...events)
    return this.#search.record(
      this.#told(events).map((event) => {
        const expected = new Expected(this.#model, event)
        this.#admit(expected)
        this.#readings?.add(0, expected)
        return expected
      }),
    )
  }

  /**
   * Judges a whole trace.
   *
   * @param logs - one, or those of several machines of one run: each has its own order, and what is sent comes before it is received.
   * @throws InvalidEvent; InvalidOrder when the logs contradict each other; a ModelError.
   */
  judge(...logs: ReadonlyArray<ReadonlyArray<TraceEvent>>): TraceVerdict {
    if (logs.length === 0 || !logs.every(Array.isArray)) {
      throw new InvalidDefinition({
        reason: `the logs to judge are ${show(logs)}; give one list of events, or several`,
      })
    }
    this.#isClocked = logs.some((log) => log.some(tellsClock))
    if (this.#isClocked && this.#forClocks !== undefined) return this.#forClocks.judge(...logs)
    const events = new LoggedEvents(
      logs.map((log) => this.#told(log).map((event) => new Expected(this.#model, event))),
      logOrder(logs),
    )
    this.#begin(events)
    for (const { expected, log } of this.#readings === undefined ? [] : events.inOrder()) {
      this.#readings?.add(log, expected)
    }
    return this.#search.judge()
  }

  /** Whether time may pass without being logged. Where nobody reads a clock, it does not matter then what one has shown. */
  get #leavesTimeOpen(): boolean {
    const { unlogged = 0, unloggedActions = [] } = this.#options
    return unlogged > 0 && unloggedActions.includes("tick") &&
      clockedModel(this.#model)?.clocks?.areRead === false
  }

  #told(events: ReadonlyArray<TraceEvent>): ReadonlyArray<TraceEvent> {
    const isOpen = this.#isClocked === true && this.#model.clocks === undefined
    return isOpen ? events.map((event) => atAnyTime(this.#model, event)) : events
  }

  /** The oracle for traces that tell what clocks have shown, if the model has one for them. */
  get #forClocks(): Oracle | undefined {
    const model = clockedModel(this.#model)
    if (model === undefined || this.#leavesTimeOpen) return undefined
    const { unloggedActions, ...options } = this.#options
    // Time does not pass by itself there.
    const known = unloggedActions?.filter((action) => Object.hasOwn(model.actions, action))
    return this.#clocked ??= new Oracle(model, known === undefined ? options : { ...options, unloggedActions: known })
  }

  /** What none of the traces has shown, as they were explained; an inconsistent one shows nothing beyond what has but one explanation. */
  get unseen(): Unseen {
    const { state } = this.#coverage
    this.#coverage.go(this.#search.way)
    const { unseen } = this.#coverage
    // Other events may lead back, and on another way.
    this.#coverage.state = state
    if (this.#clocked === undefined) return unseen
    const { actions, milestones } = this.#clocked.unseen
    return {
      actions: unseen.actions.filter((action) => actions.includes(action)),
      milestones: unseen.milestones.filter((milestone) => milestones.includes(milestone)),
    }
  }

  #begin(events: LoggedEvents): void {
    this.#coverage.go(this.#search.way)
    this.#search.forget()
    if (this.#compiled.layout.memory.exceeded) {
      this.#compiled = new CompiledModel(this.#model)
      this.#alike = new AlikeNames(this.#compiled)
    }
    events.kept.flat().forEach((expected) => this.#admit(expected))
    this.#search = this.#searchOf(events)
    this.#readings = readingsOf(this.#model)
  }

  /** A log has other values than the few that the model tries. */
  #admit({ event, sampled }: Expected): void {
    if (typeof event.action === "string") this.#alike.admit(event.action, sampled)
  }

  #searchOf(events: LoggedEvents): TraceSearch {
    const [alike, compiled, coverage, options] = [this.#alike, this.#compiled, this.#coverage, this.#options]
    return new TraceSearch({ alike, compiled, coverage, options }, events)
  }
}
