/**
 * A node for an Effect program: its callbacks are typed Effects, and its state can be awaited.
 *
 * @module
 */
import { Deferred, Effect, Exit, Layer, Scope, Struct } from "effect"
import { type Awaitable, needing } from "../../model/awaitable.ts"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { deepCopy } from "../../model/values/copy.ts"
import type { Processes, ProcessNamed } from "../../system/blueprint.ts"
import type { InputsOf, ReplyOf, StateOf } from "../../system/process/process.ts"
import { type AwaitableCalls, withAwaitableCalls } from "../node/awaitable-calls.ts"
import { type Application, environment } from "../node/environment.ts"
import type { NodeStopped } from "../node/event-queue.ts"
import { attempt, MAIN, type StartedNode } from "../node/node-parts.ts"
import { startNode } from "../node/node.ts"
import type { ProcessNode } from "../node/process-node.ts"
import { InstanceEnded } from "../node/watchers.ts"
import { NODE_OPTIONS, type NodeOptions, type RunnableSystem } from "../options.ts"
import type { ListenFailed, Store, StoreFailed, Transport } from "../ports.ts"
import type { StoreMismatch } from "../storage/log.ts"
import { withParts } from "./served-parts.ts"

/**
 * Any arguments. The compiler reads a callback without parameters before it knows the process, and widens a `"yes"` in the
 * result to `string` unless the expected type has some literal.
 */
type KeepsLiterals = { readonly [name: string]: "" | 0 } | {}

/** The callbacks that the process `P` can have for its inputs. */
type InputCallbacks<P> = {
  readonly [input in keyof InputsOf<P>]?: (
    instance: string,
    state: StateOf<P>,
  ) => Effect.Effect<InputsOf<P>[input] & KeepsLiterals, never, any>
}

/** The services that the callbacks `I` need. */
type ServicesOf<I> = I[keyof I] extends infer F
  ? F extends (...args: any) => Effect.Effect<any, any, infer R> ? R : never
  : never

/** The names of the inputs of any process in the union `P`. */
type InputNameOf<P> = P extends unknown ? keyof InputsOf<P> & string : never

/** The processes among `E` whose names the compiler knows, at least by a pattern. */
type KnownByName<E extends Processes[number]> = E extends unknown ? string extends E["name"] ? never : E : never

/**
 * The process with the name `N`. Servers are often named by any `string`, but names are distinct, so `c1` is the client
 * if the system has clients of that form.
 */
type ServedProcess<L extends Processes, N extends string> = N extends KnownByName<L[number]>["name"]
  ? ProcessNamed<ReadonlyArray<KnownByName<L[number]>>, N>
  : ProcessNamed<L, N>

/**
 * The options of {@link serve}, for the process `P` with the name `N`. `I` are the callbacks of its inputs, and `R` the
 * services that its other callbacks need.
 *
 * @category Nodes
 */
export interface ServeOptions<N extends string, P, I, R> extends NodeOptions<N> {
  /** The log of this node alone: {@link sqliteStore} or {@link inMemoryStore}. It stays open as long as the node. */
  readonly store: Layer.Layer<Store, StoreFailed>
  /**
   * For each input that the application supplies, an Effect that returns its arguments. It runs when the input is due,
   * and again after a defect or a crash if the input is still due. It must handle its errors, because only you know what
   * they mean: a failed vote is usually a no.
   */
  readonly inputs?: I & InputCallbacks<P> & { readonly [misspelt in Exclude<keyof I, keyof InputsOf<P>>]: never }
  /**
   * Receives each new state of an instance, in order, once it is durable. Apply an outcome here. It waits for the
   * instance's running inputs, so an abort never overtakes the vote that it has to undo.
   *
   * It is retried with backoff until it succeeds, and meanwhile delays the calls for other instances. After a restart it
   * receives the latest state of each instance again, so it must be idempotent. The input `forget` waits for it;
   * call `end` only after it has applied the outcome.
   */
  readonly changed?: (instance: string, state: StateOf<P>) => Effect.Effect<unknown, unknown, R>
}

/**
 * A node that {@link serve} has started, with the state `S`, the replies `R`, and the inputs `I`.
 *
 * @category Nodes
 */
export interface ServedNode<S = any, R = any, I extends string = string> extends Omit<ProcessNode<S, R>, "choose"> {
  /** Supplies an input, as {@link ProcessNode.choose} does. */
  readonly choose: (
    input: I,
    args?: { readonly [name: string]: unknown },
    instance?: string,
  ) => Effect.Effect<boolean, NodeStopped | InvalidDefinition>
  /**
   * Waits until `find` returns something other than `false`, `null` or `undefined` for the logged state of an instance,
   * and returns that. It can miss a state that is left immediately, so wait for a lasting one, such as a decision.
   *
   * Fails with InstanceEnded if the instance has ended, or a forgetful process does not have it.
   */
  readonly until: <A>(
    find: (state: S) => A,
    instance?: string,
  ) => Effect.Effect<Exclude<A, false | null | undefined>, NodeStopped | InstanceEnded>
}

/**
 * A {@link ServedNode} whose calls you can also `await`.
 *
 * @category Nodes
 */
export interface AwaitableNode<S = any, R = any, I extends string = string>
  extends AwaitableCalls<Omit<ServedNode<S, R, I>, "until">>
{
  /** Waits for a state, as {@link ServedNode.until} does. */
  readonly until: <A>(
    find: (state: S) => A,
    instance?: string,
  ) => Awaitable<Exclude<A, false | null | undefined>, NodeStopped | InstanceEnded>
}

/** The errors of any call that waits for an instance of a node. */
export type CallError = NodeStopped | InstanceEnded | InvalidDefinition

const untilOf =
  ({ ended, instances, name, queue, watchers }: StartedNode): ServedNode["until"] => (find, instance = MAIN) => {
    const check = (): Effect.Effect<any, InstanceEnded> | undefined => {
      const state = instances.stateOf(instance)
      if (state === undefined) {
        // A peer's message can still start any other missing instance.
        const isGone = ended.has(instance) || instances.isForgetful
        return isGone ? Effect.fail(new InstanceEnded({ node: name, instance })) : undefined
      }
      const found = find(deepCopy(state)) ?? false
      return found === false ? undefined : Effect.succeed(found)
    }
    return Effect.raceFirst(watchers.watch(instance, check), Deferred.await(queue.stopped))
  }

/**
 * Runs a process of a system in an Effect program, until the scope closes. It needs a {@link Transport}, and the services
 * of its callbacks. The compiler checks the names and arguments of their inputs.
 *
 * Nodes use Effect's clock, so a test can provide `TestClock.layer()`, fork its calls, and run `TestClock.adjust`.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { majority, singleDecreePaxos } from "touchstone/consensus"
 * import { inMemoryNetwork, inMemoryStore, serve } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const paxos = singleDecreePaxos({
 *   proposals: [{ value: "blue", rounds: "unbounded" }],
 *   quorums: majority(["a1", "a2", "a3"]),
 *   network: unordered({ loss: "unbounded" }),
 * })
 * const agreed = Effect.gen(function*() {
 *   for (const name of ["a1", "a2", "a3"]) yield* serve(paxos, { name, store: inMemoryStore() })
 *   const p1 = yield* serve(paxos, { name: "p1", milliseconds: [200, 600], store: inMemoryStore() })
 *   yield* p1.begin()
 *   return yield* p1.until((state) => state.decided)
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(agreed), inMemoryNetwork())) // => "blue"
 * ```
 */
export const serve = <const L extends Processes, const N extends L[number]["name"], I = {}, R = never>(
  system: RunnableSystem<L>,
  options: ServeOptions<N, ServedProcess<L, N>, I, R>,
): Effect.Effect<
  AwaitableNode<StateOf<ServedProcess<L, N>>, ReplyOf<ServedProcess<L, N>>, InputNameOf<ProcessNamed<L, N>>>,
  InvalidDefinition | ListenFailed | StoreFailed | StoreMismatch,
  Transport | Scope.Scope | ServicesOf<I> | R
> =>
  Effect.gen(function*() {
    const callbacks = ["inputs", "changed"] as const
    const { name, store } = options
    yield* attempt<InvalidDefinition>()(() =>
      withKnownKeys(`the options of ${name}`, options, [...NODE_OPTIONS, "store", ...callbacks])
    )
    if (store === undefined) return yield* invalid(`${name} has no store; pass sqliteStore(file) or inMemoryStore()`)
    // The node's fibers inherit this Effect's services, and so do the callbacks.
    const ports = Layer.merge(store, environment(Struct.pick(options, callbacks) as Application))
    const started = startNode(system, Struct.omit(options, ["store", ...callbacks]), { isServed: true })
    // A start that fails must release its log and its address, so that it can be retried.
    const scope = yield* Scope.fork(yield* Effect.scope)
    const { methods, node } = yield* Layer.build(ports).pipe(
      Effect.flatMap((services) => Effect.provideContext(started, services)),
      Scope.provide(scope),
      Effect.onError((cause) => Scope.close(scope, Exit.failCause(cause))),
    )
    return withParts(withAwaitableCalls({ ...methods, until: untilOf(node) }) as AwaitableNode, node)
  }).pipe(needing("serve", ["Scope", "Transport"]))
