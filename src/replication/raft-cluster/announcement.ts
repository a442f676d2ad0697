/**
 * How a leader makes itself known to the clients that do not seek it.
 *
 * @module
 */
import { UNKNOWN_VIEW } from "../unknown-view.ts"
import type { Settings } from "./options.ts"
import type { State } from "./state.ts"

/** The view of a leader: its term, with itself as the only member. */
export const announcement = ({ self }: Settings, { currentTerm }: State) =>
  ({ _tag: "NewView", view: { number: currentTerm, members: [self], complete: [self] } }) as const

/** Whether a `Request` only asks for the announcement, which its client has lost together with its disk. */
export const asksForLeader = ({ clients }: Settings, request: { readonly view: number }): boolean =>
  clients.length > 0 && request.view === UNKNOWN_VIEW
