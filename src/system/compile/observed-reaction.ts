/**
 * Runs a handler, and observes what its reaction does not show: discarded commands and caught errors.
 *
 * @module
 */
import { CAUGHT, type Update } from "../../model/actions/update.ts"
import { type Attempt, type Caught, collectingCaught } from "../../model/caught-error.ts"
import { watching } from "../process/discarded-commands.ts"
import type { AnyProcess, Context, Event, LocalState, Reaction } from "../process/process.ts"
import { react } from "../process/reaction.ts"

/** The errors that the handler of a reaction has caught in users' callbacks, and its attempts, if there are any. */
export const caughtBy = (reaction: Reaction<LocalState> & Pick<Update, typeof CAUGHT>): Update[typeof CAUGHT] =>
  reaction[CAUGHT]

/**
 * Like `react`, but attaches the errors that the handler catches to its reaction.
 *
 * @param discarded - receives the commands that the handler creates and does not return.
 */
export const observedReaction = (
  name: string,
  process: AnyProcess,
  state: LocalState,
  event: Event,
  context: Context & { readonly from?: string },
  discarded: Array<string>,
): Reaction<LocalState> & Pick<Update, typeof CAUGHT> => {
  const caught: Array<Caught | Attempt> = []
  const reaction = collectingCaught(
    caught,
    () => watching(() => react(name, process, state, event, context), discarded),
  )
  return caught.length === 0 ? reaction : { ...reaction, [CAUGHT]: caught }
}
