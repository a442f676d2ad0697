/**
 * Compiles the `obsolete` declarations of a system's processes for the checker, which verifies them.
 *
 * @module
 */
import { Record } from "effect"
import type { Actions } from "../../model/actions/action.ts"
import type { Obsolescence, Receiver, Reception } from "../../model/reduction/obsolescence.ts"
import type { Blueprint } from "../blueprint.ts"
import type { Envelope } from "../environment/network.ts"
import type { AnyProcess } from "../process/process.ts"
import { probe } from "./probe.ts"

/** The actions that deliver or lose one message, and those that drop all messages to a process that stops. */
const OBLIVIOUS = /^((re)?deliver(AndCrash)?|lose|loseUnsent|stop|.*AndStop)$/

const RECEPTIONS = { Ignored: "ignored", Next: "handled", Deferred: "deferred" } as const

/** Why a message matters in this system even if its receiver ignores it. */
const obstacleIn = ({ definition, detector, isPatient, tracksDeliveries }: Blueprint): string | undefined => {
  const { delay, loss, order } = definition.network
  if (order !== "unordered") return "in an ordered network, an obsolete message holds up the messages behind it"
  if (delay !== undefined) return "with a bounded delay, an obsolete message holds up the clock"
  if (loss !== 0 && loss !== "unbounded") return "losing an obsolete message spends the budget for loss"
  if (detector?.kind === "failStop") return "the failStop detector waits for obsolete messages too"
  if (isPatient) return "under eventual synchrony, timers wait for obsolete messages too"
  return tracksDeliveries
    ? "under unbounded duplication, liveness and deadlock freedom depend on which messages have been delivered"
    : undefined
}

const receiver = (blueprint: Blueprint, name: string, process: AnyProcess): Receiver => ({
  name,
  path: ["state", name],
  receives: ({ to }: Envelope) => to === name,
  isObsolete: (state, { from, message }: Envelope) => process.obsolete?.(state, message, { from }),
  reception: (state, { from, message }: Envelope): Reception => {
    const reaction = probe(blueprint, state, { from, to: name, message })
    return reaction === undefined ? "unknown" : RECEPTIONS[reaction._tag]
  },
})

/** The declarations of a system with these actions; undefined if no process has one. */
export const obsolescenceOf = (blueprint: Blueprint, actions: Actions<any>): Obsolescence | undefined => {
  const receivers = [...blueprint.processes]
    .filter(([, { obsolete }]) => obsolete !== undefined)
    .map(([name, process]) => receiver(blueprint, name, process))
  if (receivers.length === 0) return undefined
  const oblivious = Record.filter(actions, (_, name) => OBLIVIOUS.test(name))
  return { variable: "network", receivers, oblivious, obstacle: obstacleIn(blueprint) }
}
