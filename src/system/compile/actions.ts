/**
 * The actions of the model that a system compiles into.
 *
 * @module
 */
import {
  type Action,
  type Actions,
  type AnyState,
  type Arguments,
  type Fairness,
  fault,
  type Parameters,
} from "../../model/actions/action.ts"
import { merged, type Update } from "../../model/actions/update.ts"
import { OBSERVED } from "../../model/ignored-deliveries.ts"
import type { AnyModel } from "../../model/model.ts"
import { fair } from "../../model/properties/fairness.ts"
import { equivariantGiven, premiseOf } from "../../model/reduction/equivariant.ts"
import { isMarkedGenerated, markGenerated } from "../../model/reduction/generated.ts"
import { distinctNames } from "../../model/validation/definition.ts"
import { isTrue } from "../../model/validation/predicates.ts"
import type { Blueprint } from "../blueprint.ts"
import { absenceTest } from "../environment/absence-tests.ts"
import { BACKLOG, type BacklogArgument, withinBacklog } from "../environment/backlog.ts"
import { mayBreak } from "../environment/breakable.ts"
import type { Timer } from "../environment/clock.ts"
import { disconnected } from "../environment/connection.ts"
import { retainsDelivered } from "../environment/delivery-tracking.ts"
import { ageOf, type InFlight, unqueued } from "../environment/in-flight.ts"
import { type Channel, channelName } from "../environment/network.ts"
import { affectedBy, CRASHES } from "../faults/affected.ts"
import type { Fault } from "../faults/fault.ts"
import { ignore } from "../process/process.ts"
import type { Unforced } from "../process/unforced.ts"
import type { SystemGuards } from "./guards.ts"
import type { CrashInStep, SystemSteps } from "./step.ts"
import type { SystemLanguage } from "./system-language.ts"
import { TimeActions } from "./time.ts"
import { channelsOf } from "./variables.ts"

/** All bipartitions of the names, each represented by the side without the first name. */
const bipartitions = (names: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  names.slice(1)
    .reduce<ReadonlyArray<ReadonlyArray<string>>>((all, name) => all.flatMap((side) => [side, [...side, name]]), [[]])
    .filter((side) => side.length > 0)

/** The faults that are steps of their own. Actions ending in `AndCrash` or `AndStop` are faults within a step. */
const FAULTS: ReadonlySet<string> = new Set([
  "lose",
  "loseUnsent",
  "loseUnforced",
  "redeliver",
  "crash",
  "stop",
  "wipe",
  "pause",
  "cut",
  "cutLink",
  "disconnect",
  "drift",
  "jump",
])

/** The fairness that the actions of a system declare. `fairness.ts` refines it into the list of the liveness guide. */
const ACTION_FAIRNESS: { readonly [action: string]: Fairness } = {
  deliver: "strong",
  timeout: "weak",
  tick: "strong",
  closed: "weak",
  restart: "weak",
  replace: "weak",
  resume: "weak",
  heal: "weak",
  healLink: "weak",
}

/** Marks an action as a fault or as fair. `tick` is fair as a whole, so no particular clock rate is assumed. */
const withFaultOrFairness = (name: string, action: Action<any>): Action<any> => {
  if (FAULTS.has(name)) return fault(action)
  const strength = ACTION_FAIRNESS[name]
  return strength === undefined ? action : fair(action, strength, name === "tick" ? [] : undefined)
}

/** Lets the audit of a guard tell the action's reads from the guard's own. */
const interceptable = (name: string, action: Action<any>): Action<any> => {
  const run: Action<any>["run"] = (s, args) => absenceTest({ action: name, args }, s, () => action.run(s, args))
  if (isMarkedGenerated(action.run)) markGenerated(run)
  const premise = premiseOf(action.run)
  return { ...action, run: premise === undefined ? run : equivariantGiven(premise, run) }
}

/** The argument of an action on a message: an envelope in an unordered network, and otherwise a channel. */
interface MessageArgument {
  readonly envelope?: InFlight
  readonly channel?: Channel
  readonly [OBSERVED]?: true
}

/** The name of the bound at which a process is `exhausted`. */
export const budgetOf = (process: string): string => `the budget of ${process}`

/** Builds the actions of one system. */
export class SystemActions {
  readonly #blueprint: Blueprint
  readonly #steps: SystemSteps
  readonly #guards: SystemGuards
  readonly #time: TimeActions
  /** The processes that may stop because they exhaust a budget. */
  readonly #exhaustible: ReadonlyArray<string>

  constructor(blueprint: Blueprint, steps: SystemSteps) {
    this.#blueprint = blueprint
    this.#steps = steps
    this.#guards = steps.guards
    this.#time = new TimeActions(blueprint, steps.guards)
    this.#exhaustible = blueprint.names.filter((name) => blueprint.processes.get(name)?.exhausted !== undefined)
  }

  /** The fields of the model that tell where only a bound ends a behaviour. */
  get bounds(): Pick<AnyModel, "goesOn" | "boundOf"> {
    const { clock } = this.#blueprint
    return {
      ...(clock?.horizon !== undefined && { goesOn: (s) => this.#time.continuesPastHorizon(s) }),
      ...((clock !== undefined || this.#exhaustible.length > 0) && { boundOf: (s) => this.#boundOf(s) }),
    }
  }

  /** The bound of the model that is the only reason for a behaviour to end in this state, if any. */
  #boundOf(s: AnyState): string | undefined {
    if (this.#time.continuesPastHorizon(s)) return "the horizon of the clock"
    const spent = this.#exhaustible.find((name) => {
      const { exhausted } = this.#blueprint.processes.get(name)!
      return this.#guards.isUp(s, name) && isTrue("exhausted", exhausted?.(s.state[name]))
    })
    if (spent !== undefined) return budgetOf(spent)
    // A cycle in which some timer is always overdue takes no time: it is an artefact of timers of 0 ticks.
    const isZeno = this.#blueprint.clock !== undefined && this.#time.isAnyTimerOverdue(s)
    return isZeno ? "time that stands still, because some timer is always overdue," : undefined
  }

  /** All actions. Their names and their order are part of stored checkpoints and replay numbers. */
  all(language: SystemLanguage): Actions<any> {
    const actions = [
      ...this.#inputActions(language),
      this.#networkActions(language),
      this.#timerActions(language),
      this.#faultActions(language),
      this.#loseUnsentActions(language),
      this.#loseUnforcedActions(language),
      this.#partitionActions(language),
      this.#linkActions(language),
      this.#connectionActions(language),
      this.#time.all(language),
    ]
    distinctNames(
      { named: "actions of the system", remedy: "rename the processes or their inputs" },
      actions.flatMap((some) => Object.keys(some)),
    )
    return Object.fromEntries(
      actions.flatMap((some) => Object.entries(some))
        .map(([name, action]) => [name, withFaultOrFairness(name, interceptable(name, action))]),
    )
  }

  /** The action in which one of `processes` handles an event, plus a variant for each kind of mid-step crash. */
  #reactions<const P extends Parameters>(
    { action }: SystemLanguage,
    name: string,
    parameters: P,
    react: (s: AnyState, args: Arguments<P>, crash?: CrashInStep) => Update | false,
    processes = this.#blueprint.names,
  ): Actions<any> {
    const { definition: { recording }, faults, processes: known } = this.#blueprint
    /**
     * Whether this mid-step crash is possible and observable. A crash-stop is observable only through replies or a
     * history.
     */
    const mayCrash = (crash: CrashInStep) =>
      [...affectedBy(faults, crash)].some((process) =>
        processes.includes(process) &&
        (crash === "crashRecovery" || recording !== undefined || known.get(process)?.replies !== undefined)
      )
    const crashing = (crash: CrashInStep) => fault(action(parameters, (s, args) => react(s, args, crash)), "in a step")
    return {
      [name]: action(parameters, (s, args) => react(s, args)),
      ...(mayCrash("crashRecovery") && { [`${name}AndCrash`]: crashing("crashRecovery") }),
      ...(mayCrash("crashStop") && { [`${name}AndStop`]: crashing("crashStop") }),
    }
  }

  #inputActions(language: SystemLanguage): ReadonlyArray<Actions<any>> {
    return this.#blueprint.definition.processes.flatMap(({ name, process }) =>
      Object.entries(process.inputs).map(([input, { isDue = false, parameters }]) => {
        const action = `${name}.${input}`
        const chosen = this.#reactions(language, action, parameters, (s, args, crash) => {
          if (!this.#guards.isUp(s, name)) return false
          const event = { _tag: "Input", input, args } as const
          const reaction = this.#guards.react(s, name, event)
          // Unlike a message or a timer, an ignored input leaves nothing to consume, so it is disabled.
          return reaction._tag === "Next" &&
            this.#steps.step(s, name, event, reaction, [{ _tag: "Chosen", process: name, input, args }], {}, crash)
        }, [name])
        // A due input is fair as a whole: the environment need not try every argument.
        return isDue ? { ...chosen, [action]: fair(chosen[action], "weak", []) } : chosen
      })
    )
  }

  #networkActions(language: SystemLanguage): Actions<any> {
    const { network } = this.#blueprint.definition
    const { action, each } = language
    const parameters: Parameters = network.order === "unordered"
      ? { envelope: each("network") }
      : { channel: channelsOf(this.#blueprint.names) }
    /** The message that an action affects. In an ordered network, it is the head of the channel. */
    const envelopeAt = (s: AnyState, { channel, envelope }: MessageArgument): InFlight | undefined => {
      if (network.order === "unordered") return envelope
      const [first] = s.channels[channelName(channel!)]
      return first && unqueued(network, channel!, first)
    }
    const deliver = (stays: boolean) => (s: AnyState, args: MessageArgument, crash?: CrashInStep): Update | false => {
      const envelope = envelopeAt(s, args)
      if (envelope === undefined || ageOf(envelope) < (network.delay?.min ?? 0)) return false
      const isObserved = args[OBSERVED] === true
      const reaction = isObserved ? this.#guards.arrival(s, envelope) : this.#guards.reception(s, envelope)
      if (reaction === undefined) return false
      if (reaction._tag === "Ignored" && network.ignored === "kept") return {}
      const { from, message, to } = envelope
      const event = { _tag: "Message", message } as const
      const taken = stays
        ? (this.#steps.deliveries?.delivered(s, envelope) ?? {})
        : this.#steps.withoutMessage(s, envelope)
      // An ignored message is only consumed, so a search needs no step if it stays in flight. No crash can tear it.
      if (reaction._tag === "Ignored") {
        return crash === undefined && (isObserved || Object.keys(taken).length > 0) && taken
      }
      return this.#steps.step(s, to, event, reaction, [{ _tag: "Delivered", from, to, message }], taken, crash)
    }
    const redeliver = (s: AnyState, args: MessageArgument, crash?: CrashInStep): Update | false => {
      const spent = this.#guards.budgets.spend(s, "duplication")
      const update = spent && deliver(true)(s, args, crash)
      return update && merged(update, spent)
    }
    // With unbounded duplication every delivery leaves its message in flight, so `deliver` covers `redeliver`.
    const isRetained = retainsDelivered(network)
    return {
      ...this.#reactions(language, "deliver", parameters, deliver(isRetained)),
      ...(network.duplication !== 0 && !isRetained && this.#reactions(language, "redeliver", parameters, redeliver)),
      ...(network.loss !== 0 && {
        lose: action(parameters, (s, args) => {
          const envelope = envelopeAt(s, args)
          const spent = envelope !== undefined && this.#guards.budgets.spend(s, "loss")
          return spent && merged(spent, this.#steps.withoutMessage(s, envelope))
        }),
      }),
    }
  }

  #timerActions(language: SystemLanguage): Actions<any> {
    const { network, processes } = this.#blueprint.definition
    if (processes.every(({ process }) => Object.keys(process.timers).length === 0)) return {}
    const fire = (s: AnyState, timer: Timer, crash?: CrashInStep): Update | false => {
      const { at, process } = timer
      // Without a clock, `at` is null and the timer may fire at any time.
      if (!this.#guards.isUp(s, process) || (at !== null && this.#guards.now(s, process) < at)) return false
      const fired = this.#guards.firing(s, timer)
      if (fired === false) return false
      const event = { _tag: "Timer", timer: timer.timer } as const
      const reaction = this.#guards.react(s, process, event)
      const used = merged(fired, { timers: { remove: [timer] } })
      if (reaction._tag !== "Next") return crash === undefined && used
      return this.#steps.step(s, process, event, reaction, [], used, crash)
    }
    return this.#reactions(language, "timeout", { timer: language.each<Timer>("timers") }, (s, args, crash) => {
      const update = fire(s, args.timer, crash)
      // A step that a crash interrupts sends nothing, so it cannot make a backlog grow.
      const backlog = crash === undefined ? (args as BacklogArgument)[BACKLOG] : undefined
      return update && backlog !== undefined ? withinBacklog(network, s, update, backlog) : update
    })
  }

  #faultActions({ action }: SystemLanguage): Actions<any> {
    const of = (kind: Fault) => this.#blueprint.faults.find((fault) => fault.kind === kind)?.of
    const [crashing, stopping, wiping, pausing] = [of("crashRecovery"), of("crashStop"), of("replacement"), of("pause")]
    /** The action that injects a fault into a process that is up. */
    const hit = (kind: Fault, processes: ReadonlyArray<string>, then: (s: AnyState, process: string) => Update) =>
      action({ process: processes }, (s, { process }) => {
        const spent = this.#guards.isUp(s, process) && this.#guards.budgets.spendOn(s, kind, process)
        return spent && merged(spent, then(s, process))
      })
    return {
      ...(crashing !== undefined && {
        crash: hit("crashRecovery", crashing, (s, process) => this.#steps.crashed(s, process, s.state[process])),
        restart: action({ process: crashing }, (s, { process }) => {
          if (s.status[process] !== "down") return false
          const up = this.#steps.restarted(s, process)
          const event = { _tag: "Restart" } as const
          const reaction = this.#guards.react(s, process, event)
          return reaction._tag !== "Next" ? up : this.#steps.step(s, process, event, reaction, [], up)
        }),
      }),
      ...(stopping !== undefined && {
        stop: hit("crashStop", stopping, (s, process) => this.#steps.stopped(s, process)),
      }),
      ...(wiping !== undefined && {
        wipe: hit("replacement", wiping, (s, process) => this.#steps.wiped(s, process)),
        replace: action(
          { process: wiping },
          (s, { process }) => s.status[process] === "wiped" && this.#steps.started(s, process),
        ),
      }),
      ...(pausing !== undefined && {
        pause: hit("pause", pausing, (_, process) => ({ status: { [process]: "paused" } })),
        resume: action(
          { process: pausing },
          (s, { process }) => s.status[process] === "paused" && { status: { [process]: "up" } },
        ),
      }),
    }
  }

  /**
   * Loses messages that had not left a crashed sender: any subset, or a suffix of an ordered channel.
   *
   * The action is omitted where it is redundant. In an unordered network, unbounded loss covers it, and under unbounded
   * duplication a crashed sender's messages need not be delivered. A broken connection already drops everything in
   * flight.
   */
  #loseUnsentActions({ action, each }: SystemLanguage): Actions<any> {
    const { network } = this.#blueprint.definition
    const { loss, order } = network
    const unordered = order === "unordered"
    const crashing = affectedBy(this.#blueprint.faults, ...CRASHES)
    const isRedundant = unordered && (loss === "unbounded" || retainsDelivered(network))
    if (crashing.size === 0 || order === "connections" || isRedundant) return {}
    return {
      loseUnsent: unordered
        ? action(
          { envelope: each<InFlight>("network") },
          (s, { envelope }) => this.#guards.isDown(s, envelope.from) && this.#steps.withoutMessage(s, envelope),
        )
        : action(
          { channel: channelsOf(this.#blueprint.names).filter(({ from }) => crashing.has(from)) },
          (s, { channel }) => {
            const name = channelName(channel)
            const messages = s.channels[name] as ReadonlyArray<unknown>
            return this.#guards.isDown(s, channel.from) && messages.length > 0 &&
              { channels: { [name]: messages.slice(0, -1) } }
          },
        ),
    }
  }

  /** Loses unforced writes of a crashed process that had not reached its disk. */
  #loseUnforcedActions({ action, each }: SystemLanguage): Actions<any> {
    if (this.#steps.mayLoseWrites.size === 0) return {}
    return {
      loseUnforced: action(
        { write: each<Unforced>("unforced") },
        (s, { write }) => s.status[write.process] === "down" && this.#steps.withoutWrite(s, write),
      ),
    }
  }

  #partitionActions({ action }: SystemLanguage): Actions<any> {
    if (this.#blueprint.definition.network.partitions === 0) return {}
    return {
      cut: action({ side: bipartitions(this.#blueprint.names) }, (s, { side }) => {
        const spent = s.cut === null && this.#guards.budgets.spend(s, "partitions")
        return spent && merged(spent, { cut: side })
      }),
      heal: action((s) => s.cut !== null && { cut: null }),
    }
  }

  #linkActions({ action }: SystemLanguage): Actions<any> {
    const { definition: { network }, names } = this.#blueprint
    if (network.links === 0) return {}
    const link = channelsOf(names).filter(({ from, to }) => mayBreak(network, "links", from, to))
    distinctNames({ named: "links", remedy: "rename the processes" }, link.map(channelName))
    return {
      cutLink: action({ link }, (s, { link }) => {
        const name = channelName(link)
        const spent = !s.cutLinks.includes(name) && this.#guards.budgets.spend(s, "links")
        // The list is sorted, so that the order of the failures does not distinguish states.
        return spent && merged(spent, { cutLinks: [...s.cutLinks, name].toSorted() })
      }),
      healLink: action({ link }, (s, { link }) => {
        const name = channelName(link)
        return s.cutLinks.includes(name) && { cutLinks: s.cutLinks.filter((other: string) => other !== name) }
      }),
    }
  }

  #connectionActions(language: SystemLanguage): Actions<any> {
    const { names, processes, definition: { network } } = this.#blueprint
    if (network.order !== "connections") return {}
    const pairs = names.flatMap((one, index) => names.slice(index + 1).map((other) => [one, other] as const))
      .filter(([one, other]) => mayBreak(network, "disconnects", one, other))
    const withClosedHandler = names.filter((name) => processes.get(name)?.closed !== undefined)
    const closed = (s: AnyState, { end }: { readonly end: Channel }, crash?: CrashInStep): Update | false => {
      const { from: name, to: peer } = end
      if (!this.#guards.isUp(s, name)) return false
      const noticed = { broken: { remove: [end] } }
      const event = { _tag: "Closed", from: peer } as const
      const reaction = withClosedHandler.includes(name) ? this.#guards.react(s, name, event, peer) : ignore
      if (reaction._tag !== "Next") return crash === undefined && noticed
      return this.#steps.step(s, name, event, reaction, [], noticed, crash)
    }
    return {
      ...(network.disconnects !== 0 && {
        disconnect: language.action({ ends: pairs }, (s, { ends: [one, other] }) => {
          // A crash has closed the connections of its process already.
          const areBothAlive = !this.#guards.isDown(s, one) && !this.#guards.isDown(s, other)
          const spent = areBothAlive && this.#guards.budgets.spend(s, "disconnects")
          return spent && merged(spent, disconnected(one, other))
        }),
      }),
      ...this.#reactions(language, "closed", { end: language.each<Channel>("broken") }, closed, withClosedHandler),
    }
  }
}
