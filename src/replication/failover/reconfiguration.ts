/**
 * The rules of the configuration manager: the first request that names the current view gets the next one.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, ignore } from "../../system/process/process.ts"
import { machine } from "../../system/process/shipped-machine.ts"
import { viewChanges, viewKeeperFields } from "../view-change.ts"
import type { ReplicaView } from "../view.ts"
import { FailoverMessage } from "./message.ts"

/** The constructors of the manager, its reactions and its commands. */
export const manager = machine({ durable: viewKeeperFields, messages: FailoverMessage })
const { broadcast, next, send } = manager

/** Some handlers of the manager. */
export type ManagerHandlers = MachineRole<typeof manager>

/** The next view, with `leading` as its primary and excluding `without`. */
export const ledBy = (
  leading: string,
  { complete, members, number }: ReplicaView,
  without: string | null,
): ReplicaView => {
  const withLeaderFirst = (others: ReadonlyArray<string>) => [
    leading,
    ...others.filter((name) => name !== leading && name !== without),
  ]
  return { number: number + 1, members: withLeaderFirst(members), complete: withLeaderFirst(complete) }
}

/** The handlers of the manager, and its step that changes the view. */
export const reconfiguration = (servers: ReadonlyArray<string>, subscribers: ReadonlyArray<string>) => {
  /**
   * Announces a view to its primary, which passes it on with the state, and to the servers outside it, so that they
   * join. A new primary may be dead already, so its replicas are notified too: otherwise no server would monitor it.
   *
   * @term announce - Store the view, clear `vacancy`, and send `NewView` to its primary, to the servers outside it,
   *   and to the `subscribers`. If the primary has changed, also send it to the other members, except the previous
   *   primary and the server whose `Join` is being served.
   */
  const announce = (view: ReplicaView, joined: string | null, { members: [previous] }: ReplicaView) => {
    const [primary] = view.members
    const mustWatch = (name: string) => primary !== previous && name !== previous && name !== joined
    const recipients = servers.filter((name) => name === primary || !view.members.includes(name) || mustWatch(name))
    return next({ view }, broadcast([...recipients, ...subscribers], { _tag: "NewView", view }))
  }
  const { inquireAgain, receive } = viewChanges({ install: announce, successors: ({ members }) => members.slice(1) })

  const handlers: ManagerHandlers = {
    /**
     * Send `NewView` with the current view to all servers and `subscribers`. During a `vacancy`, also send `StateQuery`
     * to the members after the first. The crash may have lost these messages.
     */
    restart: (state) =>
      andThen(
        next(state, broadcast([...servers, ...subscribers], { _tag: "NewView", view: state.view })),
        inquireAgain,
      ),
    receive: {
      /**
       * If `view` is current, *announce* the next view: increment `number`, and in both `members` and `complete`, put
       * the sender first and remove `without`. Otherwise respond `NewView` with the current view.
       */
      Lead: (state, { view, without }, { from }) =>
        view === state.view.number
          ? announce(ledBy(from, state.view, without), null, state.view)
          : next(state, send(from, { _tag: "NewView", view: state.view })),
      /** Reply `Pong`. */
      Ping: (state, { suspect, view }, { from }) => next(state, send(from, { _tag: "Pong", view, suspect })),
      /**
       * If `server` is in `complete` and is not the primary, send `HandOver` to the primary, with the current view's
       * number and `server` as `to`.
       */
      Promote: (state, { server }) => {
        const { complete, members: [primary], number } = state.view
        if (server === primary || !complete.includes(server)) return ignore
        return next(state, send(primary, { _tag: "HandOver", view: number, to: server }))
      },
      ...receive,
    },
  }
  return { announce, handlers }
}

/** The step that makes a view the current one. */
export type Announce = ReturnType<typeof reconfiguration>["announce"]
