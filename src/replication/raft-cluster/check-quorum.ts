/**
 * Check-quorum: Ongaro, *Consensus: Bridging Theory and Practice* (2014), section 6.2.
 *
 * A leader that can send but not receive commits nothing, yet its heartbeats keep the followers from electing another
 * one. So a leader steps down after an election timeout without responses from a majority.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { ignore } from "../../system/process/process.ts"
import { isMajority } from "./members.ts"
import type { Settings } from "./options.ts"
import { including, server, type State, type Step } from "./state.ts"
import { stepDown } from "./timers.ts"

const { next } = server

/** The leader's election timer has fired: it steps down, or starts the next period. */
export const checkQuorum = (settings: Settings, state: State): Step => {
  const { role } = state
  if (role._tag !== "Leader" || role.active === undefined) return next(state)
  return isMajority(state, role.active)
    ? next({ ...state, role: { ...role, active: [settings.self] } })
    : stepDown(settings, state)
}

/** As the leader of this `term`, with check-quorum, add the sender to `active`. */
const markActive = (state: State, { term }: { readonly term: number }, { from }: { readonly from: string }) => {
  const { currentTerm, role } = state
  // Any response of this term counts, even a rejection: the follower is reachable, and accepts the leader.
  return role._tag !== "Leader" || term !== currentTerm || role.active?.includes(from) !== false
    ? ignore
    : next({ ...state, role: { ...role, active: including(role.active, from) } })
}

/** Records which followers respond. */
export const activity: MachineRole<typeof server> = {
  receive: { Appended: markActive, Confirmed: markActive, ChunkReceived: markActive },
}
