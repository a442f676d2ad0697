/**
 * Protocols that repeat their requests. With its model-written bug, a node syncs before its first response, but responds
 * to a repetition while that sync still runs.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import {
  type BufferedDisk,
  checkAtomicCommit,
  checkConsensus,
  checkReplicatedStore,
  type CommitState,
} from "../../../../model-check/conformance/index.ts"
import type { NodeContext } from "../../../../model-check/simulation/index.ts"
import { family } from "./family.ts"

/** Stores a value durably. If `isHasty`, it takes a value that it can read for a durable one. */
const persist = async (disk: BufferedDisk, key: string, value: unknown, isHasty = false): Promise<void> => {
  if (JSON.stringify(disk.get(key)) !== JSON.stringify(value)) disk.write(key, value)
  else if (isHasty) return
  await disk.sync()
}

/** Sends a request again if it is still pending after 120 ms. */
const hedged = <A>(request: () => Promise<A>): Promise<A> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => request().then(resolve, reject), 120)
    request().then(resolve, reject).finally(() => clearTimeout(timer))
  })

/** A value with its ballot or version. */
type Entry = readonly [rank: number, value?: string]

const higher = (one: Entry, other: Entry): Entry =>
  (one[0] - other[0] || (one[1] ?? "").localeCompare(other[1] ?? "")) > 0 ? one : other

/** The highest entry among the responses, of which it needs a majority. */
const askAll = async (peers: ReadonlyArray<any>, request: (peer: any) => Promise<Entry>): Promise<Entry> => {
  const outcomes = await Promise.allSettled(peers.map((peer) => hedged(() => request(peer))))
  const entries = outcomes.flatMap((outcome) => outcome.status === "fulfilled" ? [outcome.value] : [])
  if (entries.length <= peers.length / 2) throw new Error("no majority")
  return entries.reduce(higher)
}

/** A node of a store with majority quorums, after Attiya, Bar-Noy and Dolev. */
export const quorumNode = (isHasty: boolean) => ({ disk, peers }: NodeContext<any, BufferedDisk>) => {
  const query = (key: string) => askAll(peers, (peer) => peer.get(key))
  const update = (key: string, entry: Entry) => askAll(peers, (peer) => peer.put(key, entry))
  const get = (key: string): Entry => disk.get(key) ?? [0]
  return {
    get,
    put: (key: string, entry: Entry) => persist(disk, key, higher(get(key), entry), isHasty).then(() => entry),
    read: async (key: string) => (await update(key, await query(key)))[1],
    write: async (key: string, value: string) => update(key, [(await query(key))[0] + 1, value]),
  }
}

export const hedgedStore = family(
  "quorums with repeated requests",
  { "acknowledges a repeated update before the sync": "linearizability" },
  (bug, options) => checkReplicatedStore({ node: quorumNode(bug !== undefined) }, options),
)

export const hedgedPaxos = family(
  "Paxos with repeated requests",
  { "repeats its vote before the sync": "agreement" },
  (bug, options) =>
    checkConsensus({
      node: ({ disk, id, peers }) => ({
        async ask(ballot: number, value?: string) {
          const { promise = 0, vote = [0] } = disk.get("state") ?? {}
          if (ballot < promise) throw new Error("preempted")
          await persist(disk, "state", { promise: ballot, vote: value ? [ballot, value] : vote }, Boolean(bug && value))
          return vote
        },
        async propose(own: string) {
          const ballot = (disk.get("ballot") ?? id) + peers.length
          await persist(disk, "ballot", ballot)
          const [, value = own] = await askAll(peers, (peer) => peer.ask(ballot))
          await askAll(peers, (peer) => peer.ask(ballot, value))
          return value
        },
      }),
    }, options),
)

/** The coordinator presumes an abort, and forgets a commit that all participants have acknowledged. */
export const forgetfulCommit = family(
  "two-phase commit with repeated requests",
  { "acknowledges a known commit before the sync": "agreement" },
  (bug, options) =>
    checkAtomicCommit({
      recovers: true,
      state: (participant) => participant.state(),
      participant({ coordinator, disk, vote }) {
        const state = (): CommitState => disk.get("state") ?? "working"
        const learn = (end?: CommitState) => end && state() === "prepared" && disk.write("state", end)
        setInterval(() => state() === "prepared" && coordinator.decision().then(learn, () => {}), 2_000)
        return {
          state,
          prepare: () => persist(disk, "state", vote ? "prepared" : "aborted").then(() => vote),
          commit: () => persist(disk, "state", "committed", bug !== undefined),
        }
      },
      coordinator({ disk, participants }) {
        let isVoting = false
        const announce = async (): Promise<void> => {
          while (!await Promise.all(participants.map((one) => one.commit())).catch(() => false)) await sleep(1_000)
          disk.delete("commits")
        }
        if (disk.get("commits")) void announce()
        return {
          decision: () => isVoting ? undefined : disk.get("commits") ? "committed" : "aborted",
          async run() {
            isVoting = true
            const votes = await Promise.all(participants.map((one) => one.prepare().catch(() => false)))
            isVoting = false
            if (votes.includes(false)) return false
            disk.set("commits", true)
            await announce()
            return true
          },
        }
      },
    }, options),
)
