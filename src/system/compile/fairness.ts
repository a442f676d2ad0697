/**
 * The fairness that a system compiles into. The table at the type `System` is the definition, and this file implements
 * it: a system assumes everything in that table, and nothing else.
 *
 * The actions declare a first approximation (`ACTION_FAIRNESS` in `actions.ts`). The rules here correct it wherever an
 * assumption is about a message or a timer rather than about an instance of an action. They add nothing to the state.
 *
 * @module
 */
import type { Action, Actions, AnyState } from "../../model/actions/action.ts"
import { FAULT } from "../../model/actions/update.ts"
import type { AnyModel } from "../../model/model.ts"
import type { EnabledStep, FairnessRules, Obligation, StepFairness } from "../../model/properties/fairness-rules.ts"
import type { Blueprint } from "../blueprint.ts"
import type { Timer } from "../environment/clock.ts"
import { type DeliveryTracker, retainsDelivered } from "../environment/delivery-tracking.ts"
import { ageOf, type InFlight, unqueued } from "../environment/in-flight.ts"
import { type Channel, channelName, type Envelope } from "../environment/network.ts"
import { STANDARD_FAIRNESS } from "../environment/standard-fairness.ts"
import type { SystemGuards } from "./guards.ts"
import { Horizon } from "./horizon.ts"
import type { SystemSteps } from "./step.ts"

/** The obligation of states and steps that depend on time beyond the horizon. No step at the horizon discharges it. */
const TIME_PASSES: Obligation = { action: "tick", parameters: {}, strength: "strong" }

/** The obligation to deliver a message. It omits the age, since delivery at any age discharges it. */
const delivery = ({ from, message, to }: Envelope): Obligation => ({
  action: "deliver",
  parameters: { envelope: { _tag: "Envelope", from, to, message } },
  strength: "strong",
})

/** The condition that a copy of a message is sent without being tracked in the variable `yet to arrive`. */
const untrackedCopy = (envelope: Envelope): Obligation => ({ ...delivery(envelope), action: "send" })

/** The rules of one system, for the model in which it is checked. */
class SystemFairness {
  readonly #plan: Blueprint
  readonly #guards: SystemGuards
  /** Present if untracked copies must be distinguished from duplicates, which stop when the other faults do. */
  readonly #copies: DeliveryTracker | undefined
  readonly #compiled: Actions<any>
  readonly #model: AnyModel
  readonly #horizon: Horizon | undefined
  /** The processes that may be paused. */
  readonly #pausing: ReadonlyArray<string>
  /** Whether infinitely many messages can disappear. If not, a channel that keeps moving delivers each of them. */
  readonly #losesForever: boolean
  /** Whether a message may never reach its minimum delay. */
  readonly #mayStayYoung: boolean

  constructor(plan: Blueprint, steps: SystemSteps, compiled: Actions<any>, model: AnyModel) {
    const { clock, definition: { network }, faults } = plan
    this.#plan = plan
    this.#guards = steps.guards
    this.#compiled = compiled
    this.#model = model
    this.#horizon = clock?.horizon === undefined ? undefined : new Horizon(plan, steps.guards)
    this.#pausing = faults.find(({ kind }) => kind === "pause")?.of ?? []
    this.#losesForever = network.loss === "unbounded" || network.disconnects === "unbounded" ||
      faults.some(({ kind, total }) => total === "unbounded" && (kind === "crashRecovery" || kind === "replacement"))
    this.#copies = model.assumes === undefined ? undefined : steps.deliveries
    // A variant may have guarded `deliver`; then it is unknown whether the message could ever be delivered.
    this.#mayStayYoung = (network.delay?.min ?? 0) > 0 && (this.#losesForever || this.#horizon !== undefined) &&
      model.actions["deliver"] === compiled["deliver"]
  }

  rules(): FairnessRules {
    const horizon = this.#horizon
    // The checker calls `step` and `pending` in every state, so they are left out where they would add nothing.
    const hasSteps = "timeout" in this.#compiled || this.#losesForever || this.#copies !== undefined ||
      horizon !== undefined
    const hasPending = this.#pausing.length > 0 || this.#mayStayYoung || horizon !== undefined
    const due = this.#plan.names.flatMap((name) => this.#dueInputs(name))
    const described = [...STANDARD_FAIRNESS.flatMap(([actions]) => actions), ...due].filter((name) => this.#isOwn(name))
    const detector = this.#plan.detector !== undefined && this.#isOwn("timeout")
    return {
      refine: (declared) => this.#refine(declared),
      ...(hasSteps && { step: (step: EnabledStep) => this.#step(step) }),
      ...(hasPending && { pending: (s: AnyState) => this.#pending(s) }),
      ...(horizon !== undefined && {
        hiddenBy: (s: AnyState) => horizon.dependents(s).size > 0 ? "the horizon of the clock" : undefined,
      }),
      described,
      descriptions: [
        ...STANDARD_FAIRNESS.filter(([actions]) => actions.some((name) => described.includes(name))).map((
          [, description],
        ) => description),
        ...horizon === undefined
          ? []
          : ["a reaction that is the same at sampled times beyond the horizon stays the same"],
        ...detector ? ["a watched process that stays down is suspected"] : [],
        ...due.length === 0 ? [] : [`these inputs eventually occur unless they are ignored: ${due.join(", ")}`],
      ],
    }
  }

  /** Whether an action has the fairness that the system gave it. A variant may have given it another, or none. */
  #isOwn(name: string): boolean {
    const fairness = this.#compiled[name]?.fairness
    return fairness !== undefined && (this.#model.actions[name] as Action<any> | undefined)?.fairness === fairness
  }

  #dueInputs(process: string): ReadonlyArray<string> {
    return Object.entries(this.#plan.processes.get(process)!.inputs)
      .flatMap(([input, { isDue }]) => isDue === true ? `${process}.${input}` : [])
      .filter((name) => this.#isOwn(name))
  }

  #refine(declared: Obligation): ReadonlyArray<Obligation> {
    const { action, parameters: { envelope, timer } } = declared
    if (!this.#isOwn(action)) return [declared]
    if (action === "timeout") return [this.#firing(timer as Timer)]
    // In an ordered network, the declared obligation is that of a channel.
    if (action !== "deliver" || envelope === undefined) return [declared]
    // Time waits for a message of the greatest age, so younger copies must not be delivered in its place forever.
    const isOldest = ageOf(envelope as InFlight) === this.#plan.definition.network.delay?.max
    return [delivery(envelope as Envelope), ...isOldest ? [{ ...declared, strength: "weak" } as const] : []]
  }

  /**
   * The obligation that a timer fires, regardless of its deadline. It is strong, since pauses and timing assumptions
   * disable a timer only temporarily. For a detector's timer it is weak, since the detector may miss any number of
   * brief outages.
   */
  #firing(timer: Timer): Obligation {
    const isWeak = !this.#plan.isPatient && this.#guards.watchedBy(timer) !== undefined
    return { action: "timeout", parameters: { timer: { ...timer, at: null } }, strength: isWeak ? "weak" : "strong" }
  }

  #step({ action, parameters, state: s, update }: EnabledStep): StepFairness {
    const isDelivery = action === "deliver" && this.#isOwn(action)
    // A channel that delivers forever may still lose one message each time, so each message has its own obligation.
    const channel = isDelivery && this.#losesForever ? parameters["channel"] as Channel | undefined : undefined
    const head = channel && unqueued(this.#plan.definition.network, channel, s.channels[channelName(channel)][0])
    const delivered = isDelivery ? parameters["envelope"] as Envelope | undefined : undefined
    const isFault = update[FAULT] === true
    const isDuplicate = this.#copies !== undefined && isFault && delivered !== undefined
    // Wrong suspicions are optional, but an unreliable detector stays unreliable until the network is synchronous.
    const isWrongSuspicion = action === "timeout" && isFault && this.#plan.detector?.kind === "unreliable" &&
      !this.#plan.isPatient
    // A step that would differ at a later time cannot repeat forever at the horizon.
    const dependents = this.#horizon?.dependents(s)
    const dependsOnTime = Object.keys(update["state"] ?? {}).some((process) => dependents?.has(process) === true)
    const set: ReadonlyArray<Timer> = this.#isOwn("timeout") && Array.isArray(update["timers"]?.add)
      ? update["timers"].add
      : []
    return {
      takes: head === undefined ? [] : [delivery(head)],
      resets: set.filter((timer) => this.#isPostponed(s, timer)).map((timer) => this.#firing(timer)),
      needs: [...isDuplicate ? [untrackedCopy(delivered)] : [], ...dependsOnTime ? [TIME_PASSES] : []],
      supplies: this.#copies?.untracked(s, update, delivered).map(untrackedCopy) ?? [],
      outlastsFaults: isDuplicate || isWrongSuspicion,
    }
  }

  /** Whether setting a timer lets time pass without it firing: not if it was overdue, and is overdue again. */
  #isPostponed(s: AnyState, timer: Timer): boolean {
    const { clock } = this.#plan
    const { process } = timer
    // Without a clock, no timer is overdue. With a pause, a skew or a jump, time can pass although one is overdue.
    if (clock === undefined || this.#pausing.includes(process) || clock.skew > 0 || clock.jumps.total !== 0) return true
    return !this.#guards.isOverdue(s, timer) ||
      !s.timers.where({ process, timer: timer.timer }).some((before: Timer) => this.#guards.isOverdue(s, before))
  }

  #pending(s: AnyState): ReadonlyArray<Obligation> {
    // A message that is too young has no enabled step, but fairness must still count it as waiting.
    const young = this.#mayStayYoung
      ? this.#guards.nextMessages(s).filter((envelope) =>
        ageOf(envelope) < (this.#plan.definition.network.delay?.min ?? 0) &&
        this.#guards.reception(s, envelope) !== undefined
      )
      : []
    const isOrdered = this.#plan.definition.network.order !== "unordered"
    const channelOf = ({ from, to }: Envelope): Obligation => ({
      action: "deliver",
      parameters: { channel: { _tag: "Channel", from, to } },
      strength: "strong",
    })
    return [
      ...young.map(isOrdered && !this.#losesForever ? channelOf : delivery),
      ...this.#pausing.filter((process) => s.status[process] === "paused").flatMap((one) => this.#interrupted(s, one)),
      ...[...this.#horizon?.dependents(s).values() ?? []].includes("required") ? [TIME_PASSES] : [],
    ]
  }

  /** The weak obligations of a paused process. A pause delays them; it must not count as disabling them. */
  #interrupted(s: AnyState, process: string): ReadonlyArray<Obligation> {
    const weak = (action: string, parameters = {}): Obligation => ({ action, parameters, strength: "weak" })
    const suspecting = this.#plan.detector === undefined || !this.#isOwn("timeout") ? [] : s.timers.where({ process })
      .filter((timer: Timer) => {
        const fired = this.#firing(timer).strength === "weak" && this.#guards.firing(s, timer)
        // Only a correct suspicion is required.
        return fired !== false && fired[FAULT] !== true
      })
    const ends = this.#isOwn("closed") ? s.broken.where({ from: process }) : []
    return [
      ...this.#dueInputs(process).map((action) => weak(action)),
      ...suspecting.map((timer: Timer) => this.#firing(timer)),
      ...ends.map((end: Channel) => weak("closed", { end })),
    ]
  }
}

/**
 * The fairness rules of a system.
 *
 * @param compiled - the actions that the system compiled into.
 * @param model - the model that is checked, which may be a variant.
 */
export const fairnessRules = (
  plan: Blueprint,
  steps: SystemSteps,
  compiled: Actions<any>,
  model: AnyModel,
): FairnessRules => ({
  ...new SystemFairness(plan, steps, compiled, model).rules(),
  ...(retainsDelivered(plan.definition.network) && !plan.tracksDeliveries && {
    objection:
      `${model.name} has unbounded duplication and was compiled without a liveness property, so every duplicate would have to arrive; pass the property to the system's model(…) before changing the model`,
  }),
})
