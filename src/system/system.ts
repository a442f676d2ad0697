/**
 * Systems: processes, a network and faults. A system *compiles into* a model, so one engine checks both.
 *
 * The model's variables are the process states, the messages in flight, the pending timers, the replies, the process
 * statuses, the partitions, the remaining budgets and, if declared, the clocks and the history. Its actions are:
 *
 * | action | effect |
 * |---|---|
 * | `deliver(envelope)` | a message is delivered, and the receiver reacts |
 * | `redeliver(envelope)` | the same, but the message stays in flight |
 * | `lose(envelope)` | a message is lost |
 * | `timeout(timer)` | a timer fires |
 * | `p.i(…)` | the environment chooses the input `i` of the process `p` |
 * | `crash(process)`, `restart(process)` | a process loses its volatile state; it restarts |
 * | `deliverAndCrash`, `redeliverAndCrash`, `closedAndCrash`, `timeoutAndCrash`, `p.iAndCrash` | a process writes its state, and crashes before it sends |
 * | `stop(process)` | a process stops forever, and the messages in flight to it are dropped |
 * | `deliverAndStop`, `redeliverAndStop`, `closedAndStop`, `timeoutAndStop`, `p.iAndStop` | a process stops forever before it sends or replies |
 * | `wipe(process)`, `replace(process)` | a process loses all its state, including the durable part; a blank one starts in its place |
 * | `loseUnforced(write)` | an unforced write of a crashed process had not reached the disk |
 * | `loseUnsent(envelope)` | a message of a down, wiped or stopped process had not left it before the crash |
 * | `pause(process)`, `resume(process)` | a process is paused; it resumes |
 * | `disconnect(ends)`, `closed(end)` | a connection breaks; one end notices |
 * | `cut(side)`, `heal` | the network is partitioned in two; it heals |
 * | `cutLink(link)`, `healLink(link)` | a one-way link is cut; it heals |
 * | `tick`, `tick(by)` | the global clock ticks once; with a rate, each local clock advances by its own number of ticks |
 * | `drift(process, by)`, `jump(process, by)` | a local clock drifts; a local clock jumps |
 *
 * In an ordered network, actions take a `channel` instead of an `envelope`, and affect its first message (`loseUnsent`
 * its last). A network of connections has no `loseUnsent`, because a crash drops everything in flight.
 *
 * **Crashes in the middle of a step.** The durable state is written first, atomically. Some of the step's output may
 * then be lost:
 *
 * - `loseUnsent`: any message of a crashed process may not have left its machine, whether it was sent in the last step,
 *   on start or restart, or long before. Any subset may be lost; in an ordered channel, a suffix. So a broadcast may
 *   reach only some receivers, and a reliable network guarantees delivery only for senders that stay up. Messages that
 *   are still in flight after the restart will be delivered. A pause loses nothing.
 * - `…AndCrash`: none of the step's messages or replies are sent or recorded in the history. For messages, the step
 *   followed by `crash` and `loseUnsent` has the same effect, if `loseUnsent` exists. But replies cannot be lost in any
 *   other way, and a message that `loseUnsent` removes stays in the history as an operation that never returns.
 * - `…AndStop`: the same for a crash-stop, but only for a step with a reply or a recorded message.
 *
 * Unforced writes of that step and of earlier ones may be lost too: `loseUnforced`.
 *
 * A reply is therefore lost only together with all messages of its step, and never if the only fault is replacement. No
 * process reacts to replies, so this matters only to properties that rely on one.
 *
 * An unordered network omits `loseUnsent` where it adds nothing. With unbounded loss, `lose` covers it. With unbounded
 * duplication, an unsent message is equivalent to one that is never delivered, and messages of a crashed sender need
 * not be. In an ordered network an undelivered message would block the channel, so `loseUnsent` is needed.
 *
 * **Faults are optional,** so a state that only a fault can leave is a deadlock: see `environment/delivery-tracking.ts`
 * for duplicates, and `FAULTS` in `compile/actions.ts` for the rest. A state in which something is due after the
 * clock's horizon is not a deadlock.
 *
 * @module
 */
import type { Recording } from "../history/history.ts"
import type { Language } from "../model/language.ts"
import type { Model, Properties } from "../model/model.ts"
import type { State } from "../model/variables/variable.ts"
import type { Processes, SystemDefinition } from "./blueprint.ts"
import type { Clock } from "./environment/clock.ts"
import type { AnyNetwork } from "./environment/network.ts"
import type { Ghosts } from "./process/ghost.ts"
import type { AnyProcess, StateOf } from "./process/process.ts"
import { withAlike } from "./symmetric-alias.ts"
import { SystemModels } from "./system-models.ts"
import type { SystemVariables } from "./system-variables.ts"

/** The intersection of all process states. A ghost may read only fields that some process has. */
type AllStates<L extends Processes> = (
  L[number]["process"] extends infer P ? P extends AnyProcess ? (state: StateOf<P>) => void : never : never
) extends (state: infer S) => void ? S : never

/**
 * The result of {@link system}: the property constructors for the system's variables, and its model.
 *
 * @category Systems
 */
export interface System<
  L extends Processes,
  N extends AnyNetwork = AnyNetwork,
  C extends Clock | undefined = undefined,
  R extends Recording | undefined = undefined,
  G extends Ghosts = {},
> extends
  Pick<
    Language<SystemVariables<L, N, C, R, G>>,
    | "always"
    | "each"
    | "step"
    | "reachable"
    | "deadlockFree"
    | "refines"
    | "eventually"
    | "leadsTo"
    | "infinitelyOften"
    | "eventuallyAlways"
    | "leadsToAlways"
  >
{
  readonly definition: SystemDefinition<L, N, C, R, G>
  /**
   * Returns the system's model with the given properties. An optional state constraint bounds the search: see
   * {@link Model.constraint}.
   */
  readonly model: (
    properties?: Properties,
    constraint?: (state: State<SystemVariables<L, N, C, R, G>>) => boolean,
  ) => Model<SystemVariables<L, N, C, R, G>>
}

/**
 * Defines a distributed system from processes, a network and faults. Returns the property constructors for it, and
 * `model`, which compiles it into a model whose actions deliver messages, fire timers and inject faults in every
 * possible interleaving.
 *
 * @throws {@link DuplicateProcess}, {@link UnknownProcess}, {@link InvalidBudget}, {@link NotTotal} or
 *   {@link InvalidDefinition} if the definition is invalid.
 *
 * @example
 * ```ts
 * import { machine, named, system, unordered } from "touchstone"
 * import { Schema } from "effect"
 *
 * const Ball = Schema.TaggedStruct("Ball", {})
 * const { next, process, send } = machine({ volatile: { hits: Schema.Literals([0, 1, 2]) }, messages: Ball })
 * const player = (other: string, serves: boolean) =>
 *   process({
 *     initial: { hits: 0 },
 *     start: (state) => serves ? next(state, send(other, Ball.make({}))) : next(state),
 *     receive: {
 *       Ball: (state) => next({ hits: state.hits === 2 ? 0 : state.hits === 1 ? 2 : 1 }, send(other, Ball.make({}))),
 *     },
 *     observed: ["hits"],
 *   })
 * const { always, model } = system({
 *   name: "ping-pong",
 *   processes: [named("ann", player("bob", true)), named("bob", player("ann", false))],
 *   network: unordered(),
 * })
 * const pingPong = model({ oneBall: always((s) => s.network.size === 1), few: always((s) => s.hits.ann <= 2) })
 * Object.keys(pingPong.actions) // => ["deliver"]
 * ```
 *
 * @category Systems
 */
export const system = <
  const L extends Processes,
  N extends AnyNetwork,
  C extends Clock | undefined = undefined,
  R extends Recording | undefined = undefined,
  G extends Ghosts<AllStates<L>> = {},
>(definition: SystemDefinition<L, N, C, R, G>): System<L, N, C, R, G> => {
  const models = new SystemModels(definition)
  return {
    definition: withAlike(definition),
    // The set of variables depends on the fault model, which the types do not capture.
    ...models.language as Language<SystemVariables<L, N, C, R, G>>,
    model: (properties = {}, constraint) => models.model(properties, constraint),
  }
}
