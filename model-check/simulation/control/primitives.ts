/**
 * Observes where Effect's primitive operations are built, and when they run. Effect has no public way to do that, so
 * this is the only module that relies on its internals: a primitive's constructor assigns its argument, the run loop
 * calls a method of its prototype, and each `yield*` uses the same class of iterator.
 *
 * The hooks change no step of any fiber. They are tried out when they are installed, since another release of Effect may
 * work differently.
 *
 * @module
 */
import { Deferred, Effect, Fiber, Queue, Ref } from "effect"
import { outside } from "../base/actor.ts"
import { Interception } from "./interception.ts"

/** A fiber of Effect, whatever its result. */
export type AnyFiber = Fiber.Fiber<unknown, unknown>

/** The modules of a copy of Effect from which the hooks take their samples. */
interface EffectModules {
  readonly Deferred: typeof Deferred
  readonly Effect: typeof Effect
  readonly Queue: typeof Queue
  readonly Ref: typeof Ref
}

/** Receives what Effect does. Each method runs inside the operation that it reports. */
export interface PrimitiveObserver {
  built(primitive: object): void
  evaluates(primitive: object, fiber: AnyFiber): void
  /** A generator has reached a `yield*`, or continues after it. */
  yields(hasResult: boolean): void
  forked(fiber: AnyFiber): void
  /** A fiber is about to schedule its next operation, which `isInert` if it only pushes the callback of a `flatMap`. */
  suspends(isInert: boolean): void
}

const EVALUATE = "~effect/Effect/evaluate"

/** One operation of each kind that runs a callback, or uses shared state. Combinators only push continuations. */
const samples = ({ Deferred, Effect, Queue, Ref }: EffectModules): ReadonlyArray<Effect.Effect<unknown>> => {
  const ref = Ref.makeUnsafe(0)
  const queue = Effect.runSync(Queue.unbounded<number>())
  Queue.offerUnsafe(queue, 0)
  return [
    Effect.sync(() => {}),
    Effect.suspend(() => Effect.void),
    Effect.withFiber(() => Effect.void),
    Effect.callback((resume) => resume(Effect.void)),
    Ref.get(ref),
    Ref.set(ref, 1),
    Deferred.succeed(Deferred.makeUnsafe<number>(), 0),
    Queue.take(queue),
  ]
}

const sharedHooks = new Interception()

let observer: () => PrimitiveObserver | undefined

/** Whether the hooks work in the copy of Effect that Touchstone imports, once that has been tried. */
let areInstalled: boolean | undefined

/** The prototypes of the fibers whose operations are observed, and of `Effect.suspend`, in each copy of Effect. */
const prototypes = { fibers: new WeakSet<object>(), suspend: new WeakSet<object>() }

const hookConstruction = (hooks: Interception, prototype: object, argument: PropertyKey): void =>
  hooks.redefine(prototype, argument, {
    set(this: object, value: unknown) {
      Object.defineProperty(this, argument, { value, writable: true, enumerable: true, configurable: true })
      observer()?.built(this)
    },
  })

const hookEvaluation = (hooks: Interception, prototype: any): void => {
  const evaluate = prototype[EVALUATE]
  hooks.replace(prototype, EVALUATE, function(this: object, fiber: AnyFiber) {
    observer()?.evaluates(this, fiber)
    return evaluate.call(this, fiber)
  })
}

const hookIterator = (hooks: Interception, prototype: any): void => {
  const { next } = prototype
  hooks.replace(prototype, "next", function(this: unknown, value: unknown) {
    const result = next.call(this, value)
    observer()?.yields(result.done)
    return result
  })
}

/** The constructor of a fiber sets its first context, while its parent is still the current fiber. */
const hookFiber = (hooks: Interception, prototype: any, { Effect }: EffectModules): void => {
  const { setContext, yieldNow } = prototype
  const flatMap: unknown = Object.getPrototypeOf(Effect.flatMap(Effect.never, () => Effect.void))
  hooks.replace(prototype, "yieldNow", function(this: AnyFiber, next: object, ...args: Array<unknown>) {
    observer()?.suspends(Object.getPrototypeOf(next ?? {}) === flatMap)
    return yieldNow.call(this, next, ...args)
  })
  hooks.replace(prototype, "setContext", function(this: AnyFiber, ...args: Array<unknown>) {
    if (this.context === undefined) observer()?.forked(this)
    return setContext.apply(this, args)
  })
}

/** Whether the hooks report each sample, and each `yield*`. */
const areReliable = (modules: EffectModules): boolean => {
  const { Effect } = modules
  const built = new Set<object>()
  const evaluated = new Set<object>()
  let results = 0
  const counting: PrimitiveObserver = {
    built: (primitive) => void built.add(primitive),
    evaluates: (primitive) => void evaluated.add(primitive),
    yields: (hasResult) => void (results += Number(hasResult)),
    forked: () => {},
    suspends: () => {},
  }
  observer = () => counting
  const effects = samples(modules)
  Effect.runSync(Effect.gen(function*() {
    for (const effect of effects) yield* effect
    yield* Effect.void
  }))
  return results === effects.length + 1 && effects.every((effect) => built.has(effect) && evaluated.has(effect))
}

const install = (hooks: Interception, modules: EffectModules): boolean => {
  const { Effect } = modules
  observer = () => undefined
  const kinds = new Map(samples(modules).map((sample) => [Object.getPrototypeOf(sample), Reflect.ownKeys(sample)[0]]))
  const iterator = Object.getPrototypeOf(Effect.void[Symbol.iterator]())
  const fiber = Object.getPrototypeOf(Effect.runFork(Effect.void))
  const hasMethods = Object.hasOwn(iterator, "next") && kinds.keys().every((kind) => Object.hasOwn(kind, EVALUATE))
  if (!hasMethods) return false
  for (const [prototype, argument] of kinds) {
    hookConstruction(hooks, prototype, argument)
    hookEvaluation(hooks, prototype)
  }
  // A success has no effect of its own, but it shows that a callback has run.
  hookConstruction(hooks, Object.getPrototypeOf(Effect.void), Reflect.ownKeys(Effect.void)[0])
  hookIterator(hooks, iterator)
  hookFiber(hooks, fiber, modules)
  if (!areReliable(modules)) {
    hooks.restore()
    return false
  }
  prototypes.fibers.add(fiber)
  prototypes.suspend.add(Object.getPrototypeOf(Effect.suspend(() => Effect.void)))
  return true
}

/**
 * Installs the hooks, and returns whether they work. They slow every Effect program down, so a simulation has none until
 * an execution needs them.
 *
 * @param current - gives the observer of the running code, if it has one.
 */
export const observePrimitives = (current: typeof observer): boolean => {
  areInstalled ??= install(sharedHooks, { Deferred, Effect, Queue, Ref })
  observer = current
  return areInstalled
}

/** Installs the hooks in the copy of Effect that one execution has loaded, if its operations are being observed. */
export const observeCopy = (modules: EffectModules): void => {
  if (!areInstalled || observer() === undefined) return
  const current = observer
  // The copy ends with its execution, so these hooks are never removed.
  outside(() => install(new Interception(), modules))
  observer = current
}

/** Whether the hooks see the operations of a fiber. Those of a second installation of Effect have other prototypes. */
export const isObserved = (fiber: AnyFiber): boolean => prototypes.fibers.has(Object.getPrototypeOf(fiber))

/** Each `Effect.gen` and `Effect.fn` starts with such an operation, which does none of its work yet. */
export const isSuspend = (primitive: object): boolean => prototypes.suspend.has(Object.getPrototypeOf(primitive))

/** Removes the hooks when the last simulation ends. */
export const releasePrimitives = (interception: Interception): void =>
  interception.onRestore(() => {
    sharedHooks.restore()
    areInstalled = undefined
  })
