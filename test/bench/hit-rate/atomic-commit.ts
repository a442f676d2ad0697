/**
 * Two-phase commit with presumed abort and cooperative termination, with model-written bugs.
 *
 * @module
 */
import { checkAtomicCommit, type CommitState } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

type Decision = "committed" | "aborted"

interface Participant {
  state(): CommitState
  prepare(): boolean
  decide(decision: Decision): void
  /** Cooperative termination: a participant that has not voted aborts, so that its peer can abort too. */
  inquire(): CommitState
}

interface Coordinator {
  /** Returns nothing while votes are outstanding. */
  outcome(): Decision | undefined
}

const INQUIRY_INTERVAL = 1000
const WORK_TIMEOUT = 5000

export const twoPhaseCommit = family("two-phase commit", {
  // The prepare of a participant that would vote no is lost, and the coordinator commits.
  missingVoteIsYes: "validity",
  // The coordinator crashes after one participant has committed, and presumes abort for the other.
  logsAfterSending: "agreement",
  // The coordinator forgets a commit that one participant has missed, and presumes abort for it.
  forgetsWithoutAcks: "agreement",
  // An inquiry during the vote gets "aborted", and then the coordinator commits.
  presumesAbortWhileVoting: "agreement",
  // A participant votes yes, restarts as working, and aborts on its timeout.
  voteNotPersisted: "agreement",
  // A participant that is isolated for a minute after its yes aborts a committed transaction.
  preparedTimesOut: "agreement",
  // A participant aborts on its timeout, and then votes yes on a late prepare.
  preparesAfterAbort: "agreement",
  // A prepared participant that missed the decision while it was down never asks for it.
  noInquiryAfterRestart: "progress",
  // An inquiry arrives after the coordinator has forgotten the commit, and the reply overwrites "committed".
  lateReplyOverwrites: "agreement",
  // A participant tells a peer to abort because it has not voted, and then votes yes.
  inquiryDoesNotAbort: "agreement",
  // All participants are prepared and commit among themselves, while the coordinator aborts for a lost vote.
  commitsIfAllPrepared: "agreement",
}, (bug, options) =>
  checkAtomicCommit<Participant, Coordinator>({
    recovers: true,
    state: (participant) => participant.state(),
    participant({ coordinator, disk, id, peers, vote }) {
      let state = disk.get<CommitState>("state") ?? "working"
      const enter = (next: CommitState) => {
        state = next
        if (next !== "prepared" || bug !== "voteNotPersisted") disk.set("state", next)
      }
      const decide = (decision: Decision) => {
        if (state === "working" || state === "prepared" || bug === "lateReplyOverwrites") enter(decision)
      }
      const askPeers = async () => {
        const others = peers.filter((_, peer) => peer !== id)
        const states = await Promise.all(others.map((peer) => peer.inquire().catch(() => undefined)))
        if (bug === "commitsIfAllPrepared" && states.every((other) => other === "prepared")) return "committed"
        return states.find((other) => other === "committed" || other === "aborted")
      }
      const awaitDecision = () => {
        if (bug === "preparedTimesOut") setTimeout(() => decide("aborted"), 60_000)
        const timer = setInterval(async () => {
          if (state !== "prepared") return clearInterval(timer)
          const decision = await coordinator.outcome().catch(askPeers)
          if (decision) decide(decision)
        }, INQUIRY_INTERVAL)
      }
      if (state === "working") setTimeout(() => state === "working" && enter("aborted"), WORK_TIMEOUT)
      if (state === "prepared" && bug !== "noInquiryAfterRestart") awaitDecision()
      return {
        state: () => state,
        decide,
        prepare() {
          if (state === "working" || (state === "aborted" && bug === "preparesAfterAbort")) {
            enter(vote ? "prepared" : "aborted")
            if (vote) awaitDecision()
          }
          return state !== "aborted"
        },
        inquire() {
          if (state !== "working") return state
          if (bug !== "inquiryDoesNotAbort") enter("aborted")
          return "aborted"
        },
      }
    },
    coordinator({ disk, participants }) {
      let isVoting = false
      return {
        outcome: () => disk.get("decision") ?? (isVoting && bug !== "presumesAbortWhileVoting" ? undefined : "aborted"),
        async run() {
          isVoting = true
          const votes = participants.map((participant) => participant.prepare().catch(() => bug === "missingVoteIsYes"))
          const decision = (await Promise.all(votes)).every(Boolean) ? "committed" : "aborted"
          if (bug !== "logsAfterSending") disk.set("decision", decision)
          const acks = await Promise.allSettled(participants.map((participant) => participant.decide(decision)))
          if (bug === "logsAfterSending") disk.set("decision", decision)
          isVoting = false
          if (bug === "forgetsWithoutAcks" || acks.every(({ status }) => status === "fulfilled")) {
            disk.delete("decision")
          }
          return decision === "committed"
        },
      }
    },
  }, options))
