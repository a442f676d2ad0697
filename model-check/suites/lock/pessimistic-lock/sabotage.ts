/**
 * Seeded bugs for the pessimistic lock. The suite checks them in a model, and a conformance test in real processes.
 *
 * @module
 */
import { andThen, ignore } from "../../../../src/index.ts"
import { cancelTimer, type Change, next, setTimer } from "../../sabotage.ts"

/** Seeded bugs in the server. */
export const pessimisticLockSabotage = {
  /** The server does not persist the owner. */
  serverForgets: { forgets: ["owner", "request"] },
  /** The server grants the lock to every requester. */
  givenTwice: { receive: { Acquire: (original, state) => original({ ...state, owner: null }) } },
  /** The server does not check the owner token of a release. */
  releasedByAnybody: {
    receive: { Release: (original, state, { request }, { from }) => original({ ...state, owner: from, request }) },
  },
  /** The server checks the name but not the request number of a release, so an old release frees a new lock. */
  releasedByName: { receive: { Release: (original, state, { request }) => original({ ...state, request }) } },
} satisfies { readonly [rule: string]: Change }

/** Seeded bugs in the clients. */
export const pessimisticLockClientSabotage = {
  /** The client does not persist its request number, so it reuses an owner token after a crash. */
  livesShareToken: { forgets: ["requests"] },
  /** The client counts the `term` from the response, which may have been delayed. */
  countsFromAnswer: (term: number): Change => ({
    receive: {
      Granted: (original) =>
        andThen(original(), (after) => after.phase === "holding" ? next(after, setTimer("even", term)) : ignore),
    },
  }),
  /** The client treats any grant as that of its latest request. */
  oldGrant: {
    receive: { Granted: (original, state, message) => original(state, { ...message, request: state.requests }) },
  },
  /** The client relies on an extension as soon as it requests it. */
  hastyExtension: {
    inputs: {
      extend: (original) =>
        andThen(original(), (after) => next({ ...after, extension: after.asked }, cancelTimer("even"))),
    },
  },
  /** On a duplicated extension response, the client cancels the timer of its current lease. */
  duplicateAccepted: {
    receive: {
      Extended: (original, state, { extension }) =>
        state.phase === "holding" && extension === state.extension ? next(state, cancelTimer("odd")) : original(),
    },
  },
  /** The client keeps working after its lease ends, because an unconfirmed extension is pending. */
  lateExtension: {
    timers: { odd: (original, state) => state.asked > state.extension ? next(state) : original() },
  },
  /** The client accepts a grant without checking its clock. */
  noCheck: {
    receive: { Granted: (original, state, message, { from }) => original(state, message, { from }) },
  },
} satisfies { readonly [rule: string]: Change | ((term: number) => Change) }
