/**
 * Conformance: whether a real system does what a model does.
 *
 * Walks of the model drive the system, step by step, and what can be seen of its state is compared with the model's: what Quviq QuickCheck
 * does with state machines (Arts, Hughes, Johansson and Wiger, *Testing telecoms software with Quviq QuickCheck*, Erlang Workshop 2006). A
 * walk that shows a difference is made shorter before it is reported.
 *
 * A walk decides all that the model leaves open. So the system must do what the walk says, and nothing by itself: its clock, its network
 * and its chance must be in the hands of the test. Where a system acts by itself, record what it does, and judge that
 * (`touchstone/oracle`).
 *
 * @module
 */
import { Cause, Data, Effect, Exit, Predicate, Result, type Scope } from "effect"
import { withKnownKeys } from "../../src/model/definition.ts"
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { Model } from "../../src/model/model.ts"
import { trialsOf } from "../../src/model/shorten.ts"
import type { Trace } from "../../src/model/trace.ts"
import type { Plain, Variable, Variables } from "../../src/model/variable.ts"
import { attempt, nothingFound } from "../check/check.ts"
import { GuidedWalker, numbersOf } from "../engine/walk/guided-walk.ts"
import { validateWalks } from "../engine/walk/walk-search.ts"
import { drawnIn } from "../report/failure-page.ts"
import { tracePage } from "../report/page.ts"
import { spaceTimeOf } from "../report/space-time.ts"
import { traceLines } from "../report/trace.ts"
import { showAction, showValue } from "../report/value.ts"
import { NotAsExpected, promised } from "./not-as-expected.ts"
import { isTelling, type SeenState, unlike } from "./observation.ts"

/** What a system gives: at once, by a promise, or by an Effect that needs `R`. */
export type Given<A, R = never> = A | PromiseLike<A> | Effect.Effect<A, unknown, R>

/** What a system `S` does for each action of a model, given its arguments: at once, by a promise, or by an Effect. */
export type Performing<S, A> = { readonly [action in keyof A]: (system: S, parameters: A[action]) => unknown }

type NeededBy<F> = F extends (...args: any) => infer G ? G extends Effect.Effect<any, any, infer R> ? R : never : never

/** How a real system is driven and observed, and by which walks. */
export interface ConformanceOptions<V extends Variables, A, S, F extends Performing<S, A>, R = never, Q = never> {
  /** Makes a system in its initial state, a new one for each walk. If it does so by an Effect, that may have finalizers. */
  readonly system: () => Given<S, R>
  /** Brings a new system into the state in which the walk begins. It is needed where the model has several initial states. */
  readonly begin?: (system: S, state: Plain<V>) => unknown
  /** Ends a system that is no longer needed. If it fails, that is a defect. */
  readonly release?: (system: S) => unknown
  /** What the system does for each action. If it fails, that is a difference: the model says that the action is possible. */
  readonly actions: F
  /** What can be seen of the system's state, in the words of the model; it is asked after each step. */
  readonly observe: (system: S) => Given<SeenState<V>, Q>
  /** How many walks; 100 unless given. */
  readonly walks?: number
  /** The most steps of a walk; 20 unless given. */
  readonly depth?: number
  /** Where the walks go is a function of the model and this number; 0 unless given. */
  readonly seed?: number
  /** Makes one walk and no other: that of a failure, which tells its numbers. */
  readonly replay?: ReadonlyArray<number>
  /** How long a call of the system may take; 1,000 unless given, and `Infinity` for as long as it takes. */
  readonly milliseconds?: number
  /** Actions that no walk takes, and why. */
  readonly unreachable?: { readonly [action: string]: string }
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
] as const

/** What was tried. */
export interface Conformance {
  readonly walks: number
  readonly steps: number
  /** How often each action was taken. */
  readonly taken: { readonly [action: string]: number }
}

type AnyOptions = ConformanceOptions<any, any, any, any, any, any>

/** A difference between a system and a model: what it is, and after how many steps. */
interface Difference {
  readonly after: number
  readonly lines: ReadonlyArray<string>
}

/** A shorter walk is looked for in so many milliseconds, since a runner gives a test a few seconds only. */
const SHORTENING = 2_000

/** What `setTimeout` can wait for: 24 days. */
const LONGEST = 2 ** 31 - 1

class NotOver extends Data.TaggedError("NotOver")<{}> {}

/** In real time, whatever clock a test has: it is a real system that does not answer. */
const within = (milliseconds: number, effect: Effect.Effect<unknown, unknown, any>) =>
  Effect.raceFirst(
    effect,
    Effect.callback<never, NotOver>((resume) => {
      const timer = setTimeout(() => resume(new NotOver()), Math.min(milliseconds, LONGEST))
      return Effect.sync(() => clearTimeout(timer))
    }),
  )

/** Calls the system: gives what it gives, or what went wrong, in words. */
const called = (call: () => unknown, milliseconds: number): Effect.Effect<Result.Result<any, string>, never, any> =>
  Effect.suspend(() => {
    const given = call()
    if (Effect.isEffect(given)) return within(milliseconds, given)
    if (!Predicate.isPromiseLike(given)) return Effect.succeed(given)
    return within(milliseconds, Effect.tryPromise({ try: () => given, catch: (cause) => cause }))
  }).pipe(
    Effect.exit,
    Effect.map((exit) => {
      if (Exit.isSuccess(exit)) return Result.succeed(exit.value)
      const cause = Cause.squash(exit.cause)
      if (cause instanceof NotOver) return Result.fail(`was not over after ${milliseconds} ms`)
      return Result.fail(`failed: ${cause instanceof Error ? String(cause) : showValue(cause)}`)
    }),
  )

/** Refuses options that are for another model. */
const validate = ({ actions, name }: Model<any>, options: AnyOptions): void => {
  withKnownKeys(`what conforms is told of ${name}`, options, OPTIONS)
  validateWalks(options)
  withKnownKeys(`the actions that the system does for ${name}`, options.actions, Object.keys(actions))
  withKnownKeys(`what is unreachable in ${name}`, options.unreachable ?? {}, Object.keys(actions))
  const missing = Object.keys(actions).find((action) => typeof options.actions[action] !== "function")
  if (missing !== undefined) {
    throw new InvalidDefinition({ reason: `the system has no function for the action ${missing} of ${name}` })
  }
  const { milliseconds = 1 } = options
  if (milliseconds > 0) return
  throw new InvalidDefinition({ reason: `milliseconds is ${showValue(milliseconds)}; give a positive number` })
}

/** Does what can be a fault of the model, or of the options. */
const attempted = <B>(model: Model<any>, engine: () => B): Effect.Effect<B, NotAsExpected> =>
  Effect.mapError(
    attempt(model, engine, () => nothingFound(model)),
    ({ message }) => new NotAsExpected({ message: `${model.name}: ${message}` }),
  )

/**
 * Drives a new system on the way of a trace, up to the first difference.
 *
 * @param onSeen - called with what was seen, where that is no different.
 */
const drive = Effect.fnUntraced(function*(
  model: Model<any>,
  { actions, begin = () => {}, milliseconds = 1_000, observe, release, system }: AnyOptions,
  { steps }: Trace,
  onSeen: (seen: { readonly [name: string]: unknown }) => void = () => {},
) {
  const different = (after: number, ...lines: ReadonlyArray<string>): Difference => ({ after, lines })
  const made = yield* called(system, milliseconds)
  if (Result.isFailure(made)) return different(0, `making the system ${made.failure}`)
  if (release !== undefined) {
    yield* Effect.addFinalizer(() =>
      Effect.map(called(() => release(made.success), milliseconds), (released) => {
        if (Result.isFailure(released)) throw new Error(`${model.name}: release ${released.failure}`)
      })
    )
  }
  for (const [after, { action, parameters, state }] of steps.entries()) {
    const done = yield* called(
      () => action === null ? begin(made.success, state) : actions[action](made.success, parameters),
      milliseconds,
    )
    if (Result.isFailure(done)) {
      return different(after, `${action === null ? "begin" : showAction(action, parameters)} ${done.failure}`)
    }
    const seen = yield* called(() => observe(made.success), milliseconds)
    if (Result.isFailure(seen)) return different(after, `observe ${seen.failure}`)
    const lines = yield* attempted(model, () => [...unlike(model.variables, state, seen.success)])
    if (lines.length > 0) return different(after, ...lines)
    onSeen(seen.success)
  }
  return undefined
}, Effect.scoped)

/** The message for a walk on which there is a difference, after it was made as short as there is time for. */
const told = Effect.fnUntraced(function*(
  model: Model<any>,
  options: AnyOptions,
  { walker }: GuidedWalker,
  difference: Difference,
) {
  const { start, taken } = walker.went
  let found = { difference, taken: taken.slice(0, difference.after) }
  const end = performance.now() + SHORTENING
  const trials = trialsOf(found.taken)
  let trial = trials.next()
  while (trial.done !== true && performance.now() < end) {
    const part = trial.value
    const { trace } = yield* attempted(model, () => walker.follow({ start, taken: part }))
    const { taken } = walker.went
    const difference = yield* drive(model, options, trace)
    if (difference !== undefined) found = { difference, taken: taken.slice(0, difference.after) }
    trial = trials.next(difference && found.taken)
  }
  const { difference: { after, lines } } = found
  const course = { start, taken: found.taken }
  const { trace } = walker.follow(course)
  const title = `${model.name}: the system does something else${after === 0 ? " at the start" : ""}`
  const said = [title, ...traceLines(model, trace), ...lines].join("\n  ")
  return [
    said,
    ...after === 0 ?
      [] :
      drawnIn(
        model.name,
        said,
        () => tracePage(title, said, spaceTimeOf(model, trace), lines.join("; ")),
      ),
    `  again: { replay: [${walker.numbers(course).join(", ")}] }`,
  ].join("\n")
})

/**
 * Checks that a real system does what a model does, as far as some walks of the model show it.
 *
 * Each walk has a system of its own. After each step, what can be seen of the system must be what the model has. The model says what
 * is possible, so nothing else is tried: that a lock refuses a second owner is seen if the model has an action for it, after which
 * nothing has changed. An action that no walk takes is a failure too, since it was never tried.
 *
 * @param model - the model; its properties are not looked at.
 * @param options - how the system is driven and observed.
 * @returns what was tried; fails with {@link NotAsExpected}, whose message is a short trace, what was expected after it, and what was seen.
 *
 * @example
 * ```ts
 * import { conforms } from "touchstone/testing"
 * import { variables } from "touchstone"
 * import { Effect } from "effect"
 *
 * const { action, model } = variables({ on: [true, false] })
 * const lamp = model({
 *   name: "lamp",
 *   initial: { on: false },
 *   actions: { toggle: action((s) => ({ on: !s.on })), turn: action({ on: [true, false] }, (_, { on }) => ({ on })) },
 * })
 *
 * const { taken } = await Effect.runPromise(conforms(lamp, {
 *   system: () => ({ isOn: false }),
 *   actions: {
 *     toggle: (lamp) => { lamp.isOn = !lamp.isOn },
 *     turn: async (lamp, { on }) => { lamp.isOn = on },
 *   },
 *   observe: (lamp) => ({ on: lamp.isOn }),
 * }))
 * Object.keys(taken) // => ["toggle", "turn"]
 * ```
 */
export const conforms = <V extends Variables, A, S, const F extends Performing<S, A>, R = never, Q = never>(
  model: Model<V, A>,
  options: ConformanceOptions<V, A, S, F, R, Q>,
): Effect.Effect<Conformance, NotAsExpected, Exclude<R | Q | NeededBy<F[keyof F]>, Scope.Scope>> =>
  Effect.gen(function*() {
    const { depth = 20, replay, seed = 0, unreachable = {}, walks = 100 } = options
    const guided = yield* attempted(model, () => {
      validate(model, options)
      return new GuidedWalker({ ...model, properties: {} }, Infinity, undefined, true)
    })
    const times = new Map(Object.keys(model.actions).map((action) => [action, 0]))
    const most = replay === undefined ? walks : 1
    let steps = 0
    const observed = new Map<string, boolean>()
    for (let made = 0; made < most; made++) {
      const { length, trace } = yield* attempted(
        model,
        () => replay === undefined ? guided.walk(numbersOf(seed, made, depth)) : guided.walker.walk([replay]),
      )
      const difference = yield* drive(model, options, trace, (seen) => {
        for (const [name, value] of Object.entries(seen)) {
          observed.set(name, observed.get(name) === true || isTelling(model.variables[name] as Variable, value))
        }
      })
      if (difference !== undefined) {
        return yield* new NotAsExpected({ message: yield* told(model, options, guided, difference) })
      }
      steps += length
      for (const { action } of trace.steps.slice(1)) times.set(String(action), (times.get(String(action)) ?? 0) + 1)
    }
    const taken = Object.fromEntries(times)
    const complaints = [
      ...[...observed].filter(([, isTold]) => !isTold)
        .map(([name]) =>
          `observe gives ${name} and has never told anything of it; give some of its keys, or leave it out`
        ),
      ...(replay === undefined ?
        [
          ...Object.keys(taken).filter((action) => taken[action] === 0 && !Object.hasOwn(unreachable, action))
            .map((action) =>
              `${action} was never tried in ${walks} walks of ${depth} steps; make more, or longer ones`
            ),
          ...Object.keys(unreachable).filter((action) => taken[action] !== 0)
            .map((action) => `${action} is said to be unreachable, which it is not`),
        ] :
        []),
    ]
    if (complaints.length > 0) return yield* new NotAsExpected({ message: `${model.name}: ${complaints.join("; ")}` })
    return { walks: most, steps, taken }
  })

/**
 * {@link conforms} for tests without Effect: `await assertConforms(model, { … })` in any test that may be asynchronous.
 *
 * @returns a promise of what was tried, rejected with an `Error` whose message shows the difference.
 *
 * @example
 * ```ts
 * import { assertConforms } from "touchstone/testing"
 * import { variables } from "touchstone"
 *
 * const { action, model } = variables({ on: [true, false] })
 * const lamp = model({ name: "lamp", initial: { on: false }, actions: { toggle: action((s) => ({ on: !s.on })) } })
 *
 * const told = assertConforms(lamp, {
 *   system: () => ({ isOn: false }),
 *   actions: { toggle: (lamp) => { lamp.isOn = true } },
 *   observe: (lamp) => ({ on: lamp.isOn }),
 * })
 * await told.catch((error: Error) => error.message)
 * // => `lamp: the system does something else
 * //   0 initial state
 * //       on = false
 * //   1 toggle
 * //       on: false → true
 * //   2 toggle
 * //       on: true → false
 * //   on is true, expected false
 * //   diagram: node_modules/.cache/touchstone/lamp-0f3e02a7.html
 * //   again: { replay: [0, 0, 0] }`
 * ```
 */
export const assertConforms = <V extends Variables, A, S, const F extends Performing<S, A>>(
  model: Model<V, A>,
  options: ConformanceOptions<V, A, S, F>,
): Promise<Conformance> => promised(conforms(model, options) as Effect.Effect<Conformance, NotAsExpected>)
