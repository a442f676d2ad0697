/**
 * The configuration manager of a failover system.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import { withCurrentNames } from "../../model/validation/renamed-options.ts"
import { ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { viewChanges, viewKeeperFields } from "../view-change.ts"
import type { ReplicaView } from "../view.ts"
import { FailoverMessage } from "./message.ts"
import { enabledSafeguards, SAFEGUARD_KEYS, type Safeguards } from "./safeguards.ts"

const manager = machine({ durable: viewKeeperFields, messages: FailoverMessage })

/**
 * The configuration manager, which owns the current view. It monitors no server: the servers monitor each other and ask
 * to be promoted. It grants the first request in a view, and rejects those from earlier views.
 *
 * @param definition - the `servers`; the first `view`; `subscribers`, other processes to notify of each view, such as
 *   clients; and the `safeguards` to turn off.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { failoverManager, firstView } from "touchstone/replication"
 *
 * const servers = ["s1", "s2"]
 * const manager = failoverManager({ servers, view: firstView(servers, servers), subscribers: [] })
 * const lead = { _tag: "Message", message: { _tag: "Lead", view: 1, without: "s1" } } as const
 * const reaction = react("manager", manager, manager.start.state, lead, { now: 0, from: "s2" })
 * reaction._tag === "Next" && reaction.state.view // => { number: 2, members: ["s2"], complete: ["s2"] }
 * ```
 *
 * @category Failover
 */
export const failoverManager = (
  definition:
    & {
      readonly servers: ReadonlyArray<string>
      readonly view: ReplicaView
      readonly safeguards?: Partial<Safeguards>
    }
    & ({ readonly subscribers: ReadonlyArray<string> } | {
      /** @deprecated Use `subscribers`. */
      readonly told: ReadonlyArray<string>
    }),
) => {
  const { safeguards = {}, servers, subscribers, view: first } = knownOptions(
    "failoverManager",
    withCurrentNames("failoverManager", definition, { told: "subscribers" }),
    ["servers", "view", "subscribers", "safeguards"],
    { safeguards: SAFEGUARD_KEYS },
  )
  const { comparesViews, handsOver, leadsWithState, tellsRefused } = enabledSafeguards(safeguards)
  const { broadcast, next, process, send } = manager
  type State = MachineState<typeof manager>

  /**
   * Announces a view to its primary, which passes it on with the state, and to the servers outside it, so that they
   * join. A new primary may be dead already, so its replicas are notified too: otherwise no server would monitor it.
   */
  const change = (view: ReplicaView, joined: string | null, { members: [previous] }: ReplicaView) => {
    const [primary] = view.members
    const mustWatch = (name: string) => primary !== previous && name !== previous && name !== joined
    const recipients = servers.filter((name) => name === primary || !view.members.includes(name) || mustWatch(name))
    return next({ view }, broadcast([...recipients, ...subscribers], { _tag: "NewView", view }))
  }

  /** The next view, with `leading` as its primary and excluding `without`. */
  const ledBy = (leading: string, { view: { complete, members, number } }: State, without: string | null) => {
    const withLeaderFirst = (others: ReadonlyArray<string>) => [
      leading,
      ...others.filter((name) => name !== leading && name !== without),
    ]
    return { number: number + 1, members: withLeaderFirst(members), complete: withLeaderFirst(complete) }
  }

  const managing = process({
    initial: { view: first },
    receive: {
      /**
       * If `view` is current, announce the next view, led by the sender and excluding `without`. Otherwise reply
       * `NewView` with the current one.
       */
      Lead: (state, { view, without }, { from }) => {
        if (view !== state.view.number && comparesViews) {
          return tellsRefused ? next(state, send(from, { _tag: "NewView", view: state.view })) : ignore
        }
        return change(ledBy(from, state, without), null, state.view)
      },
      /** Reply `Pong`. */
      Ping: (state, { suspect, view }, { from }) => next(state, send(from, { _tag: "Pong", view, suspect })),
      /** If `server` is a replica that has the state, send `HandOver` to the primary. */
      Promote: (state, { server }) => {
        const { complete, members: [primary], number } = state.view
        if (server === primary || (leadsWithState && !complete.includes(server))) return ignore
        return handsOver
          ? next(state, send(primary, { _tag: "HandOver", view: number, to: server }))
          : change(ledBy(server, state, null), null, state.view)
      },
      ...viewChanges({ install: change, successors: ({ members }) => members.slice(1) }).receive,
    },
  })
  return withSettings(managing, resolveSettings("failoverManager", definition))
}
