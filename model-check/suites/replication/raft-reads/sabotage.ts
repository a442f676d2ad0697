/**
 * Seeded bugs of Raft's reads. The suite checks them in the model, and a conformance test on real servers.
 *
 * @module
 */
import { andThen, ignore, type SequentialObject } from "../../../../src/index.ts"
import { type Change, type HandlerOverride, next, send } from "../../sabotage.ts"

const ignoringReads: HandlerOverride = (original, { role, ...state }) =>
  role._tag !== "Leader" ? original() : andThen(
    original({ ...state, role: { ...role, reads: [] } }),
    (after: any) => next({ ...after, role: { ...after.role, reads: role.reads } }),
  )

/** The seeded bugs of Raft servers that replicate an object. */
export const raftReadsSabotage = (object: SequentialObject<any, any, any>) =>
  ({
    /** A leader answers reads without confirming its leadership. */
    readsAlone: {
      receive: {
        Request: (original, state, { operation, sequence }, { from }) => {
          const [after, result] = object.apply(state.sessions.object, operation)
          if (after !== state.sessions.object || state.role._tag !== "Leader") return original()
          return next(state, send(from, { _tag: "Response", sequence, result }))
        },
      },
    },
    /** A leader answers reads before it has committed an entry of its own term. */
    readsEarly: {
      receive: {
        Request: (original, { commitIndex, ...state }) =>
          andThen(
            original({ ...state, commitIndex: state.log.length }),
            (after: any) => next({ ...after, commitIndex }),
          ),
      },
    },
    /** A leader accepts a confirmation that arrives after its lease timer has fired as a new lease. */
    confirmedLate: {
      timers: { lease: (original, { role }) => role.lease === "held" ? original() : ignore },
    },
    /** A new read restarts the confirmation of all pending ones, as up to release 0.3.0. */
    readsRestart: {
      receive: {
        Request: (original) =>
          andThen(original(), (state: any) => {
            const { earlier, ...role } = state.role
            if (earlier === undefined) return next(state)
            return next({ ...state, role: { ...role, reads: [...earlier, role].flatMap(({ reads }) => reads) } })
          }),
      },
    },
    /** A membership change does not re-examine pending reads, as up to release 0.3.0. */
    readStranded: { inputs: { change: ignoringReads }, timers: { heartbeat: ignoringReads } },
    /** A restarted server votes immediately, although it may have granted a lease before its crash. */
    leaseForgotten: { restart: (original) => andThen(original(), (state: any) => next({ ...state, isLoyal: false })) },
  }) satisfies { readonly [rule: string]: Change }
