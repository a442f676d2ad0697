/**
 * Raft in memory, as libraries for TCP often write it. A leader starts its term with a no-op, and each heartbeat sends
 * its whole backlog in batches, without waiting for acknowledgements. So an entry of an earlier term is normally
 * followed by the no-op, which makes it safe to commit.
 *
 * @module
 */
import crypto from "node:crypto"
import { checkReplicatedStore } from "../../../../model-check/conformance/index.ts"
import type { NodeContext } from "../../../../model-check/simulation/index.ts"
import { family } from "./family.ts"

type Entry = { readonly term: number; readonly key?: string; readonly value?: string }
type Body =
  | { type: "RequestVote"; length: number; lastTerm: number }
  | { type: "Vote" }
  | { type: "Append"; after: number; afterTerm: number; entries: Array<Entry>; commit: number }
  | { type: "Appended"; isAccepted: boolean; length: number }
type Message = Body & { readonly term: number; readonly from: number }

const BATCH = 2

const server = (commitsOldEntries: boolean, { id, peers }: NodeContext<any>) => {
  const others = [...peers.keys()].toSpliced(id, 1)
  const log: Array<Entry> = []
  const waiting = new Map<number, PromiseWithResolvers<void> & { readonly term: number }>()
  let [term, commit] = [0, 0]
  let role: "follower" | "candidate" | "leader" = "follower"
  let vote: number | undefined
  let next: Array<number> = []
  let timer: NodeJS.Timeout | undefined

  const termAt = (length: number): number => log[length - 1]?.term ?? 0
  const send = (to: number, body: Body): void => void peers[to].receive({ ...body, term, from: id }).catch(() => {})
  const setTimer = (action = campaign, delay = crypto.randomInt(400, 1_400)): void => {
    clearTimeout(timer)
    timer = setTimeout(action, delay)
  }
  const campaign = (): void => {
    ;[role, term, vote] = ["candidate", term + 1, id]
    setTimer()
    for (const to of others) send(to, { type: "RequestVote", length: log.length, lastTerm: termAt(log.length) })
  }
  const heartbeat = (): void => {
    setTimer(heartbeat, 100)
    for (const to of others) {
      do {
        const [after, entries] = [next[to], log.slice(next[to], next[to] + BATCH)]
        send(to, { type: "Append", after, afterTerm: termAt(after), entries, commit })
        next[to] += entries.length
      } while (next[to] < log.length)
    }
  }
  const commitTo = (length: number): void => {
    while (commit < length) {
      const call = waiting.get(++commit)
      if (call?.term === termAt(commit)) call.resolve()
      else call?.reject(new Error("deposed"))
    }
  }
  const append = ({ after, afterTerm, commit, entries, from }: Message & { type: "Append" }): void => {
    role = "follower"
    setTimer()
    if (after > log.length || termAt(after) !== afterTerm) {
      return send(from, { type: "Appended", isAccepted: false, length: Math.min(log.length, after - 1) })
    }
    if (entries.some((entry, at) => termAt(after + at + 1) !== entry.term)) log.splice(after, Infinity, ...entries)
    // It acknowledges the last entry only with the next message, so the backlog must have two old entries.
    send(from, { type: "Appended", isAccepted: true, length: after + Math.max(0, entries.length - 1) })
    commitTo(Math.min(commit, after + entries.length))
  }
  const submit = async (entry: Entry): Promise<number> => {
    if (role !== "leader") throw new Error("not the leader")
    const [length, call] = [log.push(entry), { ...Promise.withResolvers<void>(), term }]
    waiting.set(length, call)
    await call.promise
    return length
  }

  setTimer()
  return {
    write: (key: string, value: string) => submit({ term, key, value }),
    read: (key: string) => submit({ term }).then((at) => log.slice(0, at).findLast((one) => one.key === key)?.value),
    // With three nodes, one response makes a majority.
    receive(message: Message): void {
      const { from } = message
      if (message.term < term) return
      if (message.term > term) {
        if (role === "leader") setTimer()
        ;[role, term, vote] = ["follower", message.term, undefined]
      }
      if (message.type === "Append") append(message)
      else if (message.type === "RequestVote") {
        if (vote !== undefined || (message.lastTerm - termAt(log.length) || message.length - log.length) < 0) return
        vote = from
        setTimer()
        send(from, { type: "Vote" })
      } else if (message.type === "Vote" && role === "candidate") {
        ;[role, next] = ["leader", peers.map(() => log.length)]
        log.push({ term })
        heartbeat()
      } else if (message.type === "Appended" && role === "leader") {
        if (!message.isAccepted) next[from] = Math.min(next[from], message.length)
        else if (commitsOldEntries || termAt(message.length) === term) commitTo(message.length)
      }
    },
  }
}

export const pipelinedRaft = family(
  "Raft with a no-op and pipelining",
  { "commits an entry of an earlier term": "linearizability" },
  (bug, options) =>
    checkReplicatedStore(
      { node: (context) => server(bug !== undefined, context) },
      { ordered: true, without: ["crash"], ...options },
    ),
)
