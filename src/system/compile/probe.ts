/**
 * Runs a handler on a message outside any step, for the reductions that ask what a delivery would do.
 *
 * @module
 */
import type { Blueprint } from "../blueprint.ts"
import type { Envelope } from "../environment/network.ts"
import type { LocalState, Reaction } from "../process/process.ts"
import { observedReaction } from "./observed-reaction.ts"

/**
 * The receiver's reaction in a local state, or undefined if it may depend on the time.
 *
 * @param envelope - its sender is read only if the handler reads it.
 * @param discarded - receives the commands that the handler creates and does not return.
 * @throws what the handler throws.
 */
export const probe = (
  { clock, processes }: Blueprint,
  state: unknown,
  envelope: Omit<Envelope, "_tag">,
  discarded: Array<string> = [],
): Reaction<LocalState> | undefined => {
  const { message, to } = envelope
  let readsTime = false
  const context = {
    get from() {
      return envelope.from
    },
    get now() {
      readsTime = true
      return 0
    },
    isDue: () => {
      // Without a clock, no timer is ever due.
      readsTime ||= clock !== undefined
      return false
    },
  }
  const event = { _tag: "Message", message } as const
  const reaction = observedReaction(to, processes.get(to)!, state as LocalState, event, context, discarded)
  return readsTime ? undefined : reaction
}
