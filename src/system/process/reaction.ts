/**
 * Runs a process's handler for an event, and validates the reaction against its declarations.
 *
 * @module
 */
import { NotTotal } from "../../model/errors.ts"
import { abandonIfPromise } from "../../model/user-code.ts"
import { show } from "../../model/values/show.ts"
import { watching } from "./discarded-commands.ts"
import type {
  AnyProcess,
  Command,
  Context,
  Deferred,
  Event,
  Ignored,
  LocalState,
  MessageContext,
  MessageOf,
  Next,
  Process,
  Reaction,
  Tagged,
} from "./process.ts"
import { checkState } from "./reaction-validation.ts"

/** Looks up an own property only, since a name such as `constructor` is inherited by every object. */
const ownValue = <A>(by: { readonly [name: string]: A }, name: string): A | undefined =>
  Object.hasOwn(by, name) ? by[name] : undefined

const handler = (process: AnyProcess, event: Event): ((state: unknown, context: any) => unknown) | undefined => {
  switch (event._tag) {
    case "Message": {
      const on = ownValue(process.receive, event.message._tag)
      return on && ((state, context) => on(state, event.message, context))
    }
    case "Timer":
      return ownValue(process.timers, event.timer)
    case "Input": {
      const on = ownValue(process.inputs, event.input)?.on
      return on && ((state, context) => on(state, event.args, context))
    }
    case "Closed":
      return process.closed
    case "Restart":
      return process.restart
  }
}

const isReaction = (value: unknown): value is Reaction<LocalState> =>
  typeof value === "object" && value !== null && "_tag" in value &&
  (value._tag === "Next" || value._tag === "Ignored" || value._tag === "Deferred")

/**
 * Runs a process's handler for one event, and returns the validated reaction. Use it to unit-test a process without a
 * system.
 *
 * @param name - the name of the process, for error messages.
 * @param context - the time and, for a message or a closed connection, the peer.
 * @throws {@link NotTotal} if there is no handler for the event, or it does not return a reaction.
 * @throws {@link InvalidReaction} if the next state does not match the declared fields.
 *
 * @example
 * ```ts
 * import { ignore, machine, react } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { process } = machine({ messages: Schema.TaggedStruct("Ping", {}) })
 * const deaf = process({ initial: {}, receive: { Ping: () => ignore } })
 * react("p", deaf, {}, { _tag: "Message", message: { _tag: "Ping" } }, { now: 0, from: "q" }) // => { _tag: "Ignored" }
 * ```
 *
 * @category Processes
 */
export const react = <S, P extends AnyProcess = Process<S, Tagged, any, any, any, any>>(
  name: string,
  process: P & Process<S, any, any, any, any, any>,
  state: S,
  event: Event | { readonly _tag: "Message"; readonly message: MessageOf<P> },
  context: Context | MessageContext,
): Next<S, Command<MessageOf<P>>> | Ignored | Deferred => {
  const on = handler(process, event)
  if (on === undefined) throw new NotTotal({ process: name, state, event, reason: "it has no handler" })
  const reaction = watching(() => on(state, context))
  if (!isReaction(reaction)) {
    const reason = abandonIfPromise(reaction)
      ? "its handler is async, but a step must be synchronous"
      : `it returns ${show(reaction)}`
    throw new NotTotal({ process: name, state, event, reason })
  }
  if (reaction._tag === "Deferred" && event._tag !== "Message") {
    throw new NotTotal({ process: name, state, event, reason: "it defers, but only messages can be deferred" })
  }
  if (reaction._tag === "Next") checkState(name, process, event, state as LocalState, reaction.state)
  return reaction as Next<S, Command<MessageOf<P>>> | Ignored | Deferred
}
