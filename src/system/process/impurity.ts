/**
 * Impure handlers that the definition of a system has met. It runs some handlers before any search does, and one that
 * remembers its calls, for example in a `Set` outside its state, may look pure from then on.
 *
 * A deployment can run such a handler, so the error is thrown only when a model runs it.
 *
 * @module
 */
import { ImpureFunction, UnencodableValue } from "../../model/errors.ts"
import { encode } from "../../model/values/encoding.ts"
import { isSameInOrder } from "../../model/values/insertion-order.ts"
import { show, showThrown } from "../../model/values/show.ts"
import { handlerName } from "./discarded-commands.ts"
import type { Event, Reaction } from "./process.ts"

/** Identifies the handler that a process runs on an event. */
export const handlerKey = (process: string, event: Event): string => encode([process, handlerName(event)])

/** Repeats a reaction of a process, and returns the error if it differs. */
export const impurityOf = (
  process: string,
  event: Event,
  first: Reaction<unknown>,
  repeat: () => Reaction<unknown>,
): ImpureFunction | undefined => {
  const asked = { kind: "action", name: `of ${process}`, parameters: { event } } as const
  const impure = (second: string) => new ImpureFunction({ asked, first: show(first), second, trace: { steps: [] } })
  try {
    const second = repeat()
    return isSameInOrder(first, second) || encode(first) === encode(second) ? undefined : impure(show(second))
  } catch (error) {
    // Only the search has the Schemas that encode every class.
    return error instanceof UnencodableValue ? undefined : impure(showThrown(error))
  }
}
