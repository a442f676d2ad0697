/**
 * The meaning of `await` for the Effects that Touchstone returns.
 *
 * An Effect is only a description, so awaiting an ordinary one does nothing: a test would pass without its check, and a
 * transaction would never start. Each of ours has a `then`, which either runs it or says how to run it.
 *
 * A promise cannot tell `await` from `return` in an async function, so that runs the Effect too. Code that accepts both
 * Effects and promises must therefore test for an Effect first.
 *
 * @module
 */
import { Context, Effect, Exit, Pipeable } from "effect"
import { invalid } from "./validation/definition.ts"

/**
 * An Effect that you can also `await`, unless it needs services. The first `await` runs it, and a later one gets the same
 * result. Returning it from an async function runs it too. You can also await the result of its `pipe`, but not that of
 * a call such as `Effect.timeout(effect, 1_000)`, which is an ordinary Effect.
 *
 * @category Checking
 */
export interface Awaitable<A, E = never, R = never> extends Effect.Effect<A, E, R> {
  /** Runs the Effect on the first call. `await` calls this. */
  then<B = A, C = never>(
    this: Effect.Effect<A, E>,
    onSuccess?: ((value: A) => B | PromiseLike<B>) | null,
    onFailure?: ((error: any) => C | PromiseLike<C>) | null,
  ): Promise<B | C>
  /** Runs the Effect as `then` does, and handles its failure. */
  catch<C = never>(this: Effect.Effect<A, E>, onFailure?: ((error: any) => C | PromiseLike<C>) | null): Promise<A | C>
  /** Runs the Effect as `then` does, and calls a function when it ends. */
  finally(this: Effect.Effect<A, E>, onEnd?: (() => void) | null): Promise<A>
  /** With this, the compiler accepts it for a promise, as in `assert.rejects`. */
  readonly [Symbol.toStringTag]: string
  /** Effect's `pipe`. If the result is an Effect, you can await that too. */
  readonly pipe:
    & {
      <T, B>(this: T, ab: (_: T) => B): Piped<B>
      <T, B, C>(this: T, ab: (_: T) => B, bc: (_: B) => C): Piped<C>
      <T, B, C, D>(this: T, ab: (_: T) => B, bc: (_: B) => C, cd: (_: C) => D): Piped<D>
      <T, B, C, D, F>(this: T, ab: (_: T) => B, bc: (_: B) => C, cd: (_: C) => D, df: (_: D) => F): Piped<F>
    }
    & Pipeable.Pipeable["pipe"]
}

/** The result of a `pipe` whose last function returns `T`. */
type Piped<T> = [T] extends [Exit.Exit<any, any> | Error] ? T
  : [T] extends [Effect.Effect<infer A, infer E, infer R>] ? Awaitable<A, E, R>
  : T

/** Whether a value is an Effect that has yet to run. An `Exit` and an error are Effects too, but they are results. */
const isPendingEffect = (value: unknown): value is Effect.Effect<any, any, any> =>
  Effect.isEffect(value) && !Exit.isExit(value) && !(value instanceof Error)

function pipe(this: unknown): unknown {
  const piped = Pipeable.pipeArguments(this, arguments)
  return isPendingEffect(piped) && !("then" in piped) ? awaitable(piped) : piped
}

const withThen = <T extends object, A>(target: T, start: () => Promise<A>): T & PromiseLike<A> => {
  let started: Promise<A> | undefined
  const promise = (): Promise<A> => started ??= start()
  return Object.assign(target, "pipe" in target && { pipe }, {
    // oxlint-disable-next-line unicorn/no-thenable -- `await` must call it
    then: (...handlers: []) => promise().then<any, any>(...handlers),
    catch: (handler?: () => unknown) => promise().catch(handler),
    finally: (handler?: () => void) => promise().finally(handler),
    [Symbol.toStringTag]: "Awaitable",
  })
}

const howToRun = (...steps: ReadonlyArray<string>): string =>
  `use yield* in Effect.gen, and end with .pipe(${[...steps, "Effect.runPromise"].join(", ")})`

const PROVIDE = "Effect.provide(…)"

/** The types rule out a missing service, but tests often run without a type check. */
const explained = (error: unknown): unknown =>
  Context.isServiceNotFoundError(error)
    ? invalid(`await cannot provide the service ${error.key}; ${howToRun(PROVIDE)}`)
    : error

/** Lets `await` run an Effect. */
export const awaitable = <A, E, R>(effect: Effect.Effect<A, E, R>): Awaitable<A, E, R> =>
  // The given Effect may be shared, as `Effect.void` is.
  withThen(
    Effect.suspend(() => effect),
    () => Effect.runPromise(effect as Effect.Effect<A, E>).catch((error) => Promise.reject(explained(error))),
  ) as Awaitable<A, E, R>

/** Makes `await` fail for a new object that it cannot run. */
export const rejectingAwait = <T extends object>(target: T, reason: string): T =>
  withThen(target, () => Promise.reject(invalid(reason)))

/** Makes `await` fail for the Effect of the function `name`, which needs a scope or services. */
export const needing =
  (name: string, needs: ReadonlyArray<"Scope" | "Transport" | "Store" | "Environment">) =>
  <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => {
    const steps = new Set(needs.map((need) => need === "Scope" ? "Effect.scoped" : PROVIDE))
    return rejectingAwait(
      Effect.suspend(() => effect),
      `await cannot run ${name}(…), since that Effect needs ${needs.join(", ")}; ${howToRun(...steps)}`,
    )
  }
