/**
 * Model-based testing: checks that a real system conforms to a model.
 *
 * Random walks of the model drive the system step by step, and its observable state is compared with the model's, as in
 * Quviq QuickCheck's state machines (Arts, Hughes, Johansson and Wiger, *Testing telecoms software with Quviq
 * QuickCheck*, Erlang Workshop 2006). A failing walk is shrunk before it is reported.
 *
 * A walk resolves all of the model's nondeterminism, so the test must control the system's clock, network and
 * randomness. If a system acts on its own, record its behaviour and check that instead (`touchstone/oracle`).
 *
 * @module
 */
import { Cause, Context, Data, Effect, Exit, Predicate, Result, type Scope } from "effect"
import type { Awaitable } from "../../src/model/awaitable.ts"
import type { AnyModel, Model } from "../../src/model/model.ts"
import { withoutView } from "../../src/model/reduction/counter-abstraction.ts"
import type { Trace } from "../../src/model/trace.ts"
import { invalid, withKnownKeys } from "../../src/model/validation/definition.ts"
import { rejectSystem } from "../../src/model/validation/model-argument.ts"
import { positiveNumber } from "../../src/model/validation/positive-number.ts"
import { warn } from "../../src/model/validation/warning.ts"
import { shrinkTrials } from "../../src/model/values/shrink.ts"
import type { Plain, Variables } from "../../src/model/variables/variable.ts"
import { attempt, emptyReport } from "../check/check.ts"
import { STALE_REPLAY } from "../check/stale-replay.ts"
import { requireStatedRules } from "../engine/unstated-rules.ts"
import { GuidedWalker, numbersOf } from "../engine/walk/guided-walk.ts"
import { validateWalks } from "../engine/walk/walk-search.ts"
import type { CoverageGaps } from "../oracle/traces/trace-coverage.ts"
import { spaceTimeOf } from "../report/diagram/space-time.ts"
import { NotAsExpected, promised } from "../report/outcome/not-as-expected.ts"
import { writeFailurePage } from "../report/reporters/failure-page.ts"
import { tracePage } from "../report/reporters/page.ts"
import { showAction, showValue } from "../report/text/value.ts"
import { traceLines } from "../report/trace/trace.ts"
import { lazyAssertion } from "../simulation/base/lazy-assertion.ts"
import { goalsOf, missedGoals, type MustReach, requiredGoals } from "./must-reach.ts"
import { hasObservations, mismatches, observable, type ObservedState } from "./observation.ts"
import type { SystemActions } from "./system-actions.ts"
import { WalkCoverage } from "./walk-coverage.ts"

/**
 * A value that is returned directly, as a promise, or as an Effect that requires `R`.
 *
 * @category Model-based testing
 */
export type SystemResult<A, R = never> = A | PromiseLike<A> | Effect.Effect<A, unknown, R>

/**
 * The implementation of each action on a system `S`. Each may be synchronous, or return a promise or an Effect.
 *
 * @category Model-based testing
 */
export type ActionImplementations<S, A> = {
  readonly [action in keyof A]: (system: S, parameters: A[action]) => unknown
}

type RequirementsOf<F> = F extends (...args: any) => infer G ? G extends Effect.Effect<any, any, infer R> ? R : never
  : never

/**
 * The options of {@link conforms}: how to create, drive and observe the system, and which walks to run.
 *
 * @category Model-based testing
 */
export interface ConformanceOptions<
  V extends Variables,
  A,
  S,
  F extends ActionImplementations<S, A>,
  R = never,
  Q = never,
> {
  /** Creates the system under test in its initial state, once per walk. An Effect may add finalizers. */
  readonly system: () => SystemResult<S, R>
  /** Puts a new system into the walk's initial state. It is needed if the model has several. */
  readonly begin?: (system: S, state: Plain<V>) => unknown
  /** Disposes of a system after its walk. A failure here is a defect. */
  readonly release?: (system: S) => unknown
  /**
   * The implementation of each action. A failure is a divergence, because the model says that the action is enabled.
   */
  readonly actions: F & SystemActions<NoInfer<V>, NoInfer<S>>
  /**
   * Maps the system's observable state to the model's variables. It is called after each step.
   *
   * For a system of processes, it may return the messages in flight as `network`, or some fields of a process, as in
   * `{ state: { coordinator: { committed } } }`. A field that it has returned is compared for the rest of the walk.
   */
  readonly observe: (system: S) => SystemResult<ObservedState<V>, Q>
  /** The number of walks; 100 by default. */
  readonly walks?: number
  /** The maximum number of steps per walk; by default 100 for a system of processes, and otherwise 20. */
  readonly depth?: number
  /** The random seed; 0 by default. The walks depend only on the model and the seed. */
  readonly seed?: number
  /** The numbers that a failure has printed. That walk runs first, and the others follow only if it no longer fails. */
  readonly replay?: ReadonlyArray<number>
  /** The timeout for each call of the system; 1,000 by default. `Infinity` disables it. */
  readonly milliseconds?: number
  /** The actions that no walk is expected to take, each with the reason. */
  readonly unreachable?: { readonly [action: string]: string }
  /** The milestones that some walk must reach, or `true` for all. Every action must be taken in any case. */
  readonly mustReach?: MustReach
}

const OPTIONS = [
  "system",
  "begin",
  "release",
  "actions",
  "observe",
  "walks",
  "depth",
  "seed",
  "replay",
  "milliseconds",
  "unreachable",
  "mustReach",
] as const

/**
 * The statistics of a successful model-based test.
 *
 * @category Model-based testing
 */
export interface Conformance {
  readonly walks: number
  readonly steps: number
  /** How often each action was taken. */
  readonly taken: { readonly [action: string]: number }
  /** The actions and milestones that no walk has exercised, such as a handler that never ran. */
  readonly unseen: CoverageGaps
}

type AnyOptions = ConformanceOptions<any, any, any, any, any, any>

/** A divergence between a system and its model: its description, and the number of steps before it. */
interface Difference {
  readonly after: number
  readonly lines: ReadonlyArray<string>
}

/** The default depths. A system takes a step for each message, so two rounds of Paxos alone exceed the first. */
const DEPTH = 20
const SYSTEM_DEPTH = 100

/** The time budget for shrinking, in milliseconds. Test runners allow a test only a few seconds. */
const SHRINK_MILLISECONDS = 2_000

/** The maximum delay of `setTimeout`: 24 days. */
const MAX_TIMEOUT = 2 ** 31 - 1

class TimedOut extends Data.TaggedError("NotOver")<{}> {}

/** Times out in real time, even under a test clock, because the system under test is real. */
const within = (milliseconds: number, effect: Effect.Effect<unknown, unknown, any>) =>
  Effect.raceFirst(
    effect,
    Effect.callback<never, TimedOut>((resume) => {
      const timer = setTimeout(() => resume(new TimedOut()), Math.min(milliseconds, MAX_TIMEOUT))
      return Effect.sync(() => clearTimeout(timer))
    }),
  )

/** Calls the system, and returns its result or a description of the failure. */
const callSystem = (call: () => unknown, milliseconds: number): Effect.Effect<Result.Result<any, string>, never, any> =>
  Effect.suspend(() => {
    const returned = call()
    if (Effect.isEffect(returned)) return within(milliseconds, returned)
    if (!Predicate.isPromiseLike(returned)) return Effect.succeed(returned)
    return within(milliseconds, Effect.tryPromise({ try: () => returned, catch: (cause) => cause }))
  }).pipe(
    Effect.exit,
    Effect.map((exit) => {
      if (Exit.isSuccess(exit)) return Result.succeed(exit.value)
      const cause = Cause.squash(exit.cause)
      // The test lacks a service, and the system has not diverged.
      if (Context.isServiceNotFoundError(cause)) throw cause
      if (cause instanceof TimedOut) return Result.fail(`timed out after ${milliseconds} ms`)
      return Result.fail(`failed: ${cause instanceof Error ? String(cause) : showValue(cause)}`)
    }),
  )

/** Rejects options that are invalid or do not match the model. */
const validate = ({ actions, name }: AnyModel, options: AnyOptions): void => {
  withKnownKeys(`the options of conforms for ${name}`, options, OPTIONS)
  validateWalks(options)
  withKnownKeys(`the actions of the system for ${name}`, options.actions, Object.keys(actions))
  withKnownKeys(`the unreachable actions of ${name}`, options.unreachable ?? {}, Object.keys(actions))
  const missing = Object.keys(actions).find((action) => typeof options.actions[action] !== "function")
  if (missing !== undefined) {
    throw invalid(`the system has no function for the action ${missing} of ${name}`)
  }
  const { milliseconds = 1 } = options
  positiveNumber("milliseconds", milliseconds)
}

/** Runs engine code, and converts errors in the model or the options into test failures. */
const runEngine = <B>(model: AnyModel, engine: () => B): Effect.Effect<B, NotAsExpected> =>
  Effect.mapError(
    attempt(model, engine, () => emptyReport(model)),
    ({ message }) => new NotAsExpected({ message: `${model.name}: ${message}` }),
  )

type OnSeen = (seen: { readonly [name: string]: unknown }) => void

/**
 * Drives a new system along a trace, up to the first divergence.
 *
 * @param onSeen - called with each observation that matches the model.
 */
const drive = Effect.fnUntraced(function*(
  model: AnyModel,
  { actions, begin = () => {}, milliseconds = 1_000, observe, release, system }: AnyOptions,
  { steps }: Trace,
  onSeen: OnSeen = () => {},
) {
  const different = (after: number, ...lines: ReadonlyArray<string>): Difference => ({ after, lines })
  const variables = observable(model)
  const created = yield* callSystem(system, milliseconds)
  if (Result.isFailure(created)) return different(0, `creating the system ${created.failure}`)
  if (release !== undefined) {
    yield* Effect.addFinalizer(() =>
      Effect.map(callSystem(() => release(created.success), milliseconds), (released) => {
        if (Result.isFailure(released)) throw new Error(`${model.name}: release ${released.failure}`)
      })
    )
  }
  for (const [after, { action, parameters, state }] of steps.entries()) {
    const done = yield* callSystem(
      () => action === null ? begin(created.success, state) : actions[action](created.success, parameters),
      milliseconds,
    )
    if (Result.isFailure(done)) {
      return different(after, `${action === null ? "begin" : showAction(action, parameters)} ${done.failure}`)
    }
    const seen = yield* callSystem(() => observe(created.success), milliseconds)
    if (Result.isFailure(seen)) return different(after, `observe ${seen.failure}`)
    const lines = yield* runEngine(model, () => [...mismatches(variables, state, seen.success)])
    if (lines.length > 0) return different(after, ...lines)
    onSeen(seen.success)
  }
  return undefined
}, Effect.scoped)

/**
 * Makes one walk of a run. Users store seeds and lists of unreachable actions that are valid for `DEPTH` steps. So a
 * deeper default only continues that walk, and stops before such an action.
 */
const walkOf = (guided: GuidedWalker, options: AnyOptions, index: number, maxSteps: number): Trace => {
  const { depth = DEPTH, seed = 0, unreachable = {} } = options
  const choices = numbersOf(seed, index, maxSteps)
  const start = guided.walk(choices.slice(0, depth + 1))
  if (depth === maxSteps) return start.trace
  const { trace } = guided.walker.walk([...start.segments, choices.slice(depth)])
  const end = trace.steps.findIndex(({ action }, at) => at > start.length && Object.hasOwn(unreachable, action!))
  return end < 0 ? trace : { ...trace, steps: trace.steps.slice(0, end) }
}

/** Shrinks a diverging walk within the time budget, and returns the failure message. */
const shrinkAndReport = Effect.fnUntraced(function*(
  model: AnyModel,
  options: AnyOptions,
  { walker }: GuidedWalker,
  difference: Difference,
) {
  const { start, taken } = walker.lastPath
  let found = { difference, taken: taken.slice(0, difference.after) }
  const end = performance.now() + SHRINK_MILLISECONDS
  const trials = shrinkTrials(found.taken)
  let trial = trials.next()
  while (trial.done !== true && performance.now() < end) {
    const part = trial.value
    const { trace } = yield* runEngine(model, () => walker.follow({ start, taken: part }))
    const { taken } = walker.lastPath
    const difference = yield* drive(model, options, trace)
    if (difference !== undefined) found = { difference, taken: taken.slice(0, difference.after) }
    trial = trials.next(difference && found.taken)
  }
  const { difference: { after, lines } } = found
  const path = { start, taken: found.taken }
  const { trace } = walker.follow(path)
  const title = `${model.name}: the system diverges from the model${after === 0 ? " at the start" : ""}`
  const text = [title, ...traceLines(model, trace), ...lines].join("\n  ")
  const page = (): string => tracePage(title, text, spaceTimeOf(model, trace), lines.join("; "))
  const diagram = after === 0 ? [] : writeFailurePage(model.name, text, page)
  return [text, ...diagram, `  reproduce with: { replay: [${walker.numbers(path).join(", ")}] }`].join("\n")
})

/**
 * Model-based testing: drives a real system along random walks of a model, and checks after each step that its observed
 * state matches the model's.
 *
 * Each walk gets a new system, and a failing walk is shrunk. Only enabled actions are run: to test that a lock rejects
 * a second owner, add an action for that attempt that leaves the state unchanged. The test also fails if some action
 * was never taken.
 *
 * @param model - the model. Its properties are ignored.
 * @param options - how to create, drive and observe the system.
 * @returns the statistics. Fails with {@link NotAsExpected}, whose message has the shrunk trace, and the expected and
 *   observed values.
 *
 * @example
 * ```ts
 * import { conforms } from "touchstone/testing"
 * import { variables } from "touchstone"
 *
 * const { action, model } = variables({ on: [true, false] })
 * const lamp = model({
 *   name: "lamp",
 *   initial: { on: false },
 *   actions: { toggle: action((s) => ({ on: !s.on })), turn: action({ on: [true, false] }, (_, { on }) => ({ on })) },
 * })
 *
 * const { taken } = await conforms(lamp, {
 *   system: () => ({ isOn: false }),
 *   actions: {
 *     toggle: (lamp) => { lamp.isOn = !lamp.isOn },
 *     turn: async (lamp, { on }) => { lamp.isOn = on },
 *   },
 *   observe: (lamp) => ({ on: lamp.isOn }),
 * })
 * Object.keys(taken) // => ["toggle", "turn"]
 * ```
 *
 * @category Model-based testing
 */
export const conforms = <V extends Variables, A, S, const F extends ActionImplementations<S, A>, R = never, Q = never>(
  model: Model<V, A>,
  options: ConformanceOptions<V, A, S, F, R, Q>,
): Awaitable<Conformance, NotAsExpected, Exclude<R | Q | RequirementsOf<F[keyof F]>, Scope.Scope>> =>
  lazyAssertion("conforms")(Effect.gen(function*() {
    rejectSystem("conforms(…)", model)
    const { replay, unreachable = {}, walks = 100 } = options
    const depth = options.depth ?? (model.processes === undefined ? DEPTH : SYSTEM_DEPTH)
    const walked = { ...withoutView(model), properties: {} }
    const guided = yield* runEngine(model, () => {
      requireStatedRules(model)
      validate(model, options)
      return new GuidedWalker(walked, Infinity, undefined, true)
    })
    const required = yield* runEngine(model, () => requiredGoals(goalsOf(model), options.mustReach))
    const coverage = new WalkCoverage(walked, () => guided.walkers.milestones)
    const times = new Map(Object.keys(model.actions).map((action) => [action, 0]))
    const follow = Effect.fnUntraced(function*(trace: Trace, onSeen?: OnSeen) {
      const difference = yield* drive(model, options, trace, onSeen)
      if (difference === undefined) return
      yield* new NotAsExpected({ message: yield* shrinkAndReport(model, options, guided, difference) })
    })
    if (replay !== undefined) {
      yield* follow(yield* runEngine(model, () => guided.walker.walk([replay]).trace))
      warn(`${model.name}: ${STALE_REPLAY}`)
    }
    let steps = 0
    const observed = new Map<string, boolean>()
    for (let made = 0; made < walks; made++) {
      const trace = yield* runEngine(model, () => walkOf(guided, options, made, depth))
      yield* follow(trace, (seen) => {
        for (const [name, value] of Object.entries(seen)) {
          observed.set(name, observed.get(name) === true || hasObservations(model.variables[name], value))
        }
      })
      const calls = trace.steps.slice(1).map(({ action, parameters }) => ({ action: action!, parameters }))
      steps += calls.length
      for (const { action } of calls) times.set(action, times.get(action)! + 1)
      coverage.add(trace.steps[0].state, calls)
    }
    const unseen = yield* runEngine(model, () => coverage.unseen)
    const taken = Object.fromEntries(times)
    const problems = [...observed].filter(([, isInformative]) => !isInformative)
      .map(([name]) => `observe returns ${name}, but never any of its keys; return some of them, or omit it`)
    problems.push(
      ...Object.keys(taken).filter((action) => taken[action] === 0 && !Object.hasOwn(unreachable, action))
        .map((action) => `${action} was never taken in ${walks} walks of ${depth} steps; raise walks or depth`),
      ...Object.keys(unreachable).filter((action) => taken[action] !== 0)
        .map((action) => `${action} is listed as unreachable, but was reached`),
      ...missedGoals(required, { ...unseen, actions: [] })
        .map((milestone) => `no walk reached ${milestone}; raise walks or depth`),
    )
    if (problems.length > 0) return yield* new NotAsExpected({ message: `${model.name}: ${problems.join("; ")}` })
    return { walks, steps, taken, unseen }
  }))

/**
 * The promise version of {@link conforms}, for model-based testing in any test runner:
 * `await assertConforms(model, { … })`.
 *
 * @returns the statistics. Rejects with an `Error` whose message shows the divergence.
 *
 * @example
 * ```ts
 * import { assertConforms } from "touchstone/testing"
 * import { variables } from "touchstone"
 *
 * const { action, model } = variables({ on: [true, false] })
 * const lamp = model({ name: "lamp", initial: { on: false }, actions: { toggle: action((s) => ({ on: !s.on })) } })
 *
 * const test = assertConforms(lamp, {
 *   system: () => ({ isOn: false }),
 *   actions: { toggle: (lamp) => { lamp.isOn = true } },
 *   observe: (lamp) => ({ on: lamp.isOn }),
 * })
 * await test.catch((error: Error) => error.message)
 * // => `lamp: the system diverges from the model
 * //   0 initial state
 * //       on = false
 * //   1 toggle
 * //       on: false → true
 * //   2 toggle
 * //       on: true → false
 * //   on is true, expected false
 * //   diagram: node_modules/.cache/touchstone/lamp-45f113ad.html
 * //   reproduce with: { replay: [0, 0, 0] }`
 * ```
 *
 * @category Model-based testing
 */
export const assertConforms = <V extends Variables, A, S, const F extends ActionImplementations<S, A>>(
  model: Model<V, A>,
  options: ConformanceOptions<V, A, S, F>,
): Promise<Conformance> => promised(conforms(model, options) as Effect.Effect<Conformance, NotAsExpected>)
