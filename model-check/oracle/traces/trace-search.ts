/**
 * The depth-first search for a behaviour of a model that explains a trace.
 *
 * It extends one explanation as far as possible, and then backtracks. A state is tried only once per number of
 * explained events. If the search is slow, it adds symmetry reduction, and first tries to refute a hard event with
 * wildcards for names.
 *
 * @module
 */
import { LimitReached } from "../../engine/memory.ts"
import { TooManyPermutations } from "../../engine/reduce/equivariance.ts"
import { isAsymmetry, type SymmetricModel } from "../../engine/reduce/symmetric-model.ts"
import type { CompiledModel, CompiledState } from "../../engine/step/compiled-model.ts"
import type { AlikeNames } from "./alike-names.ts"
import type { Expected } from "./expected-event.ts"
import { type Explanation, inModel, stepsOf, wayOf } from "./explanation.ts"
import { LogInterleaving } from "./log-interleaving.ts"
import type { LoggedEvents } from "./logged-events.ts"
import { isAsLogged } from "./logged-state.ts"
import { nearestExplanation } from "./nearest-explanation.ts"
import { ParikhBounds } from "./parikh-bounds.ts"
import { STATES } from "./patience.ts"
import { Symmetry, toldIn } from "./symmetry.ts"
import type { TraceCoverage } from "./trace-coverage.ts"
import { type OracleOptions, STEPS, type TraceVerdict } from "./trace-verdict.ts"

/** So many of the nearest explanations are kept. */
const NEAREST = 3
/** What an explanation takes besides its state, with what is remembered of it, in bytes. */
const EXPLANATION = 500
/** While logs are merged, the clock is looked at whenever so many steps have been taken. */
const LOOK_EVERY = 64
/** So many states may lead to nothing while logs are merged, before names are looked for that may stand for one another. */
const MERGED = 5_000
/** What such a state takes, in bytes. */
const NODE = 4_000
/** Whom events may leave open, one after the other. */
const OPENINGS = ["everybody", "others"] as const
/** Symmetric names are of no use where events tell them apart more often than this. */
const MOST_TOLD_APART = 16

const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((sum, number) => sum + number, 0)

/** The state that is shared across traces. */
export interface Judging {
  readonly compiled: CompiledModel
  readonly alike: AlikeNames
  readonly options: OracleOptions
  /** Replays the steps that have turned out to be the only explanation. */
  readonly coverage: TraceCoverage
}

/** Searches for an explanation of one trace. */
export class TraceSearch {
  /** The model, and as it is asked now: that may be the one in which names are alike. */
  readonly #model: CompiledModel
  #compiled: CompiledModel
  readonly #alike: AlikeNames
  readonly #coverage: TraceCoverage
  readonly #unlogged: number
  readonly #unloggedActions: ReadonlyArray<string> | undefined
  readonly #milliseconds: number
  readonly #bytes: number
  #events: LoggedEvents
  /** The only explanation of the events before. */
  #base: Explanation | undefined
  /** The explanation that is being followed; nothing where none is left. */
  #current: Explanation | undefined
  /** Those that have not been followed; the last is the next. */
  #others: Array<Explanation> = []
  /** Per state and number of explained events: how many unlogged steps could still be taken. */
  readonly #tried = new Map<string, number>()
  /** Explanations of as many events as any. */
  #nearest: Array<Explanation> = []
  #verdict: TraceVerdict | undefined

  /** Which names can be exchanged, once that has been looked at. */
  #symmetry: Symmetry | undefined
  /** What the names can still do; only known where every step was logged, and in one log. The more events others explain, the more states are given up. */
  #bounds: ParikhBounds | undefined
  /** Whether an explanation was left out for another one that is as good. */
  #hasLeftOut = false
  /** Whether it is proved that these names are alike. Else they only guide the search. */
  #isProof = true
  /** How often events have told apart what was interchangeable. */
  #toldApart = 0
  /** So many states are tried before it is looked what would help. */
  #patience = STATES
  /** Whether that has been done. */
  #hasLooked = false
  /** Events of a single log that wait until those before them are explained. */
  #later: ReadonlyArray<Expected> = []
  /** What was logged, while it is judged with less: with anybody in place of the names that are interchangeable. */
  #logged: LoggedEvents | undefined
  /** How many events can be explained at most, since no more can with anybody in place of names. */
  #most = Infinity
  /** Whom it is worth a try to leave open: everybody, or else all but those of the event that is hard to explain. */
  #worthOpening: ReadonlyArray<"everybody" | "others"> = OPENINGS

  /** The time that the search took, and the memory that is entered for explanations. */
  #spent = 0
  #held = 0

  constructor({ alike, compiled, coverage, options }: Judging, events: LoggedEvents) {
    const { bytes = 2 ** 30, milliseconds = Infinity, unlogged = 0, unloggedActions } = options
    this.#model = compiled
    this.#compiled = compiled
    this.#alike = alike
    this.#coverage = coverage
    this.#unlogged = unlogged
    this.#unloggedActions = unloggedActions
    this.#milliseconds = milliseconds
    this.#bytes = bytes
    this.#events = events
    // Where a trace begins, there is room for.
    const { memory } = compiled.layout
    memory.lift()
    this.#restart()
    memory.limit = bytes
  }

  /** The steps of the current explanation that the coverage has not seen yet. */
  get way(): ReturnType<typeof wayOf> {
    return wayOf(this.#current, this.#base)
  }

  /** Adds events to a single log, and continues the search. */
  record(expected: ReadonlyArray<Expected>): TraceVerdict {
    if (this.#verdict !== undefined) return this.#verdict
    this.#take(expected)
    return this.#search()
  }

  /** Validates the events given so far. */
  judge(): TraceVerdict {
    return (!this.#events.isSingle && this.#unlogged === 0 ? this.#merge() : undefined) ?? this.#search()
  }

  /** How many events can be explained, as far as is known. */
  get #explained(): number {
    return sum(this.#nearest[0]?.done ?? [])
  }

  readonly #mayBeUnlogged = (action: string): boolean => this.#unloggedActions?.includes(action) !== false

  /** Takes further events of a single log. */
  #take(expected: ReadonlyArray<Expected>): void {
    if (expected.length > 0) {
      this.#worthOpening = OPENINGS
      this.#most = Infinity
    }
    for (const event of expected) this.#events.add(event)
    if (this.#symmetry === undefined) return
    const names = this.#names
    const isToldApart = expected.some((event) => names === undefined || toldIn(names.names, event).length > 0)
    if (!isToldApart && names?.compiled === this.#compiled) return
    // To begin anew so often would take longer than to try what is as good.
    this.#toldApart++
    const [explained, compiled] = [this.#current, this.#compiled]
    this.#tellApart()
    if (explained === undefined || explained === this.#current || compiled !== this.#compiled) return
    // What explains the events before is still likely to go on.
    if (this.#current !== undefined) this.#others.push(this.#current)
    this.#current = explained
  }

  /** Begins anew after the events that have but one explanation. */
  #restart(): void {
    this.forget()
    this.#nearest = []
    this.#others = this.#starts().toReversed()
    this.#current = this.#others.pop()
  }

  #starts(): Array<Explanation> {
    return this.#base !== undefined ? [this.#base] : this.#compiled.model.initial.map((_, index) => ({
      state: this.#compiled.initial(index),
      done: this.#events.first,
      left: this.#unlogged,
      by: index,
      before: undefined,
    }))
  }

  /** Forgets which states were tried, and gives back their memory. */
  forget(): void {
    this.#tried.clear()
    this.#compiled.layout.memory.give(this.#held)
    this.#held = 0
  }

  /** Looks for an order of several logs. Where that takes long, it may help that names are interchangeable: then nothing is known yet. */
  #merge(): TraceVerdict | undefined {
    const { memory } = this.#compiled.layout
    const began = performance.now()
    let looked = 0
    try {
      const merged = new LogInterleaving(this.#compiled, this.#events, this.#starts(), (explanation) => {
        memory.take(NODE)
        this.#held += NODE
        this.#remember(explanation)
      })
      while (merged.left < MERGED) {
        if (++looked % LOOK_EVERY === 0 && performance.now() - began > this.#milliseconds) return this.#unknown("time")
        const found = merged.next()
        if (found === undefined) continue
        this.#others = []
        this.#current = found === "none" ? undefined : found
        return found === "none" ? this.#verdict = this.#inconsistent() : { verdict: "consistent", unlogged: 0 }
      }
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error
      return this.#unknown("memory")
    }
    this.#spent = performance.now() - began
    this.#restart()
    return undefined
  }

  /** Searches, and begins anew where names turn out to differ. */
  #search(): TraceVerdict {
    const began = performance.now() - this.#spent
    try {
      for (let isAnew = false;; isAnew = true) {
        try {
          if (isAnew) this.#tellApart(true)
          return this.#explain(began)
        } catch (error) {
          if (error instanceof TooManyPermutations && this.#isProof) {
            this.#isProof = false
            this.#alike.doubt(error)
          } else if (!isAsymmetry(error) || !this.#alike.refuse(error)) throw error
        }
      }
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error
      return this.#unknown("memory")
    } finally {
      this.#spent = performance.now() - began
    }
  }

  /** Follows explanations until one of them explains all events, or none is left. */
  #explain(began: number): TraceVerdict {
    for (;;) {
      const current = this.#current
      if (current === undefined && this.#symmetry !== undefined && !this.#isProof) this.#doWithoutNames()
      else if (current === undefined) {
        if (this.#logged === undefined) return this.#verdict = this.#inconsistent()
        this.#most = this.#explained
        this.#nameAgain(this.#logged)
      } else if (this.#logged !== undefined && this.#events.isWhole(current.done)) {
        this.#worthOpening = this.#worthOpening.slice(1)
        this.#nameAgain(this.#logged, true)
      } else if (this.#explained >= this.#most) {
        return this.#verdict = this.#inconsistent()
      } else if (this.#events.isWhole(current.done)) {
        const later = this.#later
        this.#later = []
        if (later.length === 0) return { verdict: "consistent", unlogged: this.#unlogged }
        this.#take(later)
        // Another event may be hard to explain now.
        this.#patience = this.#tried.size + STATES
      } else if (performance.now() - began > this.#milliseconds) {
        return this.#unknown("time")
      } else this.#follow(current)
    }
  }

  /** No explanation was found, but that rests on a guess: what it has left out is looked at, too. */
  #doWithoutNames(): void {
    this.#toldApart = Infinity
    this.#events = this.#logged ?? this.#events
    this.#logged = undefined
    this.#tellApart(true)
  }

  #unknown(reached: "time" | "memory"): TraceVerdict {
    // It explains some of the events only, and perhaps under other names.
    this.#current = undefined
    const { refusal } = this.#alike
    return this.#verdict = {
      verdict: "unknown",
      unlogged: this.#unlogged,
      reached,
      ...(refusal !== undefined && { notAlike: refusal }),
    }
  }

  #follow(explanation: Explanation): void {
    this.#remember(explanation)
    // The more events have been explained by others, the less can be expected of a state; so each is looked at when it is its turn.
    const isLate = this.#bounds !== undefined
    for (const next of this.#next(explanation).toReversed()) if (isLate || this.#isNew(next)) this.#others.push(next)
    const next = isLate ? this.#nextNew() : this.#others.pop()
    this.#current = next
    // Several logs are there as a whole, so nothing is gained by forgetting some of their events.
    const isOnly = this.#others.length === 0 && !this.#hasLeftOut && this.#events.isSingle &&
      this.#logged === undefined
    if (isOnly && next !== undefined && sum(next.done) > this.#explained) this.#settle(next)
    else if (this.#tried.size > this.#patience) this.#look()
  }

  #nextNew(): Explanation | undefined {
    for (let next = this.#others.pop(); next !== undefined; next = this.#others.pop()) {
      if (this.#isNew(next)) return next
    }
    return undefined
  }

  /** Keeps an explanation if no other explains more events. */
  #remember(explanation: Explanation): void {
    const more = sum(explanation.done) - sum(this.#nearest[0]?.done ?? [-1])
    if (more > 0) this.#nearest = []
    if (more >= 0 && this.#nearest.length < NEAREST) this.#nearest.push(explanation)
  }

  /** How an explanation may go on, the likeliest way first. */
  #next(explanation: Explanation): ReadonlyArray<Explanation> {
    const { done, left, state } = explanation
    const explained = this.#events.next(done).flatMap(({ expected, log }): ReadonlyArray<Explanation> => {
      const further = { done: done.with(log, (done[log] as number) + 1), left: this.#unlogged, before: explanation }
      return stepsOf(this.#compiled, state, expected).map((step) => ({ ...further, ...step }))
    })
    const unlogged = left === 0
      ? []
      : this.#compiled.enabled(state, this.#mayBeUnlogged).filter((step) => left > 1 || this.#mayGoOn(done, step.state))
    return [
      ...explained,
      ...unlogged.map((step) => ({ state: step.state, done, left: left - 1, by: step, before: explanation })),
    ]
  }

  /** Whether some next event can explain what comes after a state, as far as the state tells: no more may happen before it. */
  #mayGoOn(done: ReadonlyArray<number>, state: CompiledState): boolean {
    return this.#events.next(done).some(({ expected }) =>
      expected.isStep || isAsLogged(this.#compiled, expected, state)
    )
  }

  /** Whether nothing as good has been tried. */
  #isNew({ done, left, state }: Explanation): boolean {
    // Events are dropped while this is remembered, so those that are explained are counted from the first that there ever was.
    const key = this.#symmetry?.key(state, this.#events.since(done)) ??
      `${this.#compiled.fingerprint(state)}|${done.join()}`
    const isNew = (this.#tried.get(key) ?? -1) < left
    if (isNew) this.#enter(key, left, state)
    const last = this.#nearest[0]?.done ?? this.#events.first
    if (isNew && this.#bounds?.allow(state, this.#events.steps(done, last)) !== false) return true
    if (this.#symmetry !== undefined) this.#hasLeftOut = true
    return false
  }

  #enter(key: string, left: number, state: CompiledState): void {
    const { memory } = this.#compiled.layout
    const { held } = memory
    memory.entry(this.#tried, EXPLANATION + state.byteLength)
    this.#held += memory.held - held
    this.#tried.set(key, left)
  }

  /** There is but one explanation: what was before it is needed no more. */
  #settle(explanation: Explanation): void {
    this.#coverage.go(wayOf(explanation, this.#base))
    this.#base = explanation
    // To drop each event by itself would take, each time, as long as the log is.
    const { done } = explanation
    if (2 * sum(this.#events.since(done)) >= sum(this.#events.kept.map(({ length }) => length))) this.#events.drop(done)
    this.forget()
    this.#assume()
    this.#current = this.#base
    this.#patience = STATES
    this.#hasLooked = false
    let last: Explanation | undefined = explanation
    for (let steps = 0; steps < STEPS; steps++) last = last?.before
    if (last !== undefined) last.before = undefined
  }

  /** Looks for interchangeable names in a few of the states that were met, and puts off what comes after the event that is hard to explain. */
  #look(): void {
    const isFirst = !this.#hasLooked
    this.#hasLooked = true
    this.#patience *= 4
    if (this.#logged !== undefined) return this.#nameAgain(this.#logged)
    if (isFirst) {
      const steps = wayOf(this.#nearest[0]).filter((by) => typeof by !== "number")
      this.#alike.look(
        [steps[steps.length >> 1], steps.at(-1)].flatMap((step) => step === undefined ? [] : [step.state]),
      )
    }
    const hard = sum(this.#events.since(this.#nearest[0]?.done ?? this.#events.first)) + 1
    const isEarly = this.#events.isSingle && hard < (this.#events.kept[0] as ReadonlyArray<Expected>).length
    if (isEarly) this.#later = [...this.#events.putOff(hard), ...this.#later]
    if (this.#names !== undefined && !this.#leaveOpen() && (isFirst || isEarly)) this.#tellApart()
  }

  /** Judges with anybody in place of names that are interchangeable, as long as that takes no longer than it has taken with them. */
  #leaveOpen(): boolean {
    const [whom] = this.#worthOpening
    if (whom === undefined || !this.#events.isSingle || this.#most < Infinity) return false
    const names = this.#names?.names
    const last = this.#events.kept[0]?.at(-1)
    if (names === undefined || last === undefined) return false
    const told = new Set(whom === "everybody" ? [] : toldIn(names, last))
    if (whom === "others" && told.size === 0) return false
    const open = this.#events.ofAnybody(this.#compiled.model, names, told)
    if (open === undefined) return false
    this.#logged = this.#events
    this.#events = open
    this.#tellApart(true)
    return true
  }

  /**
   * Goes on with what was logged.
   *
   * @param isExplained - whether that was too little to be wrong. Then somewhat less may be left open first.
   */
  #nameAgain(logged: LoggedEvents, isExplained = false): void {
    this.#logged = undefined
    this.#events = logged
    if (!isExplained || !this.#leaveOpen()) this.#tellApart(true)
  }

  /** The model in which some names are alike; nothing if there are none, or events tell them apart again and again. */
  get #names(): SymmetricModel | undefined {
    // Each event that tells what a clock showed says whose it was.
    return this.#toldApart > MOST_TOLD_APART || this.#model.model.clocks !== undefined
      ? undefined
      : this.#alike.model(this.#isProof)
  }

  /** Tells those names apart that an event does, or that have turned out to differ. All that was left out may matter then. */
  #tellApart(isAnew = false): void {
    // What was explained matters no more.
    this.#events.drop(this.#base?.done ?? this.#events.first)
    const names = this.#names
    if (names === undefined && this.#symmetry === undefined && !isAnew) return
    this.#assume(names)
    this.#restart()
  }

  /** From now on these names are taken for one another; none unless given. */
  #assume(names?: SymmetricModel): void {
    const compiled = names?.compiled ?? this.#model
    if (compiled !== this.#compiled) this.#base &&= inModel(compiled, this.#compiled, this.#base)
    this.#compiled = compiled
    const unlogged = this.#unlogged === 0 ? [] : Object.keys(compiled.model.actions).filter(this.#mayBeUnlogged)
    this.#symmetry = names && new Symmetry(names, this.#events.kept, unlogged)
    this.#bounds = names && this.#unlogged === 0 && this.#events.isSingle ? new ParikhBounds(names) : undefined
    this.#hasLeftOut = false
  }

  #inconsistent(): TraceVerdict {
    const { memory } = this.#compiled.layout
    // Whatever was needed to find out, there is room to say it.
    memory.lift()
    const nearest = this.#nearest.map((explanation) =>
      nearestExplanation(this.#model, this.#events, explanation, this.#compiled)
    )
    memory.limit = this.#bytes
    return {
      verdict: "inconsistent",
      unlogged: this.#unlogged,
      explained: this.#explained,
      nearest,
      interchangeable: this.#symmetry === undefined ? [] : this.#names?.names.lists ?? [],
    }
  }
}
