/**
 * The behaviours of a model as a fast-check arbitrary. The fuzzer generates them from one seed each, and they shrink by
 * removing steps, so a counterexample is always a behaviour of the model.
 *
 * @module
 */
import * as fc from "fast-check"
import { type AnyModel, isModel, type PlainStateOf } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { invalid, oneOf, withKnownKeys } from "../../../src/model/validation/definition.ts"
import { validateFlags } from "../../../src/model/validation/flags.ts"
import { requireStatedRules } from "../../engine/unstated-rules.ts"
import { Fuzzer } from "../../engine/walk/fuzzer.ts"
import { type LassoFinder, lassoFinders } from "../../engine/walk/lasso-finder.ts"
import { RenewingWalker } from "../../engine/walk/renewing-walker.ts"
import { SystemFuzzer } from "../../engine/walk/system-fuzzer.ts"
import { validateWalks } from "../../engine/walk/walk-search.ts"
import type { Violation, Walk, WalkPath } from "../../engine/walk/walk.ts"
import type { Walker } from "../../engine/walk/walker.ts"
import type { CoverageGaps } from "../../oracle/traces/trace-coverage.ts"
import { showAction, showArguments } from "../../report/text/value.ts"
import { assertReachable, type MustReach } from "../must-reach.ts"
import { type CoverageScope, WalkCoverage } from "../walk-coverage.ts"
import { type Chunk, chunks } from "./shrinking.ts"

/**
 * A trace of a model, with the verdicts of the model's properties on it. It prints as a list of its steps.
 *
 * @typeParam S - the type of the states.
 * @category Fuzzing
 */
export interface FuzzedBehaviour<S = PlainState> extends Trace<S> {
  /** The violation with which it ends, if any. For a liveness property it is a fair lasso, and has a `loop`. */
  readonly violation: Violation | undefined
  /** The `reachable` properties that it reaches. */
  readonly reached: ReadonlySet<string>
  /** The numbers that reproduce it, as the `replay` option of `fuzz` or as `--replay`. */
  readonly replay: ReadonlyArray<number>
}

/**
 * The options of {@link behaviours} and {@link commands}.
 *
 * @category Fuzzing
 */
export interface BehaviourOptions {
  /** The maximum number of steps. Default: 100 for `behaviours`, 20 for `commands`. */
  readonly depth?: number
  /**
   * Whether a behaviour may continue an earlier one from a state that was new. This finds deeper bugs, but a value then
   * depends on those generated before it: fast-check's `seed` repeats a run on a new arbitrary, and its `path` does not.
   * Default: false.
   */
  readonly guided?: boolean
  /**
   * `swarm`, the default, varies the rates of faults and timeouts. `rounds` lets bare majorities of a system take turns,
   * and cannot be `guided`. Each finds bugs that the other misses, so test a protocol with quorums under both.
   */
  readonly scheduler?: "swarm" | "rounds"
  /**
   * The goals that the behaviours must be able to reach; none by default. An arbitrary cannot know when its test ends.
   * So it makes up to 100 trial runs from fixed seeds when it is created, and throws `NotAsExpected` if they miss a goal.
   * They do not change the runs of your seed, whose own gaps are in `unseen`.
   */
  readonly mustReach?: MustReach
}

/**
 * An arbitrary that knows which parts of its model it has not exercised.
 *
 * @category Fuzzing
 */
export interface CoveringArbitrary<A> extends fc.Arbitrary<A> {
  /** The actions and milestones that none of the values generated so far has exercised. Read it after the test. */
  readonly unseen: CoverageGaps
}

/**
 * An arbitrary of behaviours that counts what they reach.
 *
 * @category Fuzzing
 */
export interface FuzzedBehaviours<S = PlainState> extends CoveringArbitrary<FuzzedBehaviour<S>> {
  /** Per `reachable` property: how many of the behaviours generated so far reached it. */
  readonly reachedBy: { readonly [property: string]: number }
}

/** The context of a value: its walk, and the chunk of steps whose removal is tried next. */
interface Origin extends Chunk {
  /** Instance numbers are valid only for the walker that assigned them. */
  readonly walker: Walker
  readonly path: WalkPath
}

const textOf = ({ loop, replay, steps, violation }: FuzzedBehaviour): string => {
  const last = steps.length - 1
  const args = showArguments(violation?.parameters ?? {})
  return [
    "",
    ...steps.map(({ action, parameters }, at) =>
      `${at} ${action === null ? "initial state" : showAction(action, parameters)}`
    ),
    ...loop === undefined
      ? []
      : [loop === last ? "then it stutters forever" : `then it repeats from step ${loop + 1} forever`],
    ...violation === undefined ? [] : [
      `violates ${violation.property}${args && ` for ${args}`}`,
      `reproduce with: { replay: [${replay.join(", ")}] }`,
    ],
  ].join("\n  ") + "\n"
}

/** How an arbitrary departs from the walks of {@link behaviours}. */
interface Variation {
  /** Whether steps that change nothing are taken. */
  readonly stutters?: boolean
  /** Replaces the fuzzer. */
  readonly walkOf?: (walker: Walker, seed: number, depth: number) => Walk
  readonly scope?: CoverageScope
}

/** The arbitrary behind {@link behaviours}. */
export class BehaviourArbitrary extends fc.Arbitrary<FuzzedBehaviour> implements FuzzedBehaviours {
  readonly reachedBy: { [property: string]: number }
  readonly #model: AnyModel
  readonly #walkers: RenewingWalker
  readonly #walk: (seed: number) => Walk
  readonly #lassosOf: ((walker: Walker) => LassoFinder) | undefined
  readonly #coverage: WalkCoverage

  constructor(model: AnyModel, options: BehaviourOptions, variation: Variation = {}) {
    super()
    const { depth = 100, guided = false, mustReach, scheduler = "swarm" } = options
    const { scope, stutters = false, walkOf } = variation
    validateWalks({ depth })
    this.#model = model
    this.#walkers = new RenewingWalker(model, { stutters })
    const fuzzer = new Fuzzer(model, this.#walkers)
    const rounds = scheduler === "rounds" ? new SystemFuzzer(model, this.#walkers, { scheduler }) : undefined
    this.#walk = (seed) =>
      walkOf?.(this.#walkers.next(), seed, depth) ?? rounds?.replayed(seed, depth) ??
        (guided ? fuzzer.guided(seed, depth) : fuzzer.independent(seed, depth))
    this.#lassosOf = lassoFinders(model)
    this.reachedBy = Object.fromEntries(
      Object.entries(model.properties).flatMap(([name, { sought }]) => sought === "example" ? [[name, 0]] : []),
    )
    this.#coverage = new WalkCoverage(model, () => this.#walkers.milestones, scope)
    assertReachable(model, { depth, mustReach }, this.unseen, () => {
      // Guided walks depend on earlier ones, so the trials have an arbitrary of their own.
      const trials = new BehaviourArbitrary(model, { depth, guided, scheduler }, variation)
      return (seed) => {
        trials.#coveredWalk(seed)
        return trials.unseen
      }
    })
  }

  get unseen(): CoverageGaps {
    return this.#coverage.unseen
  }

  /** Like `map`, but the result has `unseen` too. */
  mapCovering<A>(mapper: (behaviour: FuzzedBehaviour) => A): CoveringArbitrary<A> {
    return Object.defineProperty(this.map(mapper), "unseen", { get: () => this.unseen }) as CoveringArbitrary<A>
  }

  #coveredWalk(seed: number): Walk {
    const walk = this.#walk(seed)
    const { lastPath: { start, taken }, transitions: { instances } } = this.#walkers.current
    const calls = taken.map((instance) => instances[instance].call.callee)
    this.#coverage.add(this.#model.initial[start], calls.map(({ name, parameters }) => ({ action: name, parameters })))
    return walk
  }

  /** The bias is ignored: it favours small numbers, and a small seed is no simpler than another. */
  generate(random: fc.Random): fc.Value<FuzzedBehaviour> {
    const walk = this.#coveredWalk(random.nextInt(0, 2 ** 32 - 1))
    const walker = this.#walkers.current
    const value = this.#valueOf(walker, walk, { at: 0, size: Math.ceil(walk.length / 2) })
    for (const property of value.value.reached) this.reachedBy[property]++
    return value
  }

  canShrinkWithoutContext(_value: unknown): _value is FuzzedBehaviour {
    return false
  }

  shrink(_: FuzzedBehaviour, context: unknown): IteratorObject<fc.Value<FuzzedBehaviour>> {
    if (context === undefined) return [].values()
    const { path: { start, taken }, walker, ...next } = context as Origin
    return chunks(taken.length, next).map((chunk) =>
      this.#valueOf(walker, walker.follow({ start, taken: taken.toSpliced(chunk.at, chunk.size) }), chunk)
    )
  }

  /** @param walk - the walker's last walk. */
  #valueOf(walker: Walker, walk: Walk, next: Chunk): fc.Value<FuzzedBehaviour> {
    const walked = walker.lastPath
    const lasso = walk.violation === undefined ? this.#lassosOf?.(walker).find(walked) : undefined
    const path = lasso?.path ?? walked
    const violation = lasso?.violation ?? walk.violation
    const isDeadlock = violation !== undefined && this.#model.properties[violation.property]?.about === "ends"
    // The states and the numbers cost more than the walk, and most predicates need neither.
    let trace = lasso?.trace
    const behaviour: FuzzedBehaviour = {
      violation,
      reached: lasso === undefined ? walk.reached : walker.follow(path).reached,
      get steps() {
        return (trace ??= walk.trace).steps
      },
      ...lasso?.trace.loop !== undefined && { loop: lasso.trace.loop },
      get replay() {
        return walker.replayOf(path, isDeadlock)
      },
    }
    const toString = { value: () => textOf(behaviour) }
    Object.defineProperties(behaviour, { toString, [fc.toStringMethod]: toString })
    return new fc.Value(behaviour, { walker, path, ...next } satisfies Origin)
  }
}

/** Rejects a model with unstated rules, and arguments that the compiler would, for callers without one. */
export const validateArguments = (caller: string, model: unknown, options: BehaviourOptions): void => {
  if (!isModel(model)) {
    throw invalid(`${caller}(…) takes a model; for a system, pass system.model(properties)`)
  }
  requireStatedRules(model)
  withKnownKeys(`the options of ${caller}(…)`, options, ["depth", "guided", "mustReach", "scheduler"])
  validateFlags({ guided: options.guided ?? false }, ["guided"])
  oneOf("scheduler", options.scheduler ?? "swarm", ["swarm", "rounds"])
  if (options.guided === true && options.scheduler === "rounds") {
    throw invalid(`the scheduler "rounds" of ${caller}(…) cannot be guided; remove one of the two options`)
  }
}

/**
 * Generates random behaviours of a model, with varying rates of faults and timeouts. A behaviour ends at the first
 * violation of one of the model's properties. It shrinks to one from which no single step can be removed.
 *
 * @param model - the model, which may have infinitely many states.
 * @throws a ModelError if the model or an option is invalid.
 *
 * @example
 * ```ts
 * import * as fc from "fast-check"
 * import { behaviours } from "touchstone/fast-check"
 * import { variables } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { action, always, model } = variables({ n: Schema.Int })
 * const counter = model({
 *   name: "counter",
 *   initial: { n: 0 },
 *   actions: { up: action((s) => ({ n: s.n + 1 })), down: action((s) => ({ n: s.n - 1 })) },
 *   properties: { low: always((s) => s.n < 2) },
 * })
 * const isCorrect = fc.property(behaviours(counter), async ({ steps, violation }) => {
 *   if (violation !== undefined) throw new Error(steps.slice(1).map(({ action }) => action).join(", "))
 * })
 * await fc.assert(isCorrect).catch(({ cause }) => cause.message) // => "up, up"
 * ```
 *
 * @category Fuzzing
 */
export const behaviours = <M extends AnyModel>(
  model: M,
  options: BehaviourOptions = {},
): FuzzedBehaviours<PlainStateOf<M>> => {
  validateArguments("behaviours", model, options)
  return new BehaviourArbitrary(model, options) as FuzzedBehaviours<any>
}
