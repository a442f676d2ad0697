/**
 * What the fault matrices of the locks have in common.
 *
 * @module
 */
import { type Clock, type Properties, system } from "../../../src/index.ts"
import { type AnySystem, type Environment, type StatedAssumption, WITNESS } from "../declaration.ts"

export const CLIENTS = ["c1", "c2"] as const

/** The same system in the environment of a cell, for a constructor that fixes its network or has no faults. */
export const placedIn = <S extends AnySystem>({ faults, network }: Environment, { definition }: S): S =>
  system({ ...definition, faults, network }) as AnySystem as S

/** Leaves out a specification's witnesses, which are about runs without faults. The generator adds its own. */
export const withoutWitnesses = (properties: Properties): Properties =>
  Object.fromEntries(Object.entries(properties).filter(([, { kind }]) => kind !== "reachable"))

/** Exact clocks, apart from the cell's jumps. Only these need a horizon, so the other cells hold for unbounded time. */
export const jumping = (total: number, by: number, horizon: number): Clock =>
  total === 0 ? { jumps: { total, by: [] } } : { jumps: { total, by: [-by, by] }, horizon }

/** The leases of the matrices have no margin for a jump. */
export const noClockJumps = (...forfeits: ReadonlyArray<string>): StatedAssumption => ({
  text: "No clock jumps by more than the margin of the lease.",
  brokenBy: ["jumps"],
  forfeits,
})

export const someClientSurvives: StatedAssumption = {
  text: "Some client survives.",
  brokenBy: ["crashStop of client + crashStop of client"],
  forfeits: [WITNESS],
}

export const someAttemptArrives: StatedAssumption = {
  text: "Some attempt loses no message.",
  brokenBy: ["loss + loss"],
  forfeits: [WITNESS],
}

/** The runtime then runs `restart`. The fault `replacement` is the remaining case, in which it cannot know. */
export const restartIsNoticed = (role: string, ...forfeits: ReadonlyArray<string>): StatedAssumption => ({
  text: `A ${role} that restarts knows that it has run before, from its folder or from a peer.`,
  brokenBy: [`replacement of ${role}`],
  forfeits,
})

/** The assumptions of the semaphore and the reader–writer lock, whose `safety` properties differ. */
export const sharedLockAssumptions = (...safety: ReadonlyArray<string>): ReadonlyArray<StatedAssumption> => [
  { text: "No client is paused.", brokenBy: ["pause of client"], forfeits: safety },
  { text: "Message delay is bounded.", brokenBy: ["partitions", "links"], forfeits: safety },
  { text: "After a loss, a client has a request left and asks again.", brokenBy: ["loss"], forfeits: ["noDeadlock"] },
  someAttemptArrives,
  {
    text: "A grant arrives within its lease, since a restarted server resends only current grants.",
    brokenBy: ["pause of client", "partitions", "links"].map((delay) => `crashRecovery of server + ${delay}`),
    forfeits: ["noDeadlock"],
  },
  { text: "The server recovers from every crash.", brokenBy: ["crashStop of server"], forfeits: ["noDeadlock"] },
]
