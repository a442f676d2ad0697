/**
 * # Progress after stabilization
 *
 * Partial synchrony (Dwork, Lynch and Stockmeyer, 1988) as a safety property, for fuzzing. At any time the step
 * `stabilize` ends the faults. From then on, messages are faster than any timer, timers fire in the order of their
 * deadlines, and the system must reach its goal within a bounded number of steps.
 *
 * A livelock violates that bound even if no state repeats, as with growing terms. Neither a lasso nor a terminal state
 * would show it.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Action,
  type AnyModel,
  type Channel,
  channelName,
  type Envelope,
  type Timer,
  variables,
} from "../src/index.ts"
import type { AnyState } from "../src/model/actions/action.ts"
import type { Update } from "../src/model/actions/update.ts"
import { validateLimits } from "../src/model/validation/whole-number.ts"
import { asLemma } from "./lemma.ts"

const Outage = Schema.Struct({
  of: Schema.Array(Schema.String),
  blocks: Schema.Literals(["incoming", "outgoing", "both"]),
})

/** A partition that outlasts stabilization: messages between these servers and the others are lost. */
type Outage = typeof Outage.Type

/** The progress that a system guarantees, and the assumptions under which it does. */
export interface Stabilization {
  /** False until the work is done; then true, or the leader's term. Servers that are `cutOff` need not take part. */
  readonly goal: (s: AnyState, cutOff: ReadonlyArray<string>) => boolean | number
  /** The time for which `goal` must keep its value, so that a leader must also stay in office. Default: 0. */
  readonly holdsFor?: number
  /** The maximum number of steps to the goal, once the delayed messages have drained. */
  readonly within: number
  /** The duration of a timer, in any unit. Default: all are equal. */
  readonly duration?: (timer: Timer, s: AnyState) => number
  /** The inputs that still occur, such as `vote`. The goal must not depend on them: a timer may come first. */
  readonly inputs?: ReadonlyArray<string>
  /** The maximum number of such inputs. Default: no limit. */
  readonly maxInputs?: number
  /** One or two of these servers may stay cut off from the others. Clients still reach them. */
  readonly servers?: ReadonlyArray<string>
  /** Whether progress is guaranteed from this state despite an outage. Default: always. */
  readonly tolerates?: (s: AnyState, outage: Outage) => boolean
}

const outagesOf = (servers: ReadonlyArray<string>): ReadonlyArray<Outage> =>
  [[], ...servers.flatMap((one, index) => [[one], ...servers.slice(index + 1, index + 2).map((next) => [one, next])])]
    .flatMap((of) => Outage.fields.blocks.literals.map((blocks) => ({ of, blocks })))

/** The extra steps that each delayed message may cause. */
const STEPS_PER_MESSAGE = 10

/** The argument of `deliver`: a message of an unordered network, or the channel of an ordered one. */
type Delivery = { readonly envelope: Envelope } | { readonly channel: Channel }

const keyOf = ({ process, timer }: Timer): string => `${process}.${timer}`

/**
 * Adds stabilization to the model of a system without a clock, on a network with bounded duplication. A failure
 * detector must not be `unreliable`.
 *
 * | property | meaning |
 * |---|---|
 * | `recovers` | the system does not stop short of its goal |
 * | `recoversInTime` | it takes at most `within` steps after stabilization |
 * | `mayRecover` | a run reaches the goal after stabilization |
 */
export const stabilizing = (
  model: AnyModel,
  {
    duration = () => 1,
    goal,
    holdsFor = 0,
    inputs = [],
    maxInputs = Infinity,
    servers = [],
    tolerates = () => true,
    within,
  }: Stabilization,
): AnyModel => {
  validateLimits({ maxInputs, within })
  const added = {
    /** Null until stabilization. */
    outage: Schema.NullOr(Outage),
    stableSteps: Schema.Int,
    stableTime: Schema.Int,
    stableInputs: Schema.Int,
    /** The value of `goal` when the last timer fired, and the time since which it has had that value. */
    lastGoal: Schema.Union([Schema.Boolean, Schema.Int]),
    goalSince: Schema.Int,
    /** The time at which each timer was set, unless that was before stabilization. */
    setAt: Schema.Record(Schema.String, Schema.Int),
  }
  const { action, always, deadlockFree, reachable } = variables(added)
  const isRunning = (s: AnyState): boolean => Object.values(s.status).every((one) => one === "up" || one === "stopped")
  const isDone = (s: AnyState): boolean => {
    if (s.outage === null || s.stableTime - s.goalSince < holdsFor || !isRunning(s)) return false
    const value = goal(s, s.outage.of)
    return value !== false && (holdsFor === 0 || value === s.lastGoal)
  }
  const deadlineOf = (s: AnyState, timer: Timer): number => (s.setAt[keyOf(timer)] ?? 0) + duration(timer, s)
  const isBlocked = ({ blocks, of }: Outage, { from, to }: Envelope | Channel): boolean =>
    of.includes(from) !== of.includes(to) && servers.includes(from) && servers.includes(to) &&
    blocks !== (of.includes(from) ? "incoming" : "outgoing")
  const deliver = (s: AnyState, args: Delivery): unknown => {
    if (!isBlocked(s.outage, "envelope" in args ? args.envelope : args.channel)) {
      return model.actions["deliver"].run(s, args)
    }
    if ("envelope" in args) return { network: { remove: [args.envelope] } }
    const name = channelName(args.channel)
    return s.channels[name].length > 0 && { channels: { [name]: [] } }
  }
  const { processes = [] } = model
  const channels = processes.flatMap((from) => processes.map((to): Channel => ({ _tag: "Channel", from, to })))
  /** One delivery per message in flight. */
  const inFlight = (s: AnyState): ReadonlyArray<Delivery> =>
    "network" in model.variables
      ? Array.from<Envelope, Delivery>(s.network, (envelope) => ({ envelope }))
      : channels.flatMap((channel) => s.channels[channelName(channel)].map(() => ({ channel })))
  const allowanceIn = (s: AnyState): number => STEPS_PER_MESSAGE * inFlight(s).length
  const hasUnnoticedBreak = (s: AnyState): boolean =>
    "broken" in model.variables && [...s.broken].some((end) => model.actions["closed"].run(s, { end }))
  /** A deferred message may be waiting for a timer. */
  const isIdle = (s: AnyState): boolean => !inFlight(s).some((one) => deliver(s, one)) && !hasUnnoticedBreak(s)
  /** A wrong suspicion is a fault, so it no longer occurs. */
  const fire = (s: AnyState, timer: Timer): Update | false => {
    const update = model.actions["timeout"].run(s, { timer }) as Update | false
    return update && update["left"]?.wrongSuspicions === undefined && update
  }
  /** A failure detector holds back the timer that is named after a running process. */
  const isHeldBack = (s: AnyState, timer: Timer): boolean => processes.includes(timer.timer) && !fire(s, timer)

  /** The step of an action after stabilization. */
  const stableRun = (name: string, { fault, run }: Action<any>): Action<any>["run"] => {
    if (name === "deliver") return deliver
    if (name === "timeout") {
      return (s, args) => {
        const deadline = deadlineOf(s, args.timer)
        const isNext = [...s.timers].every((other) => deadlineOf(s, other) >= deadline || isHeldBack(s, other))
        const update = isNext && isIdle(s) && isRunning(s) && !isDone(s) && fire(s, args.timer)
        if (!update) return false
        const stableTime = Math.max(deadline, s.stableTime)
        const lastGoal = goal(s, s.outage.of)
        return { ...update, stableTime, ...lastGoal !== s.lastGoal && { lastGoal, goalSince: s.stableTime } }
      }
    }
    const input = name.split(".").slice(1).at(-1)
    if (fault !== undefined || (input !== undefined && !inputs.includes(input))) return () => false
    if (input === undefined || maxInputs === Infinity) return run
    return (s, args) => {
      const update = s.stableInputs < maxInputs && run(s, args)
      return update && { ...update, stableInputs: s.stableInputs + 1 }
    }
  }

  const guarded = (name: string, original: Action<any>): Action<any> => {
    const run = stableRun(name, original)
    return {
      ...original,
      run: (s, args) => {
        if (s.outage === null) return original.run(s, args)
        const update = run(s, args) as Update | false
        if (!update) return false
        const now = update["stableTime"] ?? s.stableTime
        const setAt = { ...s.setAt }
        for (const timer of update["timers"]?.add ?? []) setAt[keyOf(timer)] = now
        // When the first timer fires, all delayed messages have drained but the deferred ones, which keep their allowance.
        const steps = name === "timeout" && s.stableTime === 0 ? -allowanceIn(s) : s.stableSteps
        return { ...update, setAt, stableSteps: 1 + steps }
      },
    }
  }

  const stabilize = action(
    { outage: outagesOf(servers) },
    (s: AnyState, { outage }): {} | false =>
      s.outage === null && (outage.of.length === 0 || tolerates(s, outage)) &&
      { outage, stableSteps: 0 - allowanceIn(s), cut: null, cutLinks: [] },
  )
  const description = "after stabilization no fault occurs, and timers fire in order once no message can be delivered"
  // A budget excuses no terminal state here, and the derived models would lack the new variables.
  const { boundOf: _, patient: __, withProperties: ___, ...base } = model
  return {
    ...base,
    variables: { ...model.variables, ...added },
    initial: model.initial.map((state) => ({
      ...state,
      outage: null,
      stableSteps: 0,
      stableTime: 0,
      stableInputs: 0,
      lastGoal: false,
      goalSince: 0,
      setAt: {},
    })),
    actions: {
      ...Object.fromEntries(
        Object.entries<Action<any>>(model.actions).map(([name, one]) => [name, guarded(name, one)]),
      ),
      stabilize,
    },
    properties: {
      ...model.properties,
      recovers: deadlockFree((s) => s.outage === null || isDone(s)),
      recoversInTime: asLemma(always((s) => s.stableSteps <= within)),
      mayRecover: reachable(isDone),
    },
    assumptions: [...model.assumptions ?? [], { kind: "guard", description }],
  }
}
