/**
 * The runs of a system as one of its processes sees them, with the reference's response to each event.
 *
 * @module
 */
import * as fc from "fast-check"
import type { AnyModel } from "../../../src/model/model.ts"
import { asIndependentAs } from "../../../src/model/reduction/order-independent.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { TraceStep } from "../../../src/model/trace.ts"
import { invalid, oneOf, withKnownKeys } from "../../../src/model/validation/definition.ts"
import { copyOf } from "../../../src/model/values/snapshots.ts"
import type { Processes, ProcessNamed, SystemDefinition } from "../../../src/system/blueprint.ts"
import { effectsOf } from "../../../src/system/compile/effects.ts"
import { unqueued } from "../../../src/system/environment/in-flight.ts"
import { channelName } from "../../../src/system/environment/network.ts"
import {
  type AnyProcess,
  ignore,
  type InputsOf,
  type MessageOf,
  recovered,
  type ReplyOf,
  type StateOf,
  type TimerOf,
} from "../../../src/system/process/process.ts"
import { react } from "../../../src/system/process/reaction.ts"
import { loggedModel } from "../../oracle/traces/logged-model.ts"
import { goalsOf } from "../must-reach.ts"
import type { CoverageScope } from "../walk-coverage.ts"
import { BehaviourArbitrary, type BehaviourOptions, type CoveringArbitrary } from "./behaviours.ts"
import { DirectRuns, type Projection } from "./direct-runs.ts"
import { roleWalks } from "./role-walk.ts"
import { SKIP, ticksToTimer, withTimeSkip } from "./time-skip.ts"

type InputEvent<Name, Args> = {
  readonly _tag: "Input"
  readonly input: Name
  readonly args: Args & { readonly [name: string]: unknown }
}

/**
 * The events of the inputs `I`. The one with an empty name never occurs. It lets the branch that handles an unknown
 * input read the event, whose type would otherwise be `never` there.
 */
type InputEvents<I> = [keyof I] extends [never] ? InputEvent<string, unknown>
  : { [name in keyof I & string]: InputEvent<name, I[name]> }[keyof I & string] | InputEvent<"", unknown>

/**
 * What happens to a process. `Start` begins each run, and recurs if a blank process replaces this one. `Restart` is a
 * crash and the recovery from it: memory and timers are gone, and the disk is intact.
 *
 * @typeParam I - the arguments of each input. By default, any input may have any arguments.
 * @category Model-based testing
 */
export type RoleEvent<P = AnyProcess, I = {}> =
  | { readonly _tag: "Start" }
  | { readonly _tag: "Message"; readonly from: string; readonly message: MessageOf<P> }
  | { readonly _tag: "Timer"; readonly timer: TimerOf<P> }
  | InputEvents<I>
  | { readonly _tag: "Closed"; readonly from: string }
  | { readonly _tag: "Restart" }

/**
 * An event of a process, and the reference's response to it.
 *
 * @category Model-based testing
 */
export interface RoleStep<P = AnyProcess, I = {}> {
  readonly event: RoleEvent<P, I>
  /** The process's own clock, in ticks; 0 in a system without a clock. */
  readonly now: number
  /** The messages of this step, in order. */
  readonly sends: ReadonlyArray<{ readonly to: string; readonly message: MessageOf<P> }>
  /** The replies of this step to the process's client, in order. */
  readonly replies: ReadonlyArray<ReplyOf<P>>
  /** All timers that are pending afterwards, each with the `now` at which it is due; `null` without a clock. */
  readonly timers: { readonly [timer in TimerOf<P>]?: number | null }
  /** The state afterwards. */
  readonly state: StateOf<P>
}

type WithKnownName<E> = E extends { readonly name: infer N } ? string extends N ? never : E : never

/** The process of a name. One whose name is any `string`, such as a Paxos acceptor, counts only if no other fits. */
type Role<L extends Processes, N extends string> = N extends WithKnownName<L[number]>["name"]
  ? ProcessNamed<ReadonlyArray<WithKnownName<L[number]>>, N>
  : ProcessNamed<L, N>

type Step = Pick<TraceStep, "action" | "parameters">

type Definition = SystemDefinition<Processes, any, any, any, any>

/** The event that a step of the system is for one process, if any. */
const eventOf = (
  { network }: Definition,
  role: string,
  { inputs }: AnyProcess,
  step: Step,
  before: any,
): RoleEvent | false => {
  const { channel, end, envelope, process, timer } = step.parameters as any
  // To the process, a crash within a step is the whole step, whose output is lost, and then a crash.
  const action = step.action?.replace(/And(Crash|Stop)$/, "")
  switch (action) {
    case undefined:
      return { _tag: "Start" }
    case "replace":
      return process === role && { _tag: "Start" }
    case "restart":
      return process === role && { _tag: "Restart" }
    case "timeout":
      return timer.process === role && { _tag: "Timer", timer: timer.timer }
    case "closed":
      return end.from === role && { _tag: "Closed", from: end.to }
    case "deliver":
    case "redeliver": {
      const { from, message, to } = envelope ?? unqueued(network, channel, before.channels[channelName(channel)][0])
      return to === role && { _tag: "Message", from, message }
    }
    default: {
      const input = [step.action!, action].filter((name) => name.startsWith(`${role}.`))
        .map((name) => name.slice(role.length + 1)).find((name) => Object.hasOwn(inputs, name))
      return input !== undefined && { _tag: "Input", input, args: step.parameters }
    }
  }
}

const copied = <A>(value: A): A => typeof value === "object" && value !== null ? copyOf(value, copied) as A : value

const textOf = (steps: ReadonlyArray<RoleStep>): string =>
  steps.map(({ event, now }) => `\n  ${now === 0 ? "" : `at ${now}: `}${JSON.stringify(event)}`).join("") + "\n"

/** Projects a run on one process. */
const projection = (definition: Definition, role: string): Projection<ReadonlyArray<RoleStep>> => {
  const { clock } = definition
  const processes = new Map(definition.processes.map(({ name, process }) => [name, process]))
  const process = processes.get(role)!
  const timers = new Map<string, number | null>()
  const steps: Array<RoleStep> = []
  const rate = clock?.rate?.min ?? 1
  let now = 0
  // The model's copy may have its keys in another order, on which the order of the sends can depend.
  let { state } = process.start
  const isDue = (timer: string) => (timers.get(timer) ?? Infinity) <= now
  const add = (step: Step, before: any, after: any): void => {
    // Without a horizon the state has only relative times, so the ticks are counted here.
    if (clock?.horizon !== undefined) now = after.clock + after.offset[role]
    else if (step.action === "tick") now += (step.parameters as any).by?.[role] ?? rate
    else if (step.action === SKIP) now += ticksToTimer(before, clock) * rate
    const event = eventOf(definition, role, process, step, before)
    if (event === false) return
    if (event._tag === "Start" || event._tag === "Restart") timers.clear()
    if (event._tag === "Restart") state = recovered(process, state)
    const reaction = event._tag === "Start"
      ? process.start
      : event._tag === "Closed" && process.closed === undefined
      ? ignore
      : react(role, process, state, event, { now, isDue, ..."from" in event && { from: event.from } })
    if (reaction._tag === "Next") state = reaction.state
    const effects = effectsOf(processes, role, reaction._tag === "Next" ? reaction.commands : [])
    if (event._tag === "Timer") timers.delete(event.timer)
    for (const [timer, ticks] of effects.timers) {
      if (ticks === null) timers.delete(timer)
      else timers.set(timer, clock === undefined ? null : now + ticks)
    }
    // A copy, so that the code under test cannot change the model's values.
    steps.push(copied({
      event,
      now,
      sends: effects.sent.map(({ message, to }) => ({ to, message })),
      replies: effects.replies.map(({ value }) => value),
      timers: Object.fromEntries(timers),
      state,
    }))
  }
  return { add, value: Object.defineProperty(steps, fc.toStringMethod, { value: () => textOf(steps) }) }
}

/** Keeps the disk of the process intact, since no event could tell another implementation which writes it has lost. */
const withIntactDisk = (model: AnyModel, role: string): AnyModel => {
  const lose = model.actions["loseUnforced"]
  if (lose === undefined) return model
  const run: typeof lose.run = (s, args) => args.write.process !== role && lose.run(s, args)
  return { ...model, actions: { ...model.actions, loseUnforced: { ...lose, run } } }
}

/** The goals of a role: its inputs, its recoveries and its handlers, and that each message of the system is sent. */
const scopeOf = (model: AnyModel, role: string, { inputs }: AnyProcess): CoverageScope => {
  const { actions, milestones } = goalsOf(model)
  const own = new Set(["replace", ...Object.keys(inputs).map((input) => `${role}.${input}`)])
  const others = new Set(model.processes!.filter((name) => name !== role))
  const { subjects } = systemPartsOf(model)
  return {
    goals: {
      // Every process can restart, so that is a gap even if the system has no crashes.
      actions: [...actions.filter((action) => own.has(action)), "restart"],
      milestones: milestones.filter((name) => !others.has(subjects!.get(name)!)),
    },
    counts: ({ action, parameters }) => action.startsWith(`${role}.`) || parameters["process"] === role,
  }
}

/**
 * Generates the runs of a system as the process `role` sees them, to test a port of that role. Feed each event to the
 * port, and compare its response with the step's. A run has the messages that the reference ignores, but no input that
 * it rejects, and no message while it defers that message. It shrinks to another run of the system.
 *
 * The steps include the reference's harmless choices, such as whether it responds to a stale request, so a correct but
 * independent implementation usually differs from them. Test one with its kit in `touchstone/conformance`.
 *
 * @param options - `depth` is the maximum number of steps of the whole system in a run; 100 by default. `mustReach`
 *   lists goals that the runs must be able to reach. With the default `scheduler`, `swarm`, the ticks of waiting for a
 *   timer do not count as steps. `focused` aims more faults at the role, and is far faster on a large system, but does
 *   not audit the purity of the handlers.
 * @returns the arbitrary. Its `unseen` lists the inputs, recoveries and handlers of the role that no run has exercised
 *   so far, and the messages that no process has sent.
 * @throws a ModelError if the system has no such process, or an option is invalid; NotAsExpected for `mustReach`.
 *
 * @example
 * ```ts
 * import * as fc from "fast-check"
 * import { unordered } from "touchstone"
 * import { stepsOf } from "touchstone/fast-check"
 * import { optimisticLock } from "touchstone/lock"
 *
 * const reference = optimisticLock({ updates: [1], maxAttempts: 1, network: unordered() })
 * const [steps] = await fc.sample(stepsOf(reference, "c1"), { numRuns: 1 })
 * steps[0].sends // => [{ to: "store", message: { _tag: "Read" } }]
 * ```
 *
 * @category Model-based testing
 */
export const stepsOf = <const L extends Processes, N extends L[number]["name"]>(
  system: { readonly definition: SystemDefinition<L, any, any, any, any>; readonly model: () => AnyModel },
  role: N,
  options: Pick<BehaviourOptions, "depth" | "mustReach"> & { readonly scheduler?: "swarm" | "focused" } = {},
): CoveringArbitrary<ReadonlyArray<RoleStep<Role<L, N>, InputsOf<Role<L, N>>>>> => {
  const { definition } = system
  if (definition === undefined) throw invalid("stepsOf(…) takes a system, not its model")
  const names = definition.processes.map(({ name }) => name)
  if (!names.includes(role)) throw invalid(`there is no process ${role}; expected one of: ${names.join(", ")}`)
  withKnownKeys("the options of stepsOf(…)", options, ["depth", "mustReach", "scheduler"])
  const scheduler = oneOf("scheduler", options.scheduler ?? "swarm", ["swarm", "focused"])
  const { clock, network, processes } = definition
  const given = system.model()
  const logged = withIntactDisk(loggedModel(given).model, role)
  const model = asIndependentAs(given, clock === undefined ? logged : withTimeSkip(logged, clock, network))
  const scope = scopeOf(logged, role, processes[names.indexOf(role)].process)
  const project = () => projection(definition, role) as Projection<any>
  const { scheduler: _, ...limits } = options
  if (scheduler === "focused") return new DirectRuns(model, limits, { role, scope, project })
  const walkOf = roleWalks(model, role, clock)
  return new BehaviourArbitrary(model, limits, { stutters: true, walkOf, scope }).mapCovering(({ steps }) => {
    const { add, value } = project()
    steps.forEach((step, at) => add(step, steps[at - 1]?.state, step.state))
    return value
  })
}
