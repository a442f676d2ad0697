/**
 * Paxos over one-way messages, the counterpart in JavaScript of the guide's Python program.
 *
 * @module
 */
import type { ConsensusSubject } from "../../../../model-check/conformance/index.ts"

type Vote = { ballot: number; value: string }
type Message = { type: "prepare" | "promise" | "accept" | "accepted"; ballot: number; vote?: Vote | undefined }

/** A correct subject, also if messages arrive twice. */
export const oneWayPaxos: ConsensusSubject = {
  node: ({ disk, id, peers }) => {
    const send = (to: number, message: Message) => void peers[to].receive(id, message).catch(() => {})
    const broadcast = (message: Message) => peers.forEach((_, to) => send(to, message))
    let round: { ballot: number; awaits: Message["type"]; best: Vote; senders: Set<number> } | undefined
    let finish: (decision?: string) => void
    return {
      propose(value: string) {
        const ballot = (disk.get("ballot") ?? id) + peers.length
        disk.set("ballot", ballot)
        round = { ballot, awaits: "promise", best: { ballot: 0, value }, senders: new Set() }
        broadcast({ type: "prepare", ballot })
        return new Promise<string | undefined>((resolve) => {
          finish = resolve
          setTimeout(() => resolve(undefined), 100)
        })
      },
      receive(from: number, { ballot, type, vote }: Message) {
        if (type === "prepare" || type === "accept") {
          if (ballot < (disk.get("promised") ?? 0)) return
          disk.set("promised", ballot)
          if (type === "prepare") return send(from, { type: "promise", ballot, vote: disk.get("vote") })
          disk.set("vote", vote)
          return send(from, { type: "accepted", ballot })
        }
        if (round?.ballot !== ballot || round.awaits !== type) return
        if (vote && vote.ballot > round.best.ballot) round.best = vote
        if (round.senders.add(from).size <= peers.length / 2) return
        if (type === "accepted") return finish(round.best.value)
        round = { ...round, awaits: "accepted", senders: new Set() }
        broadcast({ type: "accept", ballot, vote: { ballot, value: round.best.value } })
      },
    }
  },
}
