/**
 * # Why Viewstamped Replication is safe
 *
 * What the properties of its replicas rest on. A replica that breaks one of these does harm only after more views and crashes than can be explored. The lemma
 * shows it at once.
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
import type { TimerVariables } from "../timer-discipline.ts"
import { heardIn, type Rules, saidIn } from "./conduct.ts"

type Replica = StateOf<ReturnType<typeof viewstampedReplica>>
type Message = typeof ViewstampedMessage.Type | typeof ServiceMessage.Type

/**
 * What a replica owes to the others in each step.
 *
 * | rule | meaning |
 * |---|---|
 * | `fencesThePast` | what comes from an earlier view changes nothing, and is not answered |
 * | `speaksInItsView` | all that it says bears its view |
 * | `saysWhatItHas` | it confirms no more than its log has, and says how much of it is committed |
 * | `executesWhatIsTold` | a backup executes what its primary says is committed, as far as it has that, and no more |
 * | `abstains` | who recovers takes part in nothing; and who changes views helps nobody to recover |
 * | `goesForward` | its view never goes back, nor behind the one on its disk; and a time-out leads to the next one |
 * | `newNonce` | each recovery has a greater number than the one before |
 */
export const viewstampedRules: Rules<Replica> = {
  fencesThePast: (step) => {
    const heard = heardIn<Message>(step)
    if (heard === undefined || !("view" in heard) || heard.view >= step.before.view) return true
    return encode(step.reaction.state) === encode(step.before) && step.reaction.commands.length === 0
  },
  speaksInItsView: (step) =>
    step.before.status._tag === "Recovering" ||
    saidIn<Message>(step).every((said) =>
      !("view" in said) || typeof said.view !== "number" || said.view === step.reaction.state.view
    ),
  saysWhatItHas: (step) => {
    const { committed, log } = step.reaction.state
    return saidIn<Message>(step).every((said) => {
      if (said._tag === "PrepareOk") return said.number <= log.length
      const told = said._tag === "RecoveryResponse" ? said.state : "committed" in said ? said : null
      return told === null || told.committed === committed
    })
  },
  executesWhatIsTold: (step) => {
    const heard = heardIn<Message>(step)
    if (heard === undefined || !("committed" in heard) || heard._tag === "DoViewChange") return true
    const { committed, log } = step.reaction.state
    return committed === Math.max(step.before.committed, Math.min(heard.committed, log.length))
  },
  abstains: (step) => {
    const { _tag } = step.before.status
    const heard = heardIn<Message>(step)
    if (_tag === "Recovering") return heard === undefined || heard._tag === "RecoveryResponse"
    return _tag === "Normal" || saidIn<Message>(step).every((said) => said._tag !== "RecoveryResponse")
  },
  goesForward: ({ before, event, reaction: { state } }) =>
    state.status._tag === "Recovering" ||
    (state.view >= Math.max(before.view, before.forced) && (event._tag !== "Timer" || state.view <= before.view + 1)),
  newNonce: ({ before, event, reaction: { state } }) =>
    event._tag !== "Restart" || state.recoveries > before.recoveries,
}

/**
 * What replicas know of each other is true, and they wait for the right one.
 *
 * | property | meaning |
 * |---|---|
 * | `watchesPrimary` | a backup waits for the primary of its view, also before that has begun, and for nobody else |
 * | `primaryCommits` | only a primary whose view has begun is to say what is committed |
 * | `remembersUncommitted` | a primary remembers of its backups only what is in its log, and is not committed yet |
 * | `crashesAreTrue` | with crash vectors, no replica is known to have crashed more often than it has; without, nothing is known |
 */
export const viewstampedLemmas = (
  { always }: Pick<Language<TimerVariables>, "always">,
  { recovery, replicas }: { readonly recovery: ViewstampedRecovery; readonly replicas: ReadonlyArray<string> },
): Properties => {
  const primaryOf = ({ view }: Replica) => viewstampedView(replicas, view).members[0]
  const timersOf = ({ timers }: State<TimerVariables>, process: string) =>
    timers.where({ _tag: "Timer", process }).map(({ timer }) => timer)
  /** Of each replica that is up, and does not recover. */
  const ofEach = (holds: (own: Replica, name: string, s: State<TimerVariables>) => boolean) =>
    always({ replica: replicas }, (s, { replica }) => {
      const own = s.state[replica] as Replica
      return s.status[replica] !== "up" || own.status._tag === "Recovering" || holds(own, replica, s)
    })
  return {
    watchesPrimary: ofEach((own, name, s) =>
      timersOf(s, name).filter((timer) => timer !== "commit").join() === (primaryOf(own) === name ? "" : primaryOf(own))
    ),
    primaryCommits: ofEach((own, name, s) =>
      !timersOf(s, name).includes("commit") || (own.status._tag === "Normal" && primaryOf(own) === name)
    ),
    remembersUncommitted: ofEach(({ committed, log, status }) =>
      status._tag !== "Normal" || Object.values(status.prepared).every((upTo) => committed < upTo && upTo <= log.length)
    ),
    crashesAreTrue: ofEach(({ crashes }, _, { state }) =>
      Object.entries(crashes).every(([name, times]) =>
        recovery === "crashVectors" && times <= (state[name] as Replica).recoveries
      )
    ),
  }
}
