/**
 * Recovery: section 4.3 of the paper, with the corrections of its safe variants. A restarted replica takes part
 * in nothing until it has the state.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, defer, ignore } from "../../system/process/process.ts"
import { consistent, crashVectorOf, merged } from "./crash-vectors.ts"
import type { ViewstampedMessage } from "./message.ts"
import { primaryOf, type Settings } from "./settings.ts"
import { constructors, type Replica, type State, type Step } from "./state.ts"
import { adopt, leave } from "./view-change.ts"

const { broadcast, next, send } = constructors

type RecoveryResponse = typeof ViewstampedMessage.cases.RecoveryResponse.Type

/** Whether a replica sent one response before another. */
const isOlder = (from: string, one: RecoveryResponse, other: RecoveryResponse): boolean =>
  one.view < other.view || (one.crashes[from] ?? 0) < (other.crashes[from] ?? 0)

const resendRecovery = (state: State, replica: string): Step =>
  next(state, send(replica, { _tag: "Recovery", nonce: state.recoveries }))

/** The rules by which a restarted replica gets its state from the others. */
export const recoveryProtocol = (settings: Settings): MachineRole<Replica> => {
  const { f, others, recovery, self } = settings

  /** Whether another replica may crash while this one recovers. */
  const mayOverlap = f > 1

  return {
    /** Increment `recoveries`, become `Recovering`, and broadcast `Recovery` with that nonce. */
    restart: (state) => {
      const nonce = state.recoveries + 1
      return next(
        { ...state, recoveries: nonce, view: 0, status: { _tag: "Recovering", responses: {} } },
        broadcast(others, { _tag: "Recovery", nonce }),
      )
    },
    receive: {
      // A recovering primary can no longer lead its view, so its request is deferred until the next one.
      /**
       * Reply `RecoveryResponse`, as the primary with `log` and `committed`. Defer it unless the status is `Normal` and
       * the sender is a backup.
       */
      Recovery: (state, { nonce }, { from }) => {
        const { committed, log, status, view } = state
        if (status._tag !== "Normal" || primaryOf(settings, view) === from) return defer
        const after = recovery === "crashVectors"
          ? { ...state, crashes: merged(state.crashes, { [from]: nonce }) }
          : state
        return next(
          after,
          send(from, {
            _tag: "RecoveryResponse",
            view,
            nonce,
            state: self === primaryOf(settings, view) ? { log, committed } : null,
            crashes: crashVectorOf(settings, after),
          }),
        )
      },
      /**
       * While recovering with this `nonce`, record it. With f + 1 responses, including the primary's of their latest
       * view, adopt that log, and if f > 1 broadcast `Recovered`. If `forced` is a later view, start the change to it.
       */
      RecoveryResponse: (state, message, { from }) => {
        if (state.status._tag !== "Recovering" || message.nonce !== state.recoveries) return ignore
        // It may have asked twice, and the older response may arrive last.
        const known = state.status.responses[from]
        if (known !== undefined && isOlder(from, message, known)) return ignore
        const responses = { ...state.status.responses, [from]: message }
        const quorum = consistent(responses)
        const view = Math.max(...quorum.map(([, entry]) => entry.view))
        const primary = quorum.find(([name, entry]) => name === primaryOf(settings, view) && entry.view === view)?.[1]
          .state
        if (quorum.length <= f || primary == null || view < (state.status.started ?? 0)) {
          return next({ ...state, status: { ...state.status, responses } })
        }
        const vector = quorum.reduce((all, [, entry]) => merged(all, entry.crashes), state.crashes)
        const recovered = andThen<State>(
          adopt(settings, { ...state, crashes: vector }, view, primary.log, primary.committed),
          (after) => next(after, mayOverlap ? broadcast(others, { _tag: "Recovered" }) : []),
        )
        // It left that view before it crashed, and must not return to it.
        return state.forced > view ? andThen(recovered, (after) => leave(settings, after, state.forced)) : recovered
      },
      /**
       * While recovering, defer it; but if f + 1 have responded, the sender in an older view, send it `Recovery` again.
       */
      StartView: (state, { view }, { from: primary }) => {
        const { status } = state
        if (status._tag !== "Recovering" || view <= (status.started ?? 0)) return ignore
        // It has f + 1 responses and still needs the log, but this primary responded before its view started.
        const isStale = (status.responses[primary]?.view ?? view) < view
        return isStale && Object.keys(status.responses).length > f
          ? resendRecovery({ ...state, status: { ...status, started: view } }, primary)
          : defer
      },
      ...mayOverlap && {
        /** While recovering, send `Recovery` to the sender again. */
        Recovered: (state, _, { from }) => state.status._tag === "Recovering" ? resendRecovery(state, from) : ignore,
      },
    },
  }
}
