import { Struct } from "effect"
import { account, hasFailure, withFailures } from "../../../model-check/suites/account.ts"
import { somewhere } from "../../../model-check/suites/progress.ts"
import { multiPaxosLemmas } from "../../../spec/consensus/ballot-lemmas.ts"
import { boundedServerState, convergedBallot, retriesReturnSameResult } from "../../../spec/consensus/multi-paxos.ts"
import { clientHistoryRecording, replicatedLog } from "../../../spec/consensus/replicated-log.ts"
import { withSlotVotes } from "../../../spec/consensus/slot-votes.ts"
import { logWaits } from "../../../spec/consensus/timer-discipline.ts"
import { voteLemmas } from "../../../spec/consensus/vote-lemmas.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { names } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const servers: ReadonlyArray<string> = names("s", 3)
const clients = names("c", 2)
const quorums = majority(servers)
const rounds = Object.fromEntries(servers.map((name) => [name, "unbounded" as const]))

const connected = (s: AnyState, cutOff: ReadonlyArray<string>): ReadonlyArray<string> =>
  servers.filter((name) => s.status[name] !== "stopped" && !cutOff.includes(name))

const results = ({ history }: AnyState, client: string): number => history[client]?.completed.length ?? 0

export const matrices = [faultMatrix({
  title: "Three servers and two clients",
  roles: { server: servers, client: clients },
  networks: ["unordered", "fifo", "connections"],
  hasThrown: somewhere(({ applied }) => applied !== undefined && hasFailure(applied)),
  system: ({ faults, network, throws }) =>
    withSlotVotes(
      multiPaxos({
        object: account,
        operations: throws ? [1, -2] : [1],
        quorums,
        rounds: Object.values(rounds),
        requests: [2, 2],
        network,
        faults,
        recording: clientHistoryRecording,
      }),
      { quorums },
    ),
  safety: (system, { faults }) => ({
    ...Struct.omit(
      replicatedLog(system, { servers, object: withFailures(account), requests: 4 }),
      // `validity` finds an operation by its sequence number, and a client in a new folder skips numbers.
      faults.replacement === undefined ? [] : ["validity"],
    ),
    ...boundedServerState(system, servers),
    ...logWaits(system, { clients, rounds }),
    ...voteLemmas(system, quorums),
    ...multiPaxosLemmas(system, servers),
    toldAlike: retriesReturnSameResult(system, clients),
  }),
  progress: (system) =>
    stabilizing(system.model(), {
      servers,
      tolerates: (s, { of }) => 2 * connected(s, of).length > servers.length,
      goal: (s, cutOff) =>
        clients.every((name) => s.status[name] === "stopped" || !s.state[name].waiting) &&
        convergedBallot(s, connected(s, cutOff)),
      holdsFor: 40,
      duration: ({ process, timer }) => timer === "election" ? 25 + 2 * servers.indexOf(process) : 20,
      inputs: ["ask"],
      maxInputs: clients.length,
      within: 300,
    }),
  completes: (before, after) => clients.some((name) => results(after, name) > results(before, name)),
  assumptions: [
    {
      text: "A quorum of the servers is eventually up.",
      brokenBy: ["crashStop of server + crashStop of server"],
      forfeits: ["recoversInTime", WITNESS],
    },
    { text: "Some client survives.", brokenBy: ["crashStop of client + crashStop of client"], forfeits: [WITNESS] },
  ],
  limits: {
    safety: { maxStates: 0, walks: 15, depth: 250, scheduler: "profiles" },
    progress: { maxStates: 0, walks: 10, depth: 700, scheduler: "profiles" },
  },
})]
