/**
 * # Timers in consensus
 *
 * In both kinds of Paxos, each timer is set exactly while its owner has something to do on a timeout.
 *
 * @module
 */
import type { multiPaxosClient, multiPaxosServer, paxosProposer } from "../../src/consensus/index.ts"
import type { Always, Budget, Properties, StateOf } from "../../src/index.ts"
import { type TimerLanguage, waits } from "../timer-discipline.ts"

const isBelow = (count: number, limit: Budget): boolean => limit === "unbounded" || count < limit

/**
 * The timers of Multi-Paxos.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `serversWait` | `election` is set exactly while a server is not the leader and has candidacies left; `heartbeat` exactly while it is a leader or a candidate | `∀ s : (election ∈ timers[s] ⇔ role[s] ≠ Leader ∧ begun[s] < rounds[s]) ∧ (heartbeat ∈ timers[s] ⇔ role[s] ≠ Follower)` |
 * | `clientsWait` | `retry` is set exactly while a client waits for a response | `∀ c : retry ∈ timers[c] ⇔ waiting[c]` |
 *
 * @param language - the property constructors of the service.
 * @category Timers
 */
export const logWaits = (
  language: TimerLanguage,
  { clients, rounds }: {
    /** For each server, the maximum number of its candidacies. */
    readonly rounds: { readonly [server: string]: Budget }
    /** The names of the clients. */
    readonly clients: ReadonlyArray<string>
  },
): Properties => ({
  serversWait: waits(
    language,
    Object.keys(rounds),
    ({ begun, role }: StateOf<ReturnType<typeof multiPaxosServer>>, name) => [
      ...role._tag !== "Leader" && isBelow(begun, rounds[name]) ? ["election"] : [],
      ...role._tag !== "Follower" ? ["heartbeat"] : [],
    ],
  ),
  clientsWait: waits(
    language,
    clients,
    ({ waiting }: StateOf<ReturnType<typeof multiPaxosClient>>) => waiting ? ["retry"] : [],
  ),
})

/**
 * A proposer of single-decree Paxos has its `retry` timer set exactly while it is undecided and has ballots left.
 *
 * @param language - the property constructors of the system.
 * @param rounds - the maximum number of ballots of each proposer.
 * @category Timers
 */
export const proposersWait = (language: TimerLanguage, rounds: { readonly [proposer: string]: Budget }): Always =>
  waits(
    language,
    Object.keys(rounds),
    ({ begun, decided }: StateOf<ReturnType<typeof paxosProposer>>, name) =>
      decided === null && isBelow(begun, rounds[name]) ? ["retry"] : [],
  )
