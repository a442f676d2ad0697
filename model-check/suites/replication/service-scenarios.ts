/**
 * The fault scenarios that the suites of replicated services share.
 *
 * @module
 */
import { type AnyModel, type Detector, type DetectorKind, type Faults, names, unordered } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { firstView, serviceClient } from "../../../src/replication/index.ts"
import type { Timing } from "../configuration-rows.ts"
import { acceptingDataLoss } from "../data-loss.ts"
import { restricted } from "../restriction.ts"
import { type Clients, clientsOf, type Workload } from "./workload.ts"

/** The workload, faults and failure detector of a configuration. The default is no faults and a perfect detector. */
export interface ServiceScenario extends Timing, Workload {
  readonly detector?: DetectorKind | Detector
  readonly faults?: Faults
}

/** The constants that determine the servers and their failures. */
interface Servers {
  readonly servers: number
  /** The number of further servers, which join later. */
  readonly spares?: number
  readonly failures: number
}

/** The names of all servers. */
export const serversOf = ({ servers, spares = 0 }: Servers): ReadonlyArray<string> => names("s", servers + spares)

/** Servers crash permanently. */
export const serversStop = (constants: Servers): ServiceScenario => ({
  faults: { crashStop: { total: constants.failures, of: serversOf(constants) } },
})

/** Servers restart, and have lost their state. */
export const serversRestart = (constants: Servers): ServiceScenario => ({
  faults: { crashRecovery: { total: constants.failures, of: serversOf(constants) } },
})

/** No crashes. A wrongly suspected server keeps running, and rejoins as the last member. */
export const serversAreSlow = ({ failures }: Servers): ServiceScenario => ({
  detector: { kind: "eventuallyPerfect", wrongSuspicions: failures },
})

/** One server is wrongly suspected, and one of these crashes. */
export const suspicionAnd = (fault: "crashRecovery" | "crashStop", of: ReadonlyArray<string>): ServiceScenario => ({
  detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 },
  faults: { [fault]: { total: 1, of } },
})

/** The object is a counter, and the first client restarts. */
export const clientRestarts = { counts: true, faults: { crashRecovery: { total: 1, of: ["c1"] } } }

type FaultScenario = Omit<ServiceScenario, "detector">

/** The options of a client do not affect how it starts on a new disk. */
export const anyClient = serviceClient({
  view: firstView(["s1"], ["s1"]),
  operations: [],
  requests: 0,
  serverFor: () => "s1",
})

/** Adds a fault to a scenario: the first client loses the disk on which it keeps the view and its sequence numbers. */
const losingClientDisk = <C extends FaultScenario>(scenario: C): C & Required<Timing> => ({
  ...scenario,
  faults: { ...scenario.faults, replacement: { total: 1, each: 1, of: ["c1"] } },
  timers: (model) => acceptingDataLoss(scenario.timers?.(model) ?? model, anyClient),
})

const isQuiet = (s: AnyState, isOrdered: boolean): boolean =>
  isOrdered
    ? Object.values<ReadonlyArray<unknown>>(s.channels).every(({ length }) => length === 0)
    : s.network.where({ _tag: "Envelope" }).length === 0

const oneEventAtATime = (model: AnyModel): AnyModel =>
  restricted(
    "requests, timeouts and faults occur only while no message is in flight and no process is down",
    (action, s) => {
      if (Object.values(s.status).some((status) => status === "down" || status === "wiped")) {
        return action === "restart" || action === "replace"
      }
      return action === "deliver" || action === "redeliver" || isQuiet(s, "channels" in model.variables)
    },
  )(model)

/** The first client loses its disk between the other events of a scenario, which keeps the state space small. */
export const lostDiskBetween = <C extends FaultScenario>(scenario: C): C => {
  const losing = losingClientDisk(scenario)
  return { ...losing, timers: (model) => oneEventAtATime(losing.timers(model)) }
}

/** The first server stops permanently, and the first client loses its disk at any time. */
export const lostDiskAndStop = losingClientDisk({
  recordsRetries: true,
  faults: { crashStop: { total: 1, of: ["s1"] } },
})

/** s2 restarts, and the first client loses its disk. */
export const lostDiskAndRestart = lostDiskBetween({ faults: { crashRecovery: { total: 1, each: 1, of: ["s2"] } } })

/** Servers are wrongly suspected, and the first client loses its disk. */
export const lostDiskAndSuspicion = (constants: Servers) => lostDiskBetween(serversAreSlow(constants))

/** The first client restarts, and also loses its disk. Two clients share one session. */
export const lostDiskAndSessions = lostDiskBetween({ ...clientRestarts, maxSessions: 1 })

/** s2 restarts while it joins s1, so the chunks of its first state transfer can arrive among those of the second. */
export const transfersOverlap = {
  members: ["s1"],
  chunkLength: 100,
  network: unordered(),
  faults: { crashRecovery: { total: 1, of: ["s2"] } },
}

/** s2 joins s1, which then stops or restarts. No protocol can survive an earlier failure of the only copy. */
export const leaderFailsAfterJoin = {
  faults: { crashStop: { total: 1, of: ["s1"] }, crashRecovery: { total: 1, of: ["s1"] } },
  timers: restricted(
    "s1 fails only once s2 has the state",
    (action, s) => !/(crash|stop)$/i.test(action) || s.state.s2.sessions !== null,
  ),
}

/** One server stops, one restarts, and one client restarts. */
export const everyCrash = (servers: ReadonlyArray<string>, clients: ReadonlyArray<string>): Faults => ({
  crashStop: { total: 1, of: servers },
  crashRecovery: {
    total: 2,
    each: 1,
    of: [...servers, ...clients],
    domains: [{ of: servers, maxConcurrent: 1, total: 1 }, { of: clients, maxConcurrent: 1, total: 1 }],
  },
})

/** The base of the fuzzed configurations: {@link everyCrash}, a counter, and fewer sessions than there are clients. */
export const busy = (servers: ReadonlyArray<string>, constants: Clients): ServiceScenario => ({
  counts: true,
  writes: 2,
  maxSessions: 1,
  recordsRetries: true,
  faults: everyCrash(servers, clientsOf(constants)),
})
