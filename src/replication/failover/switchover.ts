/**
 * The servers' part in a planned switchover, which the paper does not have.
 *
 * @module
 */
import { andThen, ignore } from "../../system/process/process.ts"
import type { Replica } from "./replica.ts"
import type { Handlers } from "./state.ts"

/** The rules for handing over and taking over. */
export const switchover = ({ isPrimary, lead, server: { next, send }, watch }: Replica): Handlers => ({
  receive: {
    /** As the primary, move `to` to the front of `view.members`, send it `TakeOver`, and *monitor*. */
    HandOver: (state, { to, view }) => {
      if (!isPrimary(state)) return ignore
      // From now on it is a replica, and serves no requests.
      const members = [to, ...state.view.members.filter((name) => name !== to)]
      return andThen(next({ ...state, view: { ...state.view, members } }, send(to, { _tag: "TakeOver", view })), watch)
    },
    /** If `view` is current, send `Lead` to the manager, with a `without` of null. */
    TakeOver: (state, { view }) => view === state.view.number ? lead(state, null) : ignore,
  },
})
