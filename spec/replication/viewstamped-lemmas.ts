/**
 * # Lemmas of Viewstamped Replication
 *
 * The facts on which the protocol's safety rests. Breaking one may need more views and crashes to cause harm than can
 * be explored, but violates the lemma immediately.
 *
 * @module
 */
import { encode, type Language, type Properties, type State, type StateOf } from "../../src/index.ts"
import {
  type ServiceMessage,
  type ViewstampedMessage,
  type ViewstampedRecovery,
  type viewstampedReplica,
  viewstampedView,
} from "../../src/replication/index.ts"
import { receivedIn, type Rules, sentIn } from "../step-rules.ts"
import type { TimerVariables } from "../timer-discipline.ts"

type Replica = StateOf<ReturnType<typeof viewstampedReplica>>
type Message = typeof ViewstampedMessage.Type | typeof ServiceMessage.Type

/** Whether a replica that has just entered its view counts no vote but that of the message which made it enter. */
const countsAfresh = ({ status, view }: Replica, received: Message | undefined): boolean => {
  if (status._tag === "Normal") return Object.keys(status.prepared).length === 0
  return status._tag === "Recovering" ||
    (status.started.length <= (received?._tag === "StartViewChange" ? 1 : 0) &&
      Object.values(status.given).every((vote) => vote.view === view))
}

/**
 * The rules that every step of a replica obeys.
 *
 * | rule | meaning |
 * |---|---|
 * | `fencesThePast` | a message from an earlier view changes nothing and gets no response, and no vote of an earlier view stays counted |
 * | `speaksInItsView` | every message that it sends carries its own view |
 * | `saysWhatItHas` | it confirms only entries in its log, and reports its true commit-number |
 * | `executesWhatIsTold` | a backup executes exactly the committed entries that it has |
 * | `abstains` | a recovering replica sends only recovery requests, and a replica in a view change responds to none |
 * | `goesForward` | its view never decreases or falls behind the one on disk, and a timeout advances it by one |
 * | `newNonce` | each recovery has a greater nonce than the previous one |
 */
export const viewstampedRules: Rules<Replica> = {
  fencesThePast: (step) => {
    const received = receivedIn<Message>(step)
    if (step.reaction.state.view > step.before.view && !countsAfresh(step.reaction.state, received)) return false
    if (received === undefined || !("view" in received) || received.view >= step.before.view) return true
    return encode(step.reaction.state) === encode(step.before) && step.reaction.commands.length === 0
  },
  speaksInItsView: (step) =>
    step.before.status._tag === "Recovering" ||
    sentIn<Message>(step).every((sent) =>
      !("view" in sent) || typeof sent.view !== "number" || sent.view === step.reaction.state.view
    ),
  saysWhatItHas: (step) => {
    const { committed, log } = step.reaction.state
    return sentIn<Message>(step).every((sent) => {
      if (sent._tag === "PrepareOk") return sent.number <= log.length
      const reported = sent._tag === "RecoveryResponse" ? sent.state : "committed" in sent ? sent : null
      return reported === null || reported.committed === committed
    })
  },
  executesWhatIsTold: (step) => {
    const received = receivedIn<Message>(step)
    if (received === undefined || !("committed" in received) || received._tag === "DoViewChange") return true
    const { committed, log } = step.reaction.state
    return committed === Math.max(step.before.committed, Math.min(received.committed, log.length))
  },
  abstains: (step) => {
    const { _tag } = step.before.status
    const received = receivedIn<Message>(step)
    if (_tag === "Recovering") {
      const onlyRequestsRecovery = step.reaction.state.status._tag === "Recovering" &&
        sentIn<Message>(step).every((sent) => sent._tag === "Recovery")
      return received === undefined || received._tag === "RecoveryResponse" || onlyRequestsRecovery
    }
    return _tag === "Normal" || sentIn<Message>(step).every((sent) => sent._tag !== "RecoveryResponse")
  },
  goesForward: ({ before, event, reaction: { state } }) =>
    state.status._tag === "Recovering" ||
    (state.view >= Math.max(before.view, before.forced) && (event._tag !== "Timer" || state.view <= before.view + 1)),
  newNonce: ({ before, event, reaction: { state } }) =>
    event._tag !== "Restart" || state.recoveries > before.recoveries,
}

/**
 * Invariants of the replicas' timers, and of their knowledge of each other.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `watchesPrimary` | a backup monitors exactly the primary of its view, even during the view change | `∀ r : monitored(r) = {primary(view[r])} ∖ {r}` |
 * | `primaryCommits` | only the primary of a started view has a commit timer | `∀ r : commit ∈ timers[r] ⇒ normal(r) ∧ r = primary(view[r])` |
 * | `remembersUncommitted` | a primary tracks confirmations only for uncommitted entries of its log | `∀ r, b : committed[r] < prepared[r][b] ≤ Len(log[r])` |
 * | `crashesAreTrue` | a crash vector never overcounts, and is empty in the other variants | `∀ r, s : crashes[r][s] ≤ recoveries[s]` |
 */
export const viewstampedLemmas = (
  { always }: Pick<Language<TimerVariables>, "always">,
  { recovery, replicas }: { readonly recovery: ViewstampedRecovery; readonly replicas: ReadonlyArray<string> },
): Properties => {
  const primaryOf = ({ view }: Replica) => viewstampedView(replicas, view).members[0]
  const timersOf = ({ timers }: State<TimerVariables>, process: string) =>
    timers.where({ _tag: "Timer", process }).map(({ timer }) => timer)
  /** An invariant of each replica that is up and not recovering. */
  const forEachReplica = (holds: (own: Replica, name: string, s: State<TimerVariables>) => boolean) =>
    always({ replica: replicas }, (s, { replica }) => {
      const own = s.state[replica] as Replica
      return s.status[replica] !== "up" || own.status._tag === "Recovering" || holds(own, replica, s)
    })
  return {
    watchesPrimary: forEachReplica((own, name, s) =>
      timersOf(s, name).filter((timer) => timer !== "commit").join() === (primaryOf(own) === name ? "" : primaryOf(own))
    ),
    primaryCommits: forEachReplica((own, name, s) =>
      !timersOf(s, name).includes("commit") || (own.status._tag === "Normal" && primaryOf(own) === name)
    ),
    remembersUncommitted: forEachReplica(({ committed, log, status }) =>
      status._tag !== "Normal" || Object.values(status.prepared).every((upTo) => committed < upTo && upTo <= log.length)
    ),
    crashesAreTrue: forEachReplica(({ crashes }, _, { state }) =>
      Object.entries(crashes).every(([name, times]) =>
        recovery === "crashVectors" && times <= (state[name] as Replica).recoveries
      )
    ),
  }
}
