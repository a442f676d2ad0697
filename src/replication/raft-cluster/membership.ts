/**
 * Membership changes, one server at a time: Ongaro, *Consensus: Bridging Theory and Practice* (2014), sections 4.1 and
 * 4.2.1, with his correction of 2015: a leader changes nothing until it has committed an entry of its own term.
 *
 * A new server first catches up as a *learner*, which receives the log but counts towards no majority. Otherwise the
 * cluster could be unable to commit until it has. Only the leader knows its learner, so after a leader change
 * `addServer` must be requested again.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { sendFromNextIndex } from "./flow-control.ts"
import { hasOpenChange, membersOf } from "./members.ts"
import type { Settings } from "./options.ts"
import { progressOf } from "./progress.ts"
import { reconfirmReads } from "./reads.ts"
import { replaceable } from "./replaceable.ts"
import { propose } from "./replication.ts"
import {
  hasCommittedInTerm,
  including,
  lastIndex,
  type Leader,
  server,
  type State,
  type Step,
  withField,
} from "./state.ts"
import { monitorLearner } from "./timers.ts"

const { input, next } = server

/** The number of rounds after which a learner counts as too slow to ever catch up. */
const ROUNDS = 10

/** The leader's election timer has fired. A learner that was silent for a whole timeout is unavailable, and dropped. */
export const checkLearner = (state: State): State => {
  const { role } = state
  if (role._tag !== "Leader" || role.learner === undefined) return state
  // The first firing in a round may come right after its start, and proves nothing.
  const isGone = role.learner.isSlow && !role.learner.isActive
  const learner = isGone ? undefined : { ...role.learner, isSlow: true, isActive: false }
  return { ...state, role: withField(role, "learner", learner) }
}

// A lease stays valid. A candidate of this configuration gets the entry after the lease has started, and then waits
// for a whole election timeout.
const reconfigure = (settings: Settings, state: State, role: Leader, members: ReadonlyArray<string>): Step =>
  andThen(
    propose(settings, { ...state, role }, { request: null, members }),
    (state) => reconfirmReads(settings, state),
  )

/** Appends a configuration with one more server. */
export const addMember = (settings: Settings, state: State, role: Leader, server: string): Step =>
  reconfigure(
    settings,
    state,
    // The next quorum check may come before the new member can respond.
    role.active === undefined ? role : { ...role, active: including(role.active, server) },
    including(membersOf(state), server),
  )

const startRound = (state: State, role: Leader, server: string, round: number): State => ({
  ...state,
  role: { ...role, learner: { server, round, target: lastIndex(state), isSlow: false, isActive: true } },
})

/** Starts to send the log to a new server. */
export const addLearner = replaceable(
  "addLearner",
  (settings: Settings, state: State, role: Leader, server: string): Step => {
    const sent = sendFromNextIndex(settings, startRound(state, role, server, 1), progressOf(state, role, server))
    return andThen(sent, (state) => monitorLearner(settings, state))
  },
)

/** The rules for adding and removing servers. */
export const membership = (settings: Settings): MachineRole<typeof server> => {
  const { changes, servers } = settings
  if (changes === 0) return {}

  const mayChange = (state: State): boolean =>
    state.log.filter(({ members }) => members !== null).length < changes &&
    // Majorities are sure to overlap only if two configurations differ by one server.
    !hasOpenChange(state) &&
    // An earlier leader may have left a rival change on other servers. Committing in this term makes it unelectable.
    hasCommittedInTerm(state)

  const timed = (state: State): Step => monitorLearner(settings, state)

  /**
   * As the leader of this `term`, if the sender is the learner, set `isActive`. Its round ends when its `matchIndex`
   * has reached `target`, and `change` would be allowed. If the learner then has the whole log, or is not `isSlow`,
   * append a configuration with it. Otherwise start another round, whose `target` is the end of the log, or drop the
   * learner after ten rounds.
   */
  const learnerResponds = (state: State, { term }: { readonly term: number }, { from }: { readonly from: string }) => {
    const { currentTerm, role } = state
    if (role._tag !== "Leader" || term !== currentTerm || role.learner?.server !== from) return ignore
    const { isActive, isSlow, round, target } = role.learner
    const matched = role.matchIndex[from]
    // The round continues, or the promotion has to wait for another change.
    if (matched < target || !mayChange(state)) {
      return isActive ? ignore : next({ ...state, role: { ...role, learner: { ...role.learner, isActive: true } } })
    }
    const dropped = withField(role, "learner", undefined)
    // After a round shorter than an election timeout, too few entries remain to cause a noticeable outage.
    if (!isSlow || matched === lastIndex(state)) return andThen(addMember(settings, state, dropped, from), timed)
    return round < ROUNDS ? next(startRound(state, role, from, round + 1)) : timed({ ...state, role: dropped })
  }

  /** Removes a member, or starts adding any other server. A new learner replaces the previous one. */
  const toggle = (state: State, server: string) => {
    const { role } = state
    if (role._tag !== "Leader" || !mayChange(state) || role.learner?.server === server) return ignore
    const members = membersOf(state)
    if (!members.includes(server)) return addLearner(settings, state, role, server)
    return members.length === 1 ? ignore : reconfigure(settings, state, role, members.filter((name) => name !== server))
  }

  return {
    receive: {
      Appended: learnerResponds,
      ChunkReceived: learnerResponds,
    },
    inputs: {
      /**
       * Only the leader acts, and only if it has committed the previous change and an entry of this term, and `log` has
       * fewer than `changes` configurations. If the server is a member, but not the only one, append a configuration
       * without it. If it is neither a member nor the learner, make it the learner, and replicate to it. Without
       * `learners`, append a configuration with it instead.
       */
      change: input({ server: servers }, (state, { server }) => toggle(state, server)),
      /** As the leader, add the server as `change` does, unless it is a member or the learner already. */
      addServer: input({ server: servers }, (state, { server }) => {
        const { role } = state
        if (role._tag !== "Leader") return ignore
        return membersOf(state).includes(server) || role.learner?.server === server
          ? next(state)
          : toggle(state, server)
      }),
      /** As the leader, drop the server if it is the learner, or remove it as `change` does if it is a member. */
      removeServer: input({ server: servers }, (state, { server }) => {
        const { role } = state
        if (role._tag !== "Leader") return ignore
        if (role.learner?.server === server) return timed({ ...state, role: withField(role, "learner", undefined) })
        return membersOf(state).includes(server) ? toggle(state, server) : next(state)
      }),
    },
  }
}
