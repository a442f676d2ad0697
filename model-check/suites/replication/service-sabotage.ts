/**
 * The seeded bugs that the suites of replicated services share: in client sessions, and in joins.
 *
 * @module
 */
import { type Change, type HandlerOverride, next } from "../sabotage.ts"

/** Seeded bug: a restarted client numbers its requests from 1 again. */
export const reusesNumbers: Change = { restart: (_, state) => next(state) }

const changingSessions = (change: (sessions: any) => object): HandlerOverride => (original, state) =>
  original({ ...state, sessions: state.sessions && { ...state.sessions, ...change(state.sessions) } })

/** Seeded bug: a server executes the requests in these messages without consulting the session table. */
export const executesAgain = (...tags: ReadonlyArray<string>): Change => ({
  receive: Object.fromEntries(tags.map((tag) => [tag, changingSessions(() => ({ answers: {} }))])),
})

/** Seeded bug: a server treats a client whose session has expired as a new one. */
export const forgetsExpiry: Change = {
  receive: changingSessions(({ expiry }) => ({ expiry: { ...expiry, upTo: 0 } })),
}

/** Seeded bug: a `Join` that cannot be served yet is dropped. */
export const dropsJoin: Change = {
  receive: {
    Join: (original, state) => {
      const reaction = original()
      return reaction._tag === "Next" && reaction.state.vacancy !== undefined ? next(state) : reaction
    },
  },
}
