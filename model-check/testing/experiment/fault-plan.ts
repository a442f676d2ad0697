/**
 * When the faults of an experiment are due: what nobody has said, the seed chooses.
 *
 * @module
 */
import { oneOf, withKnownKeys } from "../../../src/model/definition.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import { draw } from "../../engine/walk/draw.ts"
import { faultText, type InjectedFault } from "./fault.ts"
import type { Server } from "./server.ts"

/** The step of a client at which a fault is due. */
export interface Due {
  /** The number of the fault. */
  readonly fault: number
  /** From this turn on. */
  readonly turn: number
  readonly where: "begin" | "before" | "during" | "after"
  /** The `_tag` of an operation; none where a turn begins. */
  readonly step?: string
  /** An operation that was answered in the same turn. */
  readonly since?: string
}

/** A fault, and who reaches its step: one client, or whoever comes first. One that is due from the beginning has no step. */
export interface PlannedFault {
  readonly fault: InjectedFault
  readonly client: number | undefined
  readonly due: Due | undefined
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

/** What faults can happen to. */
export interface Scene {
  /** How many clients there are. */
  readonly clients: number
  /** How many turns each takes. */
  readonly turns: number
  /** The operations that the object has; none if that is not known. */
  readonly steps: ReadonlyArray<string>
  readonly servers: ReadonlyArray<Server>
}

/** Whether a fault happens on the way to a server, so that clients must reach it through a link. */
export const isOnTheWay = ({ _tag, restart }: InjectedFault): boolean =>
  restart !== undefined || ["Late", "Cut", "Silent"].includes(_tag)

/** @throws InvalidDefinition when a fault cannot be. */
const validate = (fault: InjectedFault, { clients, servers, steps, turns }: Scene): void => {
  const text = faultText(fault)
  const refuse = (reason: string): never => {
    throw new InvalidDefinition({ reason: `${text}: ${reason}` })
  }
  const { after, before, by, client, during, milliseconds, turn } = withKnownKeys(text, fault, KNOWN)
  if ([after, before, during].filter((step) => step !== undefined).length > 1) {
    refuse("give one of before, after and during; between two steps is during: \"Lock..Unlock\"")
  }
  const below = (what: string, number: number | undefined, end: number) => {
    if (number === undefined || (Number.isSafeInteger(number) && number >= 0 && number < end)) return
    refuse(`there is no ${what} ${number}; they are 0 to ${end - 1}`)
  }
  below("client", client, clients)
  below("turn", turn, turns)
  for (const time of [milliseconds, by]) {
    if (time !== undefined && !(time > 0 && Number.isFinite(time))) refuse(`${time} is no number of milliseconds`)
  }
  if (isOnTheWay(fault) && !servers.some((server) => server === fault.server)) {
    refuse(`${fault.server?.name} is none of the \`servers\` of this experiment; name it there`)
  }
  for (const step of steps.length === 0 ? [] : stepsOf(fault)) oneOf("step", step, steps)
  if (fault._tag === "Pause" && milliseconds === undefined) refuse("for how many milliseconds?")
}

/**
 * Finds out when each fault is due.
 *
 * @throws InvalidDefinition
 */
export const planOf = (
  faults: ReadonlyArray<InjectedFault>,
  seed: number,
  scene: Scene,
): ReadonlyArray<PlannedFault> =>
  faults.map((fault, number) => {
    validate(fault, scene)
    const own = draw(seed, number, 2 ** 32)
    const { after, before, client, during, turn = draw(own, 0, scene.turns) } = fault
    const due = { fault: number, turn }
    if (after !== undefined) return { fault, client, due: { ...due, where: "after", step: after } }
    if (before !== undefined) return { fault, client, due: { ...due, where: "before", step: before } }
    if (during === undefined) {
      const isThere = fault._tag === "Late" && fault.turn === undefined
      return { fault, client, due: isThere ? undefined : { ...due, where: "begin" } }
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
