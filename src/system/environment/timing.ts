/**
 * Timing assumptions: guards on the timers of a system. They hold from the first step on, so safety properties are
 * checked under them too. Every report lists them.
 *
 * @module
 */
import { Record } from "effect"
import type { Action, Actions, AnyState } from "../../model/actions/action.ts"
import type { AnyModel, Assumption, Model } from "../../model/model.ts"
import { rewrapping } from "../../model/rewrapping.ts"
import { systemPartsOf, withSystemParts } from "../../model/system-parts.ts"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { isTrue } from "../../model/validation/predicates.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { show } from "../../model/values/show.ts"
import type { State } from "../../model/variables/variable.ts"
import { BACKLOG, type BacklogArgument } from "./backlog.ts"
import type { Timer } from "./clock.ts"

type StateOfModel<M> = M extends Model<infer V, any> ? State<V> : never

/** The actions by which a timer fires. */
const TIMEOUTS: ReadonlySet<string> = new Set(["timeout", "timeoutAndCrash", "timeoutAndStop"])

interface TimeoutArguments extends BacklogArgument {
  readonly timer: Timer
}

/** Returns the arguments with which a timer fires in a state, or false if it may not fire. */
type Guard = (s: AnyState, args: TimeoutArguments) => TimeoutArguments | false

/** Applies a guard to a model and to every model derived from it. The guard may depend on that model. */
const guarding = (
  given: AnyModel,
  descriptions: ReadonlyArray<string>,
  guardOf: (model: AnyModel) => Guard,
): AnyModel => {
  const stated = descriptions.map((description): Assumption => ({ kind: "guard", description }))
  // `variant` recognises an unchanged model by the identity of its actions.
  const guardedActions = new WeakMap<object, Actions<any>>()
  const guarded = (model: AnyModel): AnyModel => {
    const { actions, assumptions = [] } = model
    const admit = guardOf(model)
    const guard = (timeout: Action<any>): Action<any> => ({
      ...timeout,
      run: (s, args: TimeoutArguments) => {
        const admitted = admit(s, args)
        return admitted && timeout.run(s, admitted)
      },
    })
    if (!guardedActions.has(actions)) {
      guardedActions.set(actions, Record.map(actions, (one, name) => TIMEOUTS.has(name) ? guard(one) : one))
    }
    return {
      ...model,
      actions: guardedActions.get(actions)!,
      assumptions: [...assumptions, ...stated],
      ...rewrapping(model, guarded),
    }
  }
  return guarded(given)
}

/** Records `longTimeouts` in a model and in every model derived from it. */
const markedAsLong = (model: AnyModel, backlog: number | undefined): AnyModel => {
  const smallest = Math.min(systemPartsOf(model).longTimeouts?.backlog ?? Infinity, backlog ?? Infinity)
  return {
    ...withSystemParts(model, { longTimeouts: smallest === Infinity ? {} : { backlog: smallest } }),
    ...rewrapping(model, (rebuilt) => markedAsLong(rebuilt, backlog)),
  }
}

const backlogText = (backlog: number): string =>
  `such a timeout leaves at most ${backlog} ${backlog === 1 ? "copy" : "copies"} of a waiting message in flight; ` +
  "further copies are lost"

const requireTimers = (caller: string, model: AnyModel): void => {
  if (model?.processes !== undefined && "timeout" in model.actions) return
  throw invalid(`${caller} needs the model of a system with timers, which ${model?.name ?? show(model)} is not`)
}

/**
 * Adds a timing assumption to a system's model: a timer fires only when `mayFire` is true. A timer whose condition
 * stays false never fires. With a clock, time does not pass while such a timer is overdue.
 *
 * In `mayFire`, test the network with `isQuiet(s)` or `s.network.some(pattern)`, which stop reading at the first
 * message. `s.network.size` and `Object.values(s.channels)` read all messages, so the guard runs in almost every state.
 *
 * @param description - a description of the assumption, for reports.
 * @param mayFire - a pure function of the state and the timer.
 * @throws {@link InvalidDefinition} if the model is not that of a system with timers, or an argument is missing.
 *
 * @example A server that does not give up while its client still has something in flight.
 * ```ts
 * import { check, isQuiet, machine, named, system, timersWhen, unordered } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const Hello = Schema.TaggedStruct("Hello", {})
 * const { cancelTimer, next, process, send, setTimer } = machine({
 *   volatile: { gaveUp: Schema.Boolean },
 *   messages: Hello,
 *   timers: ["wait"],
 * })
 * const server = process({
 *   initial: { gaveUp: false },
 *   start: (state) => next(state, send("server", Hello.make({})), setTimer("wait")),
 *   receive: { Hello: (state) => next(state, cancelTimer("wait")) },
 *   timers: { wait: () => next({ gaveUp: true }) },
 * })
 * const { always, model } = system({ name: "waiting", processes: [named("server", server)], network: unordered() })
 * const waits = model({ waits: always((s) => !s.state.server.gaveUp) })
 * Effect.runSync(check(waits)).verdict // => "violated"
 * Effect.runSync(check(timersWhen(waits, "timers fire only on a quiet network", isQuiet))).verdict // => "holds"
 * ```
 *
 * @category Time
 */
export const timersWhen = <M extends AnyModel>(
  model: M,
  description: string,
  mayFire: (state: StateOfModel<M>, timer: Timer) => boolean,
): M => {
  requireTimers("timersWhen", model)
  if (typeof description !== "string" || description.trim() === "" || typeof mayFire !== "function") {
    throw invalid(
      "timersWhen takes a model, a description of the assumption for reports, and a function (state, timer) => boolean",
    )
  }
  return guarding(
    model,
    [description],
    () => (s, args) => isTrue("the condition of timersWhen", mayFire(s, args.timer)) && args,
  ) as M
}

/**
 * Assumes that there are no premature timeouts in a system without a clock: a timer fires only when no message can be
 * delivered. Unlike {@link eventuallySynchronous}, this holds from the start, so it affects invariants too.
 *
 * Retransmissions then pile up only while they cannot be delivered: their receiver is down, paused or cut off, or defers
 * them. A heartbeat to a process that may crash still makes the state space infinite, unless you give a `backlog`.
 *
 * @param options - `timers` names the timers that are long; all by default. `backlog` bounds the copies of each waiting
 *   message: when a long timer fires, all but the first `backlog` copies are lost, even on a reliable network. There is
 *   no bound by default, because it hides a bug that needs more copies. Messages that differ in a field, such as a
 *   sequence number, are not copies.
 * @throws {@link InvalidDefinition} if the model is not that of a system with these timers, if it has a clock or
 *   unbounded duplication on an unordered network, or if `backlog` is not a positive integer.
 *
 * @example Two proposers of Paxos with unbounded ballots decide, if neither times out in the middle of a round.
 * ```ts
 * import { check, fifo, longTimeouts, view } from "touchstone"
 * import { majority, singleDecreePaxos } from "touchstone/consensus"
 * import { Effect } from "effect"
 *
 * const { eventually, model } = singleDecreePaxos({
 *   proposals: [{ value: "v1", rounds: "unbounded" }, { value: "v2", rounds: "unbounded" }],
 *   quorums: majority(["a1"]),
 *   network: fifo(),
 * })
 * const decides = model({ decides: eventually((s) => s.decided.p1 !== null || s.decided.p2 !== null) })
 * const ballots = { difference: ["ballot", "highest", "promised"], multiplesOf: 2, nothing: ["begun"] }
 * Effect.runSync(check(view(longTimeouts(decides), ballots))).verdict // => "holds"
 * ```
 *
 * @example Heartbeats pile up while their receiver is paused, unless a backlog bounds them.
 * ```ts
 * import { check, longTimeouts, machine, named, system, unordered } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const Beat = Schema.TaggedStruct("Beat", {})
 * const { next, process, send, setTimer } = machine({ messages: Beat, timers: ["beat"] })
 * const beat = () => next({}, send("standby", Beat.make({})), setTimer("beat"))
 * const primary = process({ initial: {}, start: beat, timers: { beat } })
 * const listening = machine({ volatile: { heard: Schema.Boolean }, messages: Beat })
 * const standby = listening.process({ initial: { heard: false }, receive: { Beat: () => listening.next({ heard: true }) } })
 * const processes = [named("primary", primary), named("standby", standby)] as const
 * const { eventually, model } = system({ name: "heartbeat", processes, network: unordered(), faults: { pause: 1 } })
 * const hears = model({ hears: eventually((s) => s.state.standby.heard) })
 * Effect.runSync(check(longTimeouts(hears), { maxStates: 100 })).verdict // => "incomplete"
 * Effect.runSync(check(longTimeouts(hears, { backlog: 2 }))).verdict // => "holds"
 * ```
 *
 * @category Time
 */
export const longTimeouts = <M extends AnyModel>(
  model: M,
  options: { readonly timers?: ReadonlyArray<string>; readonly backlog?: number } = {},
): M => {
  requireTimers("longTimeouts", model)
  const { backlog, timers } = withKnownKeys("the options of longTimeouts", options, ["timers", "backlog"])
  const { timing } = systemPartsOf(model)
  if (timing?.canDeliver === undefined) {
    throw invalid(
      "tick" in model.actions
        ? `${model.name} has a clock, so longTimeouts does not apply; give the network a delay and the timers a length`
        : `in ${model.name} duplication is unbounded, so a message can always be delivered and no long timeout would fire; bound it, or use eventuallySynchronous`,
    )
  }
  if (timers !== undefined && (!Array.isArray(timers) || timers.length === 0)) {
    throw invalid(`the timers of longTimeouts are ${show(timers)}; list at least one name, or leave the option out`)
  }
  const unknown = timers?.find((name) => !timing.timers.includes(name))
  if (unknown !== undefined) {
    throw invalid(`${model.name} has no timer ${show(unknown)}; expected one of: ${timing.timers.join(", ")}`)
  }
  if (backlog !== undefined) wholeNumber("the backlog of longTimeouts", backlog, 1)
  const which = timers === undefined ? "timeouts are" : `the timeouts ${timers.join(", ")} are`
  const description = `${which} longer than a round trip: they fire only when no message can be delivered`
  return guarding(
    markedAsLong(model, backlog),
    [description, ...backlog === undefined ? [] : [backlogText(backlog)]],
    (derived) => {
      // A rebuilt model has other variables or rules, and so a test of its own.
      const canDeliver = systemPartsOf(derived).timing?.canDeliver
      return (s, args) => {
        if (timers?.includes(args.timer.timer) === false) return args
        if (canDeliver?.(s) !== false) return false
        // An outer `longTimeouts` may have passed a backlog already.
        return backlog === undefined ? args : { ...args, [BACKLOG]: Math.min(backlog, args[BACKLOG] ?? Infinity) }
      }
    },
  ) as M
}
