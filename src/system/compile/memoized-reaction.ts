/**
 * Memoises a process's reaction per local state and event, while a search lends a memo.
 *
 * @module
 */
import { CAUGHT, type Update } from "../../model/actions/update.ts"
import { type Attempt, type Caught, collectingCaught } from "../../model/caught-error.ts"
import { type HandlerCall, handlerMemo } from "../../model/reduction/handler-memo.ts"
import { encode } from "../../model/values/encoding.ts"
import { isImmutable } from "../../model/values/immutable-cache.ts"
import { isObject } from "../../model/values/plain.ts"
import { watching } from "../process/discarded-commands.ts"
import type { AnyProcess, Context, Event, LocalState, Reaction } from "../process/process.ts"
import { react } from "../process/reaction.ts"

/** The context of any event. */
type AnyContext = Context & { readonly from?: string }

/** Objects are identified by reference, since equal ones may differ in their insertion order. */
const keyOf = (event: Event): HandlerCall["event"] | undefined => {
  switch (event._tag) {
    case "Message":
      return isImmutable(event.message) ? event.message : undefined
    case "Input":
      return Object.values(event.args).some(isObject) ? undefined : encode([event.input, event.args])
    case "Timer":
      return `Timer ${event.timer}`
    default:
      return event._tag
  }
}

/** The errors that the handler of a reaction has caught in users' callbacks, and its attempts, if there are any. */
export const caughtBy = (reaction: Reaction<LocalState> & Pick<Update, typeof CAUGHT>): Update[typeof CAUGHT] =>
  reaction[CAUGHT]

/** Runs a handler, collects the commands that it discards, and attaches the errors that it catches to its reaction. */
const observed = (
  handler: () => Reaction<LocalState>,
  discarded: Array<string>,
): Reaction<LocalState> & Pick<Update, typeof CAUGHT> => {
  const caught: Array<Caught | Attempt> = []
  const reaction = collectingCaught(caught, () => watching(handler, discarded))
  return caught.length === 0 ? reaction : { ...reaction, [CAUGHT]: caught }
}

/**
 * Like `react`. A reaction is not memoised if its handler reads `now`, calls `isDue`, discards a command, catches an
 * error or records an attempt.
 *
 * @param discarded - receives the commands that the handler creates and does not return.
 */
export const memoizedReaction = (
  name: string,
  process: AnyProcess,
  state: LocalState,
  event: Event,
  context: AnyContext,
  discarded: Array<string>,
): Reaction<LocalState> => {
  const memo = handlerMemo()
  // The memo compares by reference, which is sound only for a state that cannot change.
  const key = memo !== undefined && isObject(state) && isImmutable(state) ? keyOf(event) : undefined
  if (memo === undefined || key === undefined) {
    return observed(() => react(name, process, state, event, context), discarded)
  }
  const { from } = context
  const call = { process, state, event: key, from }
  const known = memo.get(call)
  if (known !== undefined) return known as Reaction<LocalState>
  let readsTime = false
  const watched: AnyContext = {
    get now() {
      readsTime = true
      return context.now
    },
    isDue: (timer) => {
      readsTime = true
      return context.isDue!(timer)
    },
    ...from !== undefined && { from },
  }
  const reaction = observed(() => react(name, process, state, event, watched), discarded)
  if (!readsTime && discarded.length === 0 && caughtBy(reaction) === undefined) memo.set(call, reaction)
  return reaction
}
