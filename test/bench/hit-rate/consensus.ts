/**
 * Single-decree Paxos over one-way messages, with model-written bugs.
 *
 * @module
 */
import { checkConsensus } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

interface Vote {
  readonly ballot: number
  readonly value: string
}

type Request = { type: "prepare"; ballot: number } | { type: "accept"; ballot: number; value: string }
type Reply =
  | { type: "promise"; ballot: number; vote: Vote | undefined }
  | { type: "accepted"; ballot: number }
  | { type: "rejected"; promised: number }

interface Paxos {
  request(from: number, request: Request): void
  reply(from: number, reply: Reply): void
}

/** One ballot of a proposer. It is in phase 2 once a quorum has promised. */
interface Attempt {
  readonly ballot: number
  readonly promises: Map<number, Vote | undefined>
  readonly accepts: Set<number>
  readonly finish: (decision: string) => void
  value: string
}

const ignore = () => {}

export const paxos = family("Paxos", {
  // A restarted acceptor accepts a ballot below its promise.
  promiseNotPersisted: "agreement",
  // A restarted acceptor hides its vote for the chosen value from the next proposer.
  voteNotPersisted: "agreement",
  // A preempted proposer still collects a quorum of votes.
  acceptIgnoresPromise: "agreement",
  // An acceptor that missed the prepare votes for the chosen value, and a late, lower accept overwrites that vote.
  acceptKeepsPromise: "agreement",
  // A promise dates its vote with the previous promise, so an old vote outranks the chosen value.
  reportsPromisedBallot: "agreement",
  // The first promise has an old vote, and the second has the chosen value.
  adoptsFirstVote: "agreement",
  // Compared as strings, a vote of ballot 9 outranks the chosen value of ballot 10.
  comparesBallotsAsStrings: "agreement",
  // Two proposers use the same ballot for different values.
  ballotsNotUnique: "agreement",
  // A restarted proposer uses a ballot again, for another value.
  roundNotPersisted: "agreement",
  // A late promise for an earlier ballot hides a vote that its acceptor has cast since.
  countsStalePromise: "agreement",
  // A late vote for an earlier ballot completes the quorum for a value that is not chosen.
  countsStaleAccepted: "agreement",
}, (bug, options) =>
  checkConsensus<Paxos>({
    node({ disk, id, peers }) {
      const quorum = Math.floor(peers.length / 2) + 1
      let promised = bug === "promiseNotPersisted" ? 0 : disk.get<number>("promised") ?? 0
      let vote = bug === "voteNotPersisted" ? undefined : disk.get<Vote>("vote")
      let round = bug === "roundNotPersisted" ? 0 : disk.get<number>("round") ?? 0
      let attempt: Attempt | undefined

      const broadcast = (request: Request) => peers.forEach((peer) => peer.request(id, request).catch(ignore))
      const higher = (a: Vote, b: Vote) => {
        if (bug === "adoptsFirstVote") return a
        return (bug === "comparesBallotsAsStrings" ? `${b.ballot}` > `${a.ballot}` : b.ballot > a.ballot) ? b : a
      }
      const acceptor = (request: Request): Reply => {
        const { ballot, type } = request
        if (ballot < promised && (type === "prepare" || bug !== "acceptIgnoresPromise")) {
          return { type: "rejected", promised }
        }
        const reported = vote && bug === "reportsPromisedBallot" ? { ...vote, ballot: promised } : vote
        if (type === "prepare" || bug !== "acceptKeepsPromise") promised = Math.max(promised, ballot)
        disk.set("promised", promised)
        if (request.type === "prepare") return { type: "promise", ballot, vote: reported }
        vote = { ballot, value: request.value }
        disk.set("vote", vote)
        return { type: "accepted", ballot }
      }

      return {
        request: (from, request) => void peers[from].reply(id, acceptor(request)).catch(ignore),
        reply(from, reply) {
          if (reply.type === "rejected") round = Math.max(round, Math.floor(reply.promised / peers.length))
          if (reply.type === "rejected" || !attempt) return
          const { accepts, ballot, promises } = attempt
          const countsStale = bug === (reply.type === "promise" ? "countsStalePromise" : "countsStaleAccepted")
          if (reply.ballot !== ballot && !countsStale) return
          if (reply.type === "promise" && promises.size < quorum) {
            if (promises.set(from, reply.vote).size < quorum) return
            const votes = [...promises.values()].filter((other) => other !== undefined)
            if (votes.length > 0) attempt.value = votes.reduce(higher).value
            broadcast({ type: "accept", ballot, value: attempt.value })
          } else if (reply.type === "accepted" && promises.size === quorum) {
            if (accepts.add(from).size === quorum) attempt.finish(attempt.value)
          }
        },
        propose: (value: string) =>
          new Promise<string | undefined>((finish) => {
            disk.set("round", ++round)
            const ballot = round * peers.length + (bug === "ballotsNotUnique" ? 0 : id)
            attempt = { ballot, value, finish, promises: new Map(), accepts: new Set() }
            broadcast({ type: "prepare", ballot })
            // A random timeout separates duelling proposers.
            // oxlint-disable-next-line no-restricted-properties -- the simulation seeds it
            setTimeout(() => finish(undefined), 200 + Math.random() * 200)
          }),
      }
    },
  }, options))
