/**
 * The parts that the fault matrices of primary-backup, failover, chain and Viewstamped Replication share.
 *
 * @module
 */
import { account, withFailures } from "../../../model-check/suites/account.ts"
import { clientHistoryRecording } from "../../../spec/consensus/replicated-log.ts"
import { replicatedService } from "../../../spec/replication/index.ts"
import type { Detector, Language, Properties } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type Environment, type StatedAssumption, WITNESS } from "../declaration.ts"

/** The replicated object: an account, which throws on an overdraft. */
export const object = { ...account, isQuery: (operation: unknown): boolean => operation === "read" }

/** The options of a service with the deployed rules, and one client that makes two updates. */
export const serviceIn = ({ faults, network, throws }: Environment) => ({
  object,
  clients: [{ operations: throws ? [1, -5] : [1], requests: 2 }],
  profile: "full" as const,
  recording: clientHistoryRecording,
  network,
  faults,
})

/** The failure detector of a cell. */
export const detectorIn = ({ wrongSuspicions }: Environment): Detector =>
  wrongSuspicions === 0 ? { kind: "perfect" } : { kind: "eventuallyPerfect", wrongSuspicions }

/** The history is linearizable, with exceptions as results. */
export const linearizability = (system: Parameters<typeof replicatedService>[0]): Properties => ({
  linearizable: replicatedService(system, { object: withFailures(object), requests: 2 }).linearizable,
})

const isWaiting = ({ state, status }: AnyState, { client }: { readonly client: string }): boolean =>
  state[client].waiting && status[client] !== "stopped"

/** Every request completes, unless its client crashes. */
export const responsiveness = (
  { leadsTo }: Pick<Language<any>, "leadsTo">,
  client: ReadonlyArray<string> = ["c1"],
): Properties => ({
  answers: leadsTo({ client }, isWaiting, (s, one) => !isWaiting(s, one)),
})

/** Whether the client has received the result of an operation that threw. */
export const hasThrown = ({ replies }: AnyState): boolean =>
  [...replies].some(({ value }) => value._tag === "OperationFailed")

/** Each fault of the first list together with each of the second. */
export const pairs = (first: ReadonlyArray<string>, second: ReadonlyArray<string>): ReadonlyArray<string> =>
  first.flatMap((one) => second.map((other) => `${one} + ${other}`))

/** The faults that erase a server's state. */
export const CRASHES = ["crashStop of server", "crashRecovery of server"]

/** The faults that make a failure detector suspect a running server. */
export const SUSPICIONS = ["wrongSuspicions", "partitions", "links"]

/** The faults that can remove a server from the view. */
export const FAILURES = [...CRASHES, ...SUSPICIONS]

/** The same with heartbeats, whose timeout is too short for a pause or for one lost heartbeat. */
export const SILENCES = [...CRASHES, "partitions", "links", "pause of server", "loss", "deafness"]

/** The properties that fail if a service blocks. */
const PROGRESS = ["answers", "regainsCopies"]

/** No message is lost. A loss can also leave no message in flight for a second one. */
export const messagesArrive: StatedAssumption = {
  text: "Messages between running processes arrive.",
  brokenBy: ["loss"],
  forfeits: [...PROGRESS, WITNESS, "faultsOccur"],
}

/** The only client does not stop. */
export const clientRuns: StatedAssumption = {
  text: "Some client keeps running.",
  brokenBy: ["crashStop of client"],
  forfeits: [WITNESS],
}

/** The process that decides the views does not stop for good. Safety does not depend on that. */
export const keeperRestarts = (role: string, failures: ReadonlyArray<string>): StatedAssumption => ({
  text: `The ${role} restarts after a crash.`,
  brokenBy: pairs([`crashStop of ${role}`], failures),
  forfeits: PROGRESS,
})

/** Of two servers, one does not crash while the other suffers one of these failures. */
export const memberStaysUp = (failures: ReadonlyArray<string>): StatedAssumption => ({
  text: "A member of the latest view that has the state stays up. A suspected server is none until it has rejoined.",
  brokenBy: pairs(CRASHES, failures),
  forfeits: ["keepsAcknowledged", ...PROGRESS],
})
