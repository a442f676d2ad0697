/**
 * The variants of failover: heartbeats with a rule turned off, for cheaper models and for the files of earlier releases;
 * and processes without a safeguard, which reproduce the bugs of products. Each function takes the deployed handlers,
 * and replaces those that the options change.
 *
 * @module
 */
import { Struct } from "effect"
import { overriding } from "../../system/composition/overriding.ts"
import { andThen, type Context, ignore } from "../../system/process/process.ts"
import type { RulesOf } from "../../system/rules/settings.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { latestResponse } from "../sessions.ts"
import { answered, heard, sendHeartbeats, waiting } from "./heartbeats.ts"
import { type Announce, ledBy, manager, type ManagerHandlers } from "./reconfiguration.ts"
import type { Replica } from "./replica.ts"
import type { Handlers, State } from "./state.ts"

type Rules = RulesOf<"failoverServer">

/**
 * An excluded server rejoins immediately, and every server sends heartbeats to all others. With `checksReception`, a
 * joining server does so only while it receives those of any peer.
 */
const simpleJoins = (replica: Replica, { checksReception }: Rules, timing: HeartbeatTiming): Handlers => {
  const { handlers, others, server: { next } } = replica
  const beat = (state: State) =>
    sendHeartbeats(replica, timing, checksReception && state.sessions === null ? waiting(state) : state, others)
  return {
    start: () => andThen(handlers.start(), beat),
    restart: (state) => andThen(handlers.restart(state), beat),
    receive: {
      NewView: (state, announcement) => {
        const adopt = (own: State) => handlers.receive.NewView(own, announcement)
        return state.beatsUnanswered === undefined ? adopt(state) : andThen(next(answered(state)), adopt)
      },
      Heartbeat: (state, _, { from }) => heard(replica, state, from),
    },
    timers: { beat },
  }
}

/** A suspicion needs no `Ping`, or its server sends heartbeats however long the manager is silent. */
const simpleSuspicions = (replica: Replica, { checksReception, yieldsWhenUnanswered }: Rules): Handlers => {
  const { lead, manager, others, server: { next, send }, watches } = replica
  const suspecting = (suspect: string) => (state: State) =>
    checksReception
      ? next(state, send(manager, { _tag: "Ping", view: state.view.number, suspect }))
      : lead(yieldsWhenUnanswered ? waiting(state) : state, suspect)
  return {
    receive: {
      Pong: (state, { suspect, view }) =>
        view === state.view.number && watches(state, suspect) ? lead(state, suspect) : next(answered(state)),
    },
    timers: Object.fromEntries(others.map((name) => [name, suspecting(name)])),
  }
}

/** The heartbeats under these rules. */
export const heartbeatsVariant = (
  deployed: Handlers,
  rules: Rules,
  replica: Replica,
  timing: HeartbeatTiming,
): Handlers => {
  const { checksReception, chunkedTransfer, dataCountsAsHeartbeat, yieldsWhenUnanswered } = rules
  const { receive, ...handlers } = overriding(
    deployed,
    checksReception && rules.rejoinsAfterProbation ? {} : simpleJoins(replica, rules, timing),
    checksReception && yieldsWhenUnanswered ? {} : simpleSuspicions(replica, rules),
  )
  const isUsed = { Pong: checksReception, Copy: dataCountsAsHeartbeat, Chunk: dataCountsAsHeartbeat && chunkedTransfer }
  return { ...handlers, receive: Struct.omit(receive, Struct.keys(isUsed).filter((tag) => !isUsed[tag])) }
}

/** A server without the safeguards that these rules turn off. */
export const serverVariant = (deployed: Handlers, rules: Rules, replica: Replica) => {
  const { others, self, server: { next, send } } = replica
  const { Copied, Copy, NewView, Request } = deployed.receive!

  const respondImmediately = (state: State, client: string) => {
    const { [client]: count, ...unanswered } = state.unanswered
    if (count === undefined || state.sessions === null) return ignore
    const response = latestResponse(state.sessions, client, rules.reportsHighestSequence)
    return next({ ...state, unanswered }, send(client, response))
  }

  /** Treats a suspected replica as if it had confirmed every request. */
  const skipping = (suspect: string) => (state: State, context: Context) => {
    const copied = { _tag: "Copied", view: state.view.number, count: state.count } as const
    return andThen(
      deployed.timers![suspect](state, context),
      (after) => Copied!(after, copied, { now: 0, from: suspect }),
    )
  }

  return overriding<Handlers>(deployed, {
    receive: {
      ...!rules["safeguards.waitsForCopies"] && {
        Request: (state, request, context) =>
          andThen(Request!(state, request, context), (after) => respondImmediately(after, context.from)),
      },
      ...!rules["safeguards.fences"] && {
        Copy: (state, copy, context) =>
          copy.view < state.view.number
            ? next(state, send(context.from, { _tag: "Copied", view: copy.view, count: copy.count }))
            : Copy!(state, copy, context),
      },
      ...!rules["safeguards.leadsWithState"] && {
        // A server that is promoted without a state starts with an empty one.
        NewView: (state, announcement, context) => {
          const { members: [primary], number } = announcement.view
          const isEmpty = state.sessions === null && primary === self && number > state.view.number
          const sessions = isEmpty ? { object: null, answers: {} } : state.sessions
          return NewView!({ ...state, sessions }, announcement, context)
        },
      },
    },
    timers: rules["safeguards.waitsForManager"] ? {} : Object.fromEntries(others.map((name) => [name, skipping(name)])),
  })
}

/** The manager under these rules. */
export const managerVariant = (
  deployed: ManagerHandlers,
  rules: RulesOf<"failoverManager">,
  announce: Announce,
): ManagerHandlers => {
  const { next, send } = manager
  const {
    "safeguards.comparesViews": comparesViews,
    "safeguards.handsOver": handsOver,
    "safeguards.leadsWithState": leadsWithState,
    "safeguards.tellsRefused": tellsRefused,
  } = rules
  return overriding<ManagerHandlers>(rules.announcesAfterRestart ? deployed : Struct.omit(deployed, ["restart"]), {
    receive: {
      ...!(comparesViews && tellsRefused) && {
        Lead: ({ view: current }, { view, without }, { from }) =>
          comparesViews && view !== current.number ? ignore : announce(ledBy(from, current, without), null, current),
      },
      ...!(leadsWithState && handsOver) && {
        Promote: (state, { server }) => {
          const { complete, members: [primary], number } = state.view
          if (server === primary || (leadsWithState && !complete.includes(server))) return ignore
          return handsOver
            ? next(state, send(primary, { _tag: "HandOver", view: number, to: server }))
            : announce(ledBy(server, state.view, null), null, state.view)
        },
      },
    },
  })
}
