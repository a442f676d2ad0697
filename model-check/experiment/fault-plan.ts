/**
 * Schedules the faults of an experiment. The seed chooses whatever the test leaves open.
 *
 * @module
 */
import { invalid, oneOf, withKnownKeys } from "../../src/model/validation/definition.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { draw } from "../engine/walk/random.ts"
import { clusterOf } from "./cluster.ts"
import { faultText, type InjectedFault } from "./fault.ts"
import type { Server } from "./server.ts"

/** The trigger of a fault: a point in a client's turn. */
export interface Trigger {
  /** The number of the fault. */
  readonly fault: number
  /** The earliest turn. */
  readonly turn: number
  readonly where: "begin" | "before" | "during" | "after"
  /** The `_tag` of an operation; undefined for the start of a turn. */
  readonly step?: string
  /** An operation that must have completed earlier in the same turn. */
  readonly since?: string
}

/**
 * A fault with its trigger, and the client that fires it (any, if undefined). A fault that is active from the start has
 * no trigger.
 */
export interface PlannedFault {
  readonly fault: InjectedFault
  readonly client: number | undefined
  readonly due: Trigger | undefined
}

const stepsOf = ({ after, before, during }: InjectedFault): ReadonlyArray<string> =>
  [before, after, ...during?.split("..") ?? []].filter((step) => step !== undefined)

const KNOWN = [
  "_tag",
  "server",
  "by",
  "restart",
  "client",
  "turn",
  "before",
  "after",
  "during",
  "milliseconds",
] as const

/** The possible targets of faults. */
export interface FaultTargets {
  /** How many clients there are. */
  readonly clients: number
  /** How many turns each takes. */
  readonly turns: number
  /** The object's operation tags; empty if unknown. */
  readonly tags: ReadonlyArray<string>
  readonly servers: ReadonlyArray<Server>
}

/** Whether a fault requires clients to reach its server through a proxy. */
export const needsProxy = ({ _tag, restart }: InjectedFault): boolean =>
  restart !== undefined || ["Late", "Cut", "Silent"].includes(_tag)

/** @throws InvalidDefinition if the fault is invalid. */
const validate = (fault: InjectedFault, { clients, servers, tags, turns }: FaultTargets): void => {
  const text = faultText(fault)
  const reject = (reason: string): never => {
    throw invalid(`${text}: ${reason}`)
  }
  const { after, before, by, client, during, milliseconds, turn } = withKnownKeys(text, fault, KNOWN)
  if ([after, before, during].filter((step) => step !== undefined).length > 1) {
    reject(
      "use only one of before, after and during; for the time between two operations, write during: \"Lock..Unlock\"",
    )
  }
  wholeNumber(`${text}: the client`, client ?? 0, 0, { maximum: clients - 1 })
  wholeNumber(`${text}: the turn`, turn ?? 0, 0, { maximum: turns - 1 })
  for (const time of [milliseconds, by]) {
    if (time !== undefined && !(time > 0 && Number.isFinite(time))) {
      reject(`${time} is not a positive number of milliseconds`)
    }
  }
  const isNode = clusterOf(fault.server) !== undefined
  if (fault._tag === "Isolate" && !isNode) {
    reject("it needs a node of startCluster, such as `await cluster.leader()`; to cut clients off a server, use silent")
  }
  if (isNode && fault.restart !== undefined) {
    reject("a cluster restarts its own node after `milliseconds`; omit restart")
  }
  if (needsProxy(fault) && !servers.some((server) => server === fault.server)) {
    reject(`${fault.server?.name} is not one of the \`servers\` of this experiment; add it there`)
  }
  for (const step of tags.length === 0 ? [] : stepsOf(fault)) oneOf("step", step, tags)
  if (fault._tag === "Pause" && milliseconds === undefined) reject("a pause needs milliseconds")
}

/**
 * Validates the faults, and chooses their triggers.
 *
 * @throws InvalidDefinition
 */
export const planOf = (
  faults: ReadonlyArray<InjectedFault>,
  seed: number,
  targets: FaultTargets,
): ReadonlyArray<PlannedFault> =>
  faults.map((fault, number) => {
    validate(fault, targets)
    const own = draw(seed, number, 2 ** 32)
    const { after, before, client, during, turn = draw(own, 0, targets.turns) } = fault
    const due = { fault: number, turn }
    if (after !== undefined) return { fault, client, due: { ...due, where: "after", step: after } }
    if (before !== undefined) return { fault, client, due: { ...due, where: "before", step: before } }
    if (during === undefined) {
      const isActiveFromStart = fault._tag === "Late" && fault.turn === undefined
      return { fault, client, due: isActiveFromStart ? undefined : { ...due, where: "begin" } }
    }
    const [first = "", second] = during.split("..")
    if (second === undefined) return { fault, client, due: { ...due, where: "during", step: first } }
    return {
      fault,
      client,
      due: draw(own, 1, 2) === 0
        ? { ...due, where: "after", step: first }
        : { ...due, where: "before", step: second, since: first },
    }
  })
