/**
 * # Chain replication
 *
 * What must hold of the servers of `src/replication/chain-replication.ts` besides what clients expect of any {@link replicatedService}: a server
 * has all updates of those behind it.
 *
 * @module
 */
import {
  type Always,
  type CommonVariables,
  encode,
  type Language,
  type Processes,
  type Properties,
  type StateOf,
} from "../../src/index.ts"
import type { SequentialObject } from "../../src/index.ts"
import {
  applyOnce,
  type chainServer,
  type ClientRequest,
  type Sessions,
  type viewService,
} from "../../src/replication/index.ts"

/** What is looked at: what servers are at, and who is up. */
export type ChainVariables = Pick<CommonVariables<Processes>, "state" | "status">

type Server = StateOf<ReturnType<typeof chainServer>>

/**
 * The *in-process requests invariant* of the paper, from which its *update propagation invariant* follows: for servers `i` before `j` in the chain,
 * `Hist(i) = Hist(j) ⊕ Sent(i)`. What `i` has and `j` has not, `i` remembers as sent; so it can say it again, whoever fails between them.
 *
 * It is about servers that know of the same view and have a state.
 *
 * @param language - the constructors of properties over the variables of the system.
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
 * What acknowledgements are for.
 *
 * | property | meaning |
 * |---|---|
 * | `acknowledgedByAll` | what a server takes for acknowledged all behind it have; and two that have as much acknowledged have the same state |
 * | `forgetsSent` | when nothing can happen any more, no server remembers an update as sent, and all that are up are complete members with the same state |
 *
 * @param language - the constructors of properties over the variables of the system, whose view service is `views`.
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
