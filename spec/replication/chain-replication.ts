/**
 * # Chain replication
 *
 * The properties of `src/replication/chain-replication.ts` beyond those of any {@link replicatedService}: each server
 * has every update of its successors.
 *
 * @module
 */
import { isServedAsRead } from "../../src/history/failed-operation.ts"
import type { SequentialObject } from "../../src/index.ts"
import {
  type Always,
  type CommonVariables,
  encode,
  type Language,
  type Processes,
  type Properties,
  type StateOf,
} from "../../src/index.ts"
import {
  applyOnce,
  type chainServer,
  type ClientRequest,
  type Sessions,
  type viewService,
} from "../../src/replication/index.ts"
import { isRunning, type ServiceVariables } from "./replicated-service.ts"

/**
 * The variables that these properties read: the state and status of each process.
 *
 * @category Chain replication
 */
export type ChainVariables = Pick<CommonVariables<Processes>, "state" | "status">

type Server = StateOf<ReturnType<typeof chainServer>>

/**
 * The paper's *in-process requests invariant*, which implies its *update propagation invariant*. A server keeps in its
 * sent list every update that a successor lacks, so it can resend them whichever server fails between the two. The
 * invariant applies to servers that are in the same view and have the state.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `updatePropagation` | a server's history is that of any successor, followed by a suffix of its sent list | `∀ i before j : ∃ suffix of Sent(i) : Hist(i) = Hist(j) ⊕ suffix` |
 *
 * @param language - the property constructors of the system.
 *
 * @category Chain replication
 */
export const updatePropagation = (
  { always }: Pick<Language<ChainVariables>, "always">,
  { object, servers }: { readonly object: SequentialObject<any, any, any>; readonly servers: ReadonlyArray<string> },
): Always => {
  const after = (sessions: Sessions, updates: ReadonlyArray<ClientRequest>): Sessions =>
    updates.reduce((before, update) => applyOnce(object, before, update), sessions)
  return always({ i: servers, j: servers }, ({ state, status }, { i, j }) => {
    const [one, other] = [state[i] as Server, state[j] as Server]
    const { members, number } = one.view
    if (status[i] !== "up" || status[j] !== "up" || one.sessions === null || other.sessions === null) return true
    if (number !== other.view.number || members.indexOf(i) >= members.indexOf(j)) return true
    const missing = one.count + one.sent.length - (other.count + other.sent.length)
    return missing >= 0 && missing <= one.sent.length &&
      encode(after(one.sessions, one.sent)) ===
        encode(after(after(other.sessions, other.sent), one.sent.slice(one.sent.length - missing)))
  })
}

/**
 * The properties of acknowledgements.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `acknowledgedByAll` | a server's acknowledged updates are on all its successors; with equal counts, the states are equal | `∀ i before j : count[i] < count[j] ∨ (count[i] = count[j] ∧ sessions[i] = sessions[j])` |
 * | `forgetsSent` | in a terminal state, all running servers are complete members with empty sent lists and equal states | `terminal ⇒ ∀ running s, t : s ∈ view.complete ∧ sent[s] = ⟨⟩ ∧ sessions[s] = sessions[t]` |
 *
 * @param language - the property constructors of the system, whose view service is named `views`.
 *
 * @category Chain replication
 */
export const chainAcknowledges = (
  { always, deadlockFree }: Pick<Language<ChainVariables>, "always" | "deadlockFree">,
  servers: ReadonlyArray<string>,
): Properties => ({
  acknowledgedByAll: always({ i: servers, j: servers }, ({ state, status }, { i, j }) => {
    const [one, other] = [state[i] as Server, state[j] as Server]
    const { members, number } = one.view
    if (status[i] !== "up" || status[j] !== "up" || one.sessions === null || other.sessions === null) return true
    if (number !== other.view.number || members.indexOf(i) >= members.indexOf(j)) return true
    return one.count < other.count || (one.count === other.count && encode(one.sessions) === encode(other.sessions))
  }),
  forgetsSent: deadlockFree(({ state, status }) => {
    const { complete } = (state["views"] as StateOf<ReturnType<typeof viewService>>).view
    const up = servers.filter((name) => status[name] === "up")
    const states = up.map((name) => state[name] as Server)
    return up.every((name) => complete.includes(name)) && states.every(({ sent }) => sent.length === 0) &&
      new Set(states.map(({ sessions }) => encode(sessions))).size <= 1
  }),
})

/**
 * With a perfect failure detector, a server that serves is still in the chain. Local reads rely on this.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `servesAsMember` | a running server that has a state is a member of the latest view | `∀ s : up(s) ∧ sessions[s] ≠ null ⇒ s ∈ view.members` |
 *
 * @category Chain replication
 */
export const servesAsMember = (
  { always }: Pick<Language<ChainVariables>, "always">,
  servers: ReadonlyArray<string>,
): Always =>
  always(
    { server: servers },
    ({ state, status }, { server }) =>
      status[server] !== "up" || (state[server] as Server).sessions === null ||
      (state["views"] as StateOf<ReturnType<typeof viewService>>).view.members.includes(server),
  )

/**
 * No acknowledged update is lost. Linearizability alone does not show the loss of the last copy, because the chain then
 * never responds again.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `keepsAcknowledged` | some running server has every acknowledged update | `∃ s : Hist(s) ⊇ completed updates` |
 *
 * @param language - the property constructors of the system, which must record `clientHistoryRecording`.
 *
 * @category Chain replication
 */
export const chainKeepsAcknowledged = (
  { always }: Pick<Language<ChainVariables & ServiceVariables>, "always">,
  { object, servers }: { readonly object: SequentialObject<any, any, any>; readonly servers: ReadonlyArray<string> },
): Always =>
  always((s) =>
    servers.some((server) => {
      const { sent, sessions } = s.state[server] as Server
      const applied = sessions === null || !isRunning(s, server)
        ? null
        : sent.reduce((before, update) => applyOnce(object, before, update), sessions)
      // A client's nth operation has a sequence number of at least n. Reads leave no trace in the sessions.
      return Object.entries(s.history).every(([client, { completed }]) =>
        (applied?.answers[client]?.sequence ?? applied?.expiry?.upTo ?? 0) >
        completed.findLastIndex(({ operation }) => !isServedAsRead(object.isQuery, operation))
      )
    })
  )
