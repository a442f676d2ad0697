/**
 * The synod protocol: over one-way messages, driven by a timer; and over sequential calls.
 *
 * @module
 */
import crypto from "node:crypto"
import { checkConsensus } from "../../../../model-check/conformance/index.ts"
import type { NodeContext } from "../../../../model-check/simulation/index.ts"
import { type Family, family } from "./family.ts"

type Vote = readonly [ballot: number, value: string]
type Message = { readonly type: "1a" | "2b" } | { readonly type: "1b"; readonly vote: Vote | undefined } | {
  readonly type: "2a"
  readonly value: string
}

export interface Priest {
  receive(from: number, ballot: number, message: Message): void
  propose(value: string): Promise<string>
}

const BUGS = {
  "counts a stale promise": "agreement",
  "reuses a ballot after a restart": "agreement",
  "forgets its promise": "agreement",
  "forgets its vote": "agreement",
  "adopts the last vote that arrives": "agreement",
  "decides a placeholder": "validity",
  "never retries": "progress",
}

export const synod =
  (bug?: keyof typeof BUGS, quorum?: number) => ({ disk, id, peers }: NodeContext<Priest>): Priest => {
    const needed = quorum ?? (peers.length >> 1) + 1
    if (bug === "reuses a ballot after a restart") disk.delete("round")
    if (bug === "forgets its promise") disk.set("promise", disk.get<Vote>("vote")?.[0])
    if (bug === "forgets its vote") disk.delete("vote")
    let attempt: { readonly ballot: number; awaits: "1b" | "2b"; best: Vote; readonly senders: Set<number> } | undefined
    let decide: (value: string) => void
    let timer: NodeJS.Timeout | undefined

    const send = (to: number, ballot: number, message: Message): void =>
      void peers[to].receive(id, ballot, message).catch(() => {})
    const start = (value: string): void => {
      const round = disk.get<number>("round") ?? 0
      disk.set("round", round + 1)
      attempt = { ballot: round * peers.length + id, awaits: "1b", best: [-1, value], senders: new Set() }
      for (const to of peers.keys()) send(to, attempt.ballot, { type: "1a" })
      if (bug !== "never retries") timer = setTimeout(start, crypto.randomInt(25, 100), value)
    }

    return {
      propose: (value) =>
        new Promise((resolve) => {
          decide = resolve
          start(bug === "decides a placeholder" && disk.get("round") > 1 ? "no-op" : value)
        }),
      receive(from, ballot, message) {
        if (message.type === "1a" || message.type === "2a") {
          if (ballot < (disk.get("promise") ?? 0)) return
          disk.set("promise", ballot)
          if (message.type === "2a") disk.set("vote", [ballot, message.value])
          return send(from, ballot, message.type === "2a" ? { type: "2b" } : { type: "1b", vote: disk.get("vote") })
        }
        const ignoresBallot = message.type === "1b" && bug === "counts a stale promise"
        if (attempt?.awaits !== message.type || (ballot !== attempt.ballot && !ignoresBallot)) return
        if (message.type === "1b" && message.vote !== undefined) {
          if (message.vote[0] > attempt.best[0] || bug === "adopts the last vote that arrives") {
            attempt.best = message.vote
          }
        }
        if (attempt.senders.add(from).size < needed) return
        const [, value] = attempt.best
        if (message.type === "2b") {
          attempt = undefined
          clearTimeout(timer)
          return decide(value)
        }
        attempt.awaits = "2b"
        attempt.senders.clear()
        for (const to of peers.keys()) send(to, attempt.ballot, { type: "2a", value })
      },
    }
  }

interface Caller {
  /** Promises a ballot, and votes if there is a value. Returns the last vote. */
  ask(ballot: number, value?: string): Vote | null
  propose(value: string): Promise<string>
}

const SEQUENTIAL_BUGS = {
  "takes votes of different ballots for a decision": "agreement",
  "votes without raising its promise": "agreement",
}

/** It has no broadcast within one step. */
const sequentialSynod = (bug?: keyof typeof SEQUENTIAL_BUGS) => ({ disk, id, peers }: NodeContext<Caller>): Caller => {
  const askAll = async (ballot: number, value?: string): Promise<Array<Vote | null>> => {
    const votes: Array<Vote | null> = []
    for (const peer of peers) await peer.ask(ballot, value).then((vote) => votes.push(vote), () => {})
    if (votes.length <= peers.length / 2) throw new Error("no majority")
    return votes
  }
  return {
    ask(ballot, value) {
      if (ballot < (disk.get("promise") ?? 0)) throw new Error("preempted")
      if (value === undefined || bug !== "votes without raising its promise") disk.set("promise", ballot)
      if (value !== undefined) disk.set("vote", [ballot, value])
      return disk.get("vote") ?? null
    },
    async propose(own) {
      const ballot = (disk.get("ballot") ?? id) + peers.length
      disk.set("ballot", ballot)
      const votes = (await askAll(ballot)).filter((vote) => vote !== null)
      const value = votes.toSorted(([one], [other]) => other - one).at(0)?.[1] ?? own
      const hasMajority = votes.filter((vote) => vote[1] === value).length > peers.length / 2
      if (!hasMajority || bug !== "takes votes of different ballots for a decision") await askAll(ballot, value)
      return value
    },
  }
}

export const consensus: ReadonlyArray<Family> = [
  family("synod over one-way messages", BUGS, (bug, options) => checkConsensus({ node: synod(bug) }, options)),
  family(
    "synod over sequential calls",
    SEQUENTIAL_BUGS,
    (bug, options) => checkConsensus({ node: sequentialSynod(bug) }, options),
  ),
  family(
    "synod of five",
    { "keeps the quorum of three nodes": "agreement" },
    (bug, options) => checkConsensus({ nodes: 5, node: synod(undefined, bug && 2) }, options),
  ),
]
