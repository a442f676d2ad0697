/**
 * The pass in which a server closes its connections in order, instead of resetting them (`remote/orderly-close.ts`). Any
 * server may do that, so a failure is a violation.
 *
 * @module
 */
import type { Choice } from "../scheduling/agenda.ts"
import { searchSingleBreaks } from "../search/single-breaks.ts"
import { asViolation, failed } from "./confirmation.ts"
import { type Pass, shareOf } from "./pass.ts"

const breaksServer = ({ action, event }: Choice): boolean =>
  action === "failover" || (action === "lost" && event.message?.remote.isReal === true)

/** It runs if a fault of the main search has reset a connection to a real server. */
export const orderlyClose: Pass = {
  applies: ({ isSuspect, passed, session }) =>
    !isSuspect && passed > 0 && session.assumptions.openFacts.has("orderlyClose"),
  run: async (main) => {
    const settings = { maxTotalSteps: shareOf(main, main.isOneOfMany ? 0 : 1_000) }
    const searched = await main.again("orderlyClose", settings, searchSingleBreaks(breaksServer)).catch(failed)
    return asViolation(main, searched, "The search with orderly closes")
  },
}
