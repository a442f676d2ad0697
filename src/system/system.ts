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
import type { Schema } from "effect"
import type { History, Recording } from "../history/history.ts"
import type { AnyState } from "../model/actions/action.ts"
import { type Language, variables as languageOf } from "../model/language.ts"
import type { AnyModel, Model, Properties } from "../model/model.ts"
import { isLiveness } from "../model/properties/liveness.ts"
import type { ShippedRules } from "../model/shipped-rules.ts"
import type { BagOf, Initial, RecordOf, SetOf, State, StructOf, Variables } from "../model/variables/variable.ts"
import { type Blueprint, blueprint, type Named, type Processes, type SystemDefinition } from "./blueprint.ts"
import { SystemActions } from "./compile/actions.ts"
import { boundsOf } from "./compile/bounds.ts"
import { milestonesOf, remarksOf, shippedGoalsOf } from "./compile/coverage-goals.ts"
import { fairnessRules } from "./compile/fairness.ts"
import { handlersOf } from "./compile/handlers.ts"
import { logged, withLoggedClocks } from "./compile/logged-clocks.ts"
import { messagingOf } from "./compile/messaging.ts"
import { obsolescenceOf } from "./compile/obsolete.ts"
import { SystemSteps } from "./compile/step.ts"
import { nameEncodingOf, symmetricSetsOf } from "./compile/symmetric-processes.ts"
import { initialOf, variablesOf } from "./compile/variables.ts"
import { absenceTest } from "./environment/absence-tests.ts"
import type { Clock, Timer } from "./environment/clock.ts"
import { dependsOnProgress, retainsDelivered } from "./environment/delivery-tracking.ts"
import type { Aged, AgedEnvelope, AnyNetwork, Channel, Envelope } from "./environment/network.ts"
import type { Budget } from "./faults/budget.ts"
import type { BudgetName, Fault, Status } from "./faults/fault.ts"
import { warnOfDiscarded } from "./process/discarded-commands.ts"
import type { Ghosts } from "./process/ghost.ts"
import { withoutAliases } from "./process/input-alias.ts"
import type {
  AnyProcess,
  FieldValues,
  MessageOf,
  ObservedOf,
  Reply,
  ReplyOf,
  StateOf,
  TimerOf,
  UnforcedOf,
} from "./process/process.ts"
import type { Unforced } from "./process/unforced.ts"
import { RebuiltSystems } from "./rebuild/rebuilt-systems.ts"
import { underRedelivery } from "./rebuild/redelivery.ts"
import { Redirection } from "./rebuild/redirection.ts"
import { correctionsOf, earlierProcessesOf, rulesOf, settingsIn } from "./rebuild/system-rules.ts"
import { withAlike } from "./symmetric-alias.ts"

type ProcessNames<L extends Processes> = L[number]["name"]

type ObservedFields<L extends Processes> = L[number] extends infer E
  ? E extends Named<string, infer P> ? ObservedOf<P> & string : never
  : never

/** The reply types of all processes. */
type Replies<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P> ? [ReplyOf<P>] extends [never] ? never : Reply<N, ReplyOf<P>> : never
  : never

/** The timer types of all processes. */
type Timers<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P> ? [TimerOf<P>] extends [never] ? never : Timer<N, TimerOf<P>> : never
  : never

/** The types of the unforced writes of all processes. */
type Writes<L extends Processes> = L[number] extends infer E
  ? E extends Named<infer N, infer P>
    ? [keyof UnforcedOf<P>] extends [never] ? never : Unforced<N, FieldValues<UnforcedOf<P>>>
  : never
  : never

/** The intersection of all process states. A ghost may read only fields that some process has. */
type AllStates<L extends Processes> = (
  L[number]["process"] extends infer P ? P extends AnyProcess ? (state: StateOf<P>) => void : never : never
) extends (state: infer S) => void ? S : never

/** The name of a channel: see {@link channelName}. */
type ChannelName<L extends Processes> = `${ProcessNames<L>} → ${ProcessNames<L>}`

type Messages<L extends Processes> = MessageOf<L[number]["process"]>

/**
 * The variables that every system has.
 *
 * @category Systems
 */
export type CommonVariables<L extends Processes> = {
  /** The state of each process. */
  readonly state: StructOf<{ readonly [E in L[number] as E["name"]]: Schema.Schema<StateOf<E["process"]>> }>
  readonly status: RecordOf<ProcessNames<L>, typeof Status>
  /** The pending timers. */
  readonly timers: SetOf<Timers<L>>
  /** The replies to the environment so far. */
  readonly replies: SetOf<Replies<L>>
  /** The processes on one side of the current partition, or `null`. */
  readonly cut: Schema.Schema<ReadonlyArray<ProcessNames<L>> | null>
  /** The one-way links that are cut, sorted by name. */
  readonly cutLinks: Schema.Schema<ReadonlyArray<ChannelName<L>>>
  /** The remainder of each budget; 0 if it was not declared. */
  readonly left: RecordOf<BudgetName, Schema.Schema<Budget>>
  /** The remainder of each fault's budget, per process. */
  readonly leftOf: RecordOf<Fault, RecordOf<ProcessNames<L>, Schema.Schema<Budget>>>
}

// These must be type aliases. An interface has no implicit index signature, so `V` could not be inferred for a
// `Model<V>`.

/** The in-flight messages of an unordered network. */
type UnorderedVariables<L extends Processes, N extends AnyNetwork> = {
  readonly network: BagOf<
    [N["delay"]] extends [undefined] ? Envelope<Messages<L>, ProcessNames<L>>
      : AgedEnvelope<Messages<L>, ProcessNames<L>>
  >
}

/** The in-flight messages of an ordered network, by {@link channelName}. */
type FifoVariables<L extends Processes, N extends AnyNetwork> = {
  readonly channels: RecordOf<
    ChannelName<L>,
    Schema.Schema<ReadonlyArray<[N["delay"]] extends [undefined] ? Messages<L> : Aged<Messages<L>>>>
  >
}

/** The ends of broken connections that have not noticed yet. `from` is the process at that end. */
type ConnectionVariables<L extends Processes> = {
  readonly broken: SetOf<Channel<ProcessNames<L>>>
}

/** The writes that a crash may lose, if any process has unforced fields. */
type UnforcedVariables<L extends Processes> = {
  readonly unforced: SetOf<Writes<L>>
}

/** The global clock and the offsets of the local clocks, if the clock has a horizon. */
type ClockVariables<L extends Processes> = {
  readonly clock: Schema.Int
  readonly offset: RecordOf<ProcessNames<L>, Schema.Int>
}

type HistoryVariables = {
  readonly history: Schema.Schema<History>
}

/**
 * The variables of the model that a system compiles into. If the network's ordering is not known statically, the type
 * has the variables of every ordering, and reading one that does not exist is an error during the check.
 *
 * | variable | content |
 * |---|---|
 * | `state` | the local state of each process |
 * | each observed field, each ghost | its value, by process |
 * | `status` | `"up"`, `"paused"`, `"down"`, `"wiped"` or `"stopped"`, by process |
 * | `timers` | the set timers, `{ _tag: "Timer", process, timer, at }`. `at` is `null` without a clock, the local due time with a horizon, and otherwise the ticks left, at least `-late` |
 * | `replies` | the set of replies, `{ _tag: "Reply", from, value }`. To count repeated replies, use a `history` |
 * | `cut` | `null`, or the side of the partition without the first process |
 * | `cutLinks` | the failed links, sorted, as `"from → to"` |
 * | `left` | the remaining budget of each fault and of `wrongSuspicions`: a number or `"unbounded"`. A group's `total` is under a key like `"crashStop of s1, s2"` |
 * | `leftOf` | the same by process, for the four process faults |
 * | `network` | on `unordered`: the messages in flight, `{ _tag: "Envelope", from, to, message }`, as a bag, or a set if duplication is unbounded. With a `delay` each has an `age`, at most `max` |
 * | `yet to arrive` | with unbounded duplication on `unordered`: the messages that must still arrive |
 * | `channels` | on `fifo` and `connections`: the queue of each `"from → to"`. With a `delay` its items are `{ _tag: "Aged", message, age }` |
 * | `broken` | on `connections`: the ends that have not noticed a break, `{ _tag: "Channel", from, to }`, where `from` owns the end |
 * | `unforced` | with unforced fields: the writes that a crash may lose, `{ _tag: "Unforced", process, before }`, for processes that can recover |
 * | `clock`, `offset` | with a horizon: the global clock, and the offset of each local clock |
 * | `history` | with a `recording`. If it records deliveries, bound duplication, or it grows forever |
 *
 * @category Type helpers
 */
export type SystemVariables<
  L extends Processes,
  N extends AnyNetwork = AnyNetwork,
  C extends Clock | undefined = undefined,
  R extends Recording | undefined = undefined,
  G extends Ghosts = {},
> =
  & CommonVariables<L>
  & ("unordered" extends N["order"] ? UnorderedVariables<L, N> : {})
  & ([Extract<N["order"], "fifo" | "connections">] extends [never] ? {} : FifoVariables<L, N>)
  & ("connections" extends N["order"] ? ConnectionVariables<L> : {})
  & ([Writes<L>] extends [never] ? {} : UnforcedVariables<L>)
  & ("horizon" extends keyof C ? ClockVariables<L> : {})
  & ([R] extends [undefined] ? {} : HistoryVariables)
  & {
    readonly [F in ObservedFields<L>]: StructOf<
      {
        readonly [E in L[number] as F extends ObservedOf<E["process"]> ? E["name"] : never]: Schema.Schema<
          StateOf<E["process"]>[F]
        >
      }
    >
  }
  & { readonly [F in keyof G & string]: RecordOf<G[F]["of"][number], G[F]["schema"]> }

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

/** The variables of the model that a blueprint compiles into, with their constructors; its initial state; and its actions. */
const compile = <V extends Variables>(plan: Blueprint) => {
  const variables = variablesOf(plan)
  const steps = new SystemSteps(plan)
  const system = new SystemActions(plan, steps)
  const { processes } = plan.definition
  const mayBeReduced = retainsDelivered(plan.definition.network) && rulesOf(processes).length > 0
  const redirection = mayBeReduced || earlierProcessesOf(processes).length > 0 ? new Redirection() : undefined
  const own = system.all(languageOf<any>(variables))
  const actions = redirection?.actions(own) ?? own
  const canDeliver = (s: AnyState) => !absenceTest("undeliverable", s, () => !steps.canDeliver(s))
  const obsolete = obsolescenceOf(plan, actions)
  const initial = initialOf(plan, variables) as Initial<V>
  return {
    // The set of variables depends on the fault model, which the types do not capture.
    language: languageOf(variables as V),
    initial,
    actions,
    redirection,
    assumptions: boundsOf(plan),
    parts: {
      ...(obsolete !== undefined && { obsolete }),
      messaging: (model: AnyModel) => messagingOf({ blueprint: plan, actions, initial }, model),
      fairnessRules: (model: AnyModel) => fairnessRules(plan, steps, actions, model),
      timing: {
        timers: [...new Set([...plan.processes.values()].flatMap(({ timers }) => Object.keys(timers)))],
        ...(plan.clock === undefined && !retainsDelivered(plan.definition.network) &&
          { canDeliver: redirection?.canDeliver(canDeliver) ?? canDeliver }),
      },
    },
    bounds: {
      ...(plan.clock?.horizon !== undefined && { goesOn: (s: AnyState) => system.continuesPastHorizon(s) }),
      ...(system.isBounded && { boundOf: (s: AnyState) => system.boundOf(s) }),
    },
  }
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
>(definition: SystemDefinition<L, N, C, R, G>): System<L, N, C, R, G> => systemOf(definition, false)

/** See {@link system}. Only a system for trace validation has all input aliases and all rules in its model. */
const systemOf = <
  const L extends Processes,
  N extends AnyNetwork,
  C extends Clock | undefined,
  R extends Recording | undefined,
  G extends Ghosts<AllStates<L>>,
>(definition: SystemDefinition<L, N, C, R, G>, isDeployed: boolean): System<L, N, C, R, G> => {
  const validated = blueprint(definition)
  const omission = isDeployed ? undefined : withoutAliases(definition.processes)
  const unaliased = omission?.processes ?? definition.processes
  const reduced = !isDeployed && retainsDelivered(definition.network) ? underRedelivery(unaliased) : undefined
  // A deployment reads the original definition, which keeps all inputs and rules.
  const modelled = reduced ?? omission?.processes
  const plan = modelled === undefined ? validated : blueprint({ ...definition, processes: modelled })
  type Of = SystemVariables<L, N, C, R, G>
  const compiled = compile<Of>(plan)
  const milestones = milestonesOf(plan)
  const remarks = remarksOf(plan)
  const mayBeUnexercised = shippedGoalsOf(plan)
  for (const [name, { discardedOnStart = [] }] of plan.processes) {
    for (const command of discardedOnStart) plan.warnings.add(warnOfDiscarded(name, undefined, command))
  }
  const symmetricSets = symmetricSetsOf(plan)
  /** The variants for eventual synchrony and for delivery tracking, compiled on demand. */
  const variants = new Map<string, typeof compiled>()
  const compiledFor = (
    needed: Pick<Blueprint, "isPatient" | "remembersArrivals" | "remembersIgnored">,
  ): typeof compiled => {
    if (!needed.isPatient && !needed.remembersArrivals) return compiled
    const key = JSON.stringify(needed)
    const other = variants.get(key) ?? compile<Of>({ ...plan, ...needed })
    variants.set(key, other)
    return other
  }
  const processes = definition.processes.map(({ name }) => name)
  const handlers = handlersOf(plan.definition)
  const shippedSettings = settingsIn(definition.processes)
  const rebuilt = new RebuiltSystems((processes, asDeployed) =>
    systemOf<L, N, C, R, G>({ ...definition, processes: processes as L }, isDeployed || asDeployed)
  )
  let clocked: Model<Of> | undefined
  const clockedModel = (): Model<Of> => {
    const loggedPlan = withLoggedClocks(plan)
    const { assumptions: _, language, parts: __, redirection: ___, ...compiled } = compile<Of>(loggedPlan)
    const { clocks, ...parts } = logged(plan, loggedPlan, language, compiled)
    return { ...language.model({ name: definition.name, ...parts, milestones, remarks }), processes, clocks }
  }
  const modelOf = (
    properties: Properties,
    constraint: ((state: State<Of>) => boolean) | undefined,
    isPatient: boolean,
  ): Model<Of> => {
    const remembersArrivals = retainsDelivered(definition.network) && dependsOnProgress(properties)
    const remembersIgnored = remembersArrivals && isPatient && Object.values(properties).some(isLiveness)
    const { actions, assumptions, bounds, initial, language, parts, redirection } = compiledFor({
      isPatient,
      remembersArrivals,
      remembersIgnored,
    })
    const shipped: ShippedRules<AnyModel> = {
      rules: rulesOf(reduced ?? definition.processes),
      corrections: correctionsOf(shippedSettings),
      earlier: earlierProcessesOf(definition.processes).map((settings) => ({
        ...settings,
        applyTo: (derived) =>
          redirection!.rebase(derived, own, rebuilt.earlier(settings, properties, isPatient), settings.release),
      })),
      ...(reduced !== undefined && {
        asDeployed: (derived) => redirection!.rebase(derived, own, rebuilt.deployed(unaliased, own, isPatient)),
      }),
    }
    const legacy = shipped.earlier.findLast(({ isExact, release }) => isExact && release === "0.5.0")
    const own: Model<Of> = {
      ...language.model({
        name: definition.name,
        initial,
        actions,
        properties,
        milestones,
        remarks,
        ...(constraint !== undefined && { constraint }),
      }),
      processes,
      handlers,
      ...(symmetricSets.length > 0 && { alike: symmetricSets }),
      ...bounds,
      assumptions: omission === undefined ? assumptions : [omission.assumption, ...assumptions],
      system: {
        ...parts,
        mayBeUnexercised,
        warnings: () => [...plan.warnings],
        ...(symmetricSets.length > 0 && { nameEncoding: nameEncodingOf(plan) }),
        ...(definition.obligations?.length && { obligations: definition.obligations }),
        ...(omission?.isRestricted === false && {
          withAliases: (derived) =>
            derived.actions === actions ? rebuilt.deployed(definition.processes, derived, isPatient) : undefined,
        }),
        ...(shippedSettings.length > 0 && { shipped }),
        ...(definition.options !== undefined && { options: definition.options }),
      },
      legacy: (current) => current === actions ? legacy?.applyTo(own) : undefined,
      withProperties: (properties) => modelOf(properties, constraint, isPatient),
      ...(plan.clock !== undefined && {
        withLoggedClocks: (current) => current === actions ? clocked ??= clockedModel() : undefined,
      }),
      ...(plan.clock === undefined && { patient: () => modelOf(properties, constraint, true) }),
    }
    return own
  }
  return {
    definition: withAlike(definition),
    ...compiled.language,
    model: (properties = {}, constraint) => modelOf(properties, constraint, false),
  }
}
