/**
 * Computes the updates of a system's steps: process reactions and faults. `guards.ts` says which steps are enabled.
 *
 * Each function reads as little of the state as it can, which keeps the engine's read sets small.
 *
 * @module
 */
import type { Observation } from "../../history/history.ts"
import type { AnyState } from "../../model/actions/action.ts"
import { CAUGHT, merged, MILESTONES, NO_UPDATE, type Update } from "../../model/actions/update.ts"
import { isSameValue } from "../../model/values/encoding.ts"
import type { Blueprint } from "../blueprint.ts"
import type { Timer } from "../environment/clock.ts"
import { closeConnections, routeOverConnections } from "../environment/connection.ts"
import { DeliveryTracker } from "../environment/delivery-tracking.ts"
import { posted, queued } from "../environment/in-flight.ts"
import { channelName, type Envelope } from "../environment/network.ts"
import { affectedBy } from "../faults/affected.ts"
import type { Status } from "../faults/fault.ts"
import { type Event, type LocalState, type Next, recovered } from "../process/process.ts"
import { rolledBack, trackUnforcedWrites, type Unforced, writesUnforced } from "../process/unforced.ts"
import { reachedBy, sentBy } from "./coverage-goals.ts"
import { type Effects, effectsOf, extendHistory, recordsAny } from "./effects.ts"
import { SystemGuards } from "./guards.ts"
import { caughtBy } from "./observed-reaction.ts"

/** A fault by which a process may crash in the middle of a step. */
export type CrashInStep = "crashRecovery" | "crashStop"

/** Computes the updates of one system. */
export class SystemSteps {
  /** The processes that can lose unforced writes in a crash. */
  readonly mayLoseWrites: ReadonlySet<string>
  /** Tracks undelivered messages, if the model needs that. */
  readonly deliveries: DeliveryTracker | undefined
  readonly guards: SystemGuards
  readonly #blueprint: Blueprint
  readonly #isConnected: boolean
  /** The processes that each fault may hit in the middle of a step. */
  readonly #mayCrash: { readonly [crash in CrashInStep]: ReadonlySet<string> }

  constructor(blueprint: Blueprint) {
    const { definition, faults, processes, tracksDeliveries, tracksIgnored } = blueprint
    this.#blueprint = blueprint
    this.#isConnected = definition.network.order === "connections"
    this.#mayCrash = { crashRecovery: affectedBy(faults, "crashRecovery"), crashStop: affectedBy(faults, "crashStop") }
    // Only a process that recovers reads its disk again.
    this.mayLoseWrites = new Set(
      [...this.#mayCrash.crashRecovery].filter((name) => writesUnforced(processes.get(name)!)),
    )
    this.guards = new SystemGuards(blueprint)
    this.deliveries = tracksDeliveries ? new DeliveryTracker(this, tracksIgnored) : undefined
  }

  /**
   * The update for a step of a process.
   *
   * @param event - the event that it handles.
   * @param observations - the observations that precede those of its commands.
   * @param baseUpdate - the other changes of the step.
   * @param crash - the fault, if the process crashes after writing its state and before sending anything.
   */
  step(
    s: AnyState,
    name: string,
    event: Event,
    reaction: Next<LocalState>,
    observations: ReadonlyArray<Observation>,
    baseUpdate: Update,
    crash?: CrashInStep,
  ): Update | false {
    const caught = caughtBy(reaction)
    if (caught !== undefined) baseUpdate = { ...baseUpdate, [CAUGHT]: caught }
    if (crash !== undefined) {
      const isTorn = this.#isTorn(name, reaction, crash) && this.#mayCrash[crash].has(name)
      const spent = isTorn && this.guards.budgets.spendOn(s, crash, name)
      // The state is written, and the event itself is recorded. No command runs.
      return spent && merged(
        baseUpdate,
        spent,
        crash === "crashRecovery"
          ? this.crashed(s, name, reaction.state)
          : { ...this.#setState(s, name, reaction.state), ...this.stopped(s, name) },
        this.#ghosts(s, name, event, reaction),
        this.#history(s, observations),
      )
    }
    const update = merged(
      ...this.#reactionParts(s, name, reaction, observations, baseUpdate),
      this.#ghosts(s, name, event, reaction),
      // A report prints a remark only if some step has it, and those of the definition belong in every report.
      { [MILESTONES]: reachedBy(name, event).concat(this.#blueprint.definition.remarks ?? []) },
    )
    return this.#withTracking(s, name, update)
  }

  /** The update that a delivery would have, without its changes to the undelivered messages. */
  predicted(s: AnyState, { from, message, to }: Envelope, reaction: Next<LocalState>): Update {
    return merged(
      ...this.#reactionParts(s, to, reaction, [{ _tag: "Delivered", from, to, message }], NO_UPDATE),
      this.#ghosts(s, to, { _tag: "Message", message }, reaction),
    )
  }

  #withTracking(s: AnyState, name: string, update: Update): Update {
    return this.deliveries === undefined ? update : merged(update, this.deliveries.after(s, name, update))
  }

  /**
   * Whether crashing before the commands run can differ from crashing after them. For a crash-stop, `loseUnsent`
   * already covers messages, so only replies and recorded operations make a difference.
   */
  #isTorn(name: string, { commands }: Next<LocalState>, crash: CrashInStep): boolean {
    if (crash === "crashRecovery" || commands.length === 0) return commands.length > 0
    const { observations } = effectsOf(this.#blueprint.processes, name, commands)
    const { recording } = this.#blueprint.definition
    return observations.some((observation) => observation._tag === "Replied" || recordsAny(recording, [observation]))
  }

  /** The updates that set a process's next state and execute its commands. */
  #reactionParts(
    s: AnyState,
    name: string,
    { commands, state }: Next<LocalState>,
    observations: ReadonlyArray<Observation>,
    baseUpdate: Update,
  ): ReadonlyArray<Update> {
    const { sent, observations: emitted, timers, replies } = effectsOf(this.#blueprint.processes, name, commands)
    return [
      baseUpdate,
      this.#setState(s, name, state),
      this.#send(s, baseUpdate, sent),
      this.#setTimers(s, name, timers),
      replies.length === 0 ? NO_UPDATE : { replies: { add: replies } },
      this.#history(s, observations.concat(emitted)),
      sent.length === 0 ? NO_UPDATE : { [MILESTONES]: sentBy(sent) },
    ]
  }

  /** Starts a blank process in place of a lost one. Starting is not a step, so ghosts do not observe it. */
  started(s: AnyState, name: string): Update {
    const { start } = this.#blueprint.processes.get(name)!
    return this.#withTracking(s, name, merged(...this.#reactionParts(s, name, start, [], { status: { [name]: "up" } })))
  }

  /** The update that sets a process's local state, with its observed fields and its unforced writes. */
  #setState(s: AnyState, name: string, state: LocalState): Update {
    const before = s.state[name]
    const process = this.#blueprint.processes.get(name)!
    const observed = process.observed as ReadonlyArray<string>
    if (observed.length === 0 && !this.mayLoseWrites.has(name)) return { state: { [name]: state } }
    // An observed field is a copy in a variable of its own. Writing only changed ones keeps the write set small.
    const changed = observed.filter((field) => !isSameValue(before[field], state[field]))
    return {
      state: { [name]: state },
      ...Object.fromEntries(changed.map((field) => [field, { [name]: state[field] }])),
      ...(this.mayLoseWrites.has(name) &&
        trackUnforcedWrites(name, process, s.unforced.where({ process: name }), before, state)),
    }
  }

  /** Marks all of a process's writes so far as persisted. */
  #persisted(s: AnyState, process: string): Update {
    return this.mayLoseWrites.has(process) ? { unforced: { remove: s.unforced.where({ process }) } } : {}
  }

  /** Marks a process as up. The writes that survived its crash are now on disk. */
  restarted(s: AnyState, process: string): Update {
    return { status: { [process]: "up" }, ...this.#persisted(s, process) }
  }

  /** Loses an unforced write of a crashed process, and all later ones. */
  withoutWrite(s: AnyState, { before, process }: Unforced): Update {
    const state = rolledBack(this.#blueprint.processes.get(process)!, s.state[process], before)
    return { ...this.#setState(s, process, state), ...this.#persisted(s, process) }
  }

  /** Updates the ghosts of a process for its step. */
  #ghosts(s: AnyState, process: string, event: Event, reaction: Next<LocalState>): Update {
    const own = this.#blueprint.ghosts.get(process)!
    if (own.length === 0) return NO_UPDATE
    const update: Record<string, unknown> = {}
    for (const { name, next } of own) {
      const ghost = s[name][process]
      const after = next(ghost, { before: s.state[process], event, reaction })
      if (after !== ghost) update[name] = { [process]: after }
    }
    return update
  }

  /** Stops a process forever, and drops the messages in flight to it. */
  stopped(s: AnyState, name: string): Update {
    const { names, definition: { network } } = this.#blueprint
    const undeliverable = network.order === "unordered"
      ? { network: { remove: s.network.where({ _tag: "Envelope", to: name }) } }
      : { channels: Object.fromEntries(names.map((from) => [channelName({ from, to: name }), []])) }
    return merged(undeliverable, this.#takeDown(s, name, "stopped"))
  }

  /** Takes a process down, which drops its timers and its connections. */
  #takeDown(s: AnyState, name: string, status: Status): Update {
    const { names } = this.#blueprint
    return {
      status: { [name]: status },
      timers: { remove: s.timers.where({ process: name }) },
      ...this.deliveries?.afterCrash(s, name, status),
      // Only a process that restarts from its disk can still lose a write.
      ...(status !== "down" && this.#persisted(s, name)),
      ...(this.#isConnected &&
        closeConnections(name, names, names.filter((other) => other !== name && !this.guards.isDown(s, other)))),
    }
  }

  /** Wipes a process and its disk. Its state becomes that of the replacement, which has not started yet. */
  wiped(s: AnyState, name: string): Update {
    return {
      ...this.#setState(s, name, this.#blueprint.processes.get(name)!.start.state),
      ...this.#takeDown(s, name, "wiped"),
    }
  }

  /** Crashes a process, which resets its volatile state. */
  crashed(s: AnyState, name: string, state: LocalState): Update {
    return {
      ...this.#setState(s, name, recovered(this.#blueprint.processes.get(name)!, state)),
      ...this.#takeDown(s, name, "down"),
    }
  }

  /** Removes a message from the network; in an ordered network, the head of its channel. */
  withoutMessage(s: AnyState, envelope: Envelope): Update {
    if (this.#blueprint.definition.network.order === "unordered") {
      return { network: { remove: [envelope] }, ...this.deliveries?.untrack([envelope]) }
    }
    const name = channelName(envelope)
    return { channels: { [name]: s.channels[name].slice(1) } }
  }

  /** Puts messages in flight. `baseUpdate` has the step's other changes to channels and connections. */
  #send(s: AnyState, baseUpdate: Update, all: ReadonlyArray<Envelope>): Update {
    const { network } = this.#blueprint.definition
    // Drop messages to stopped processes. Connections handle this below, since the sender may notice the failure.
    const sent = this.#isConnected
      ? all
      : all.filter(({ to }) => !this.#mayCrash.crashStop.has(to) || s.status[to] !== "stopped")
    if (sent.length === 0) return NO_UPDATE
    if (network.order === "unordered") return { network: { add: sent.map((envelope) => posted(network, envelope)) } }
    const { arriving, refused } = this.#isConnected
      ? routeOverConnections(s, sent, (name) => !this.guards.isDown(s, name), baseUpdate)
      : { arriving: sent, refused: [] }
    const channels: { [channel: string]: ReadonlyArray<unknown> } = {}
    for (const envelope of arriving) {
      const name = channelName(envelope)
      // The step may have sent to this channel already, or have taken its head: a process can send to itself.
      const before = channels[name] ?? baseUpdate["channels"]?.[name] ?? s.channels[name]
      channels[name] = [...before, queued(network, envelope.message)]
    }
    return { channels, ...(refused.length > 0 && { broken: { add: refused } }) }
  }

  #setTimers(s: AnyState, process: string, timers: Effects["timers"]): Update {
    if (timers.size === 0) return NO_UPDATE
    const update = { add: [] as Array<Timer>, remove: [] as Array<Timer> }
    const timed = this.#blueprint.clock !== undefined
    for (const [timer, after] of timers) {
      // Without a clock a timer has no deadline, so it can be replaced without reading the set of timers.
      if (timed) update.remove.push(...s.timers.where({ process, timer }))
      else if (after === null) update.remove.push({ _tag: "Timer", process, timer, at: null })
      if (after !== null) {
        update.add.push({ _tag: "Timer", process, timer, at: timed ? this.guards.now(s, process) + after : null })
      }
    }
    return { timers: update }
  }

  #history(s: AnyState, observations: ReadonlyArray<Observation>): Update {
    const { recording } = this.#blueprint.definition
    // Read the history only if there is something to record.
    return recording !== undefined && recordsAny(recording, observations)
      ? { history: extendHistory(recording, s.history, observations) }
      : NO_UPDATE
  }
}
