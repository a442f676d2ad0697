/**
 * Maps the events of a real process to the actions of its system's model. A log of such actions is a trace that can be
 * validated against the model.
 *
 * @module
 */
import type { AnyNetwork } from "./environment/network.ts"
import type { Event } from "./process/process.ts"

/**
 * An action of a system's model, with the arguments that a single process knows.
 *
 * @category Systems
 */
export interface LoggedAction {
  readonly action: string
  readonly parameters: { readonly [name: string]: unknown }
}

/**
 * Converts an event of a real process to the corresponding action of its system's model, for trace validation.
 *
 * @param network - the system's network. It decides whether a delivery names an envelope or a channel.
 * @param process - the name of the process.
 * @param event - a process event, a `Crash`, or the `Begin` that a trace logs if processes read their clocks.
 * @param from - the sender, if the event is a message.
 *
 * @example
 * ```ts
 * import { loggedAction, unordered } from "touchstone"
 *
 * loggedAction(unordered(), "p1", { _tag: "Input", input: "vote", args: { yes: true } })
 * // => { action: "p1.vote", parameters: { yes: true } }
 * loggedAction(unordered(), "p1", { _tag: "Message", message: { _tag: "Commit" } }, "coordinator")
 * // => {
 * //   action: "deliver",
 * //   parameters: { envelope: { _tag: "Envelope", from: "coordinator", to: "p1", message: { _tag: "Commit" } } },
 * // }
 * ```
 *
 * @category Systems
 */
export const loggedAction = (
  { order }: Pick<AnyNetwork, "order">,
  process: string,
  event: Event | { readonly _tag: "Begin" | "Crash" },
  from: string = process,
): LoggedAction => {
  switch (event._tag) {
    case "Message": {
      const parameters = order === "unordered"
        ? { envelope: { _tag: "Envelope", from, to: process, message: event.message } }
        : { channel: { _tag: "Channel", from, to: process } }
      return { action: "deliver", parameters }
    }
    case "Timer":
      return { action: "timeout", parameters: { timer: { _tag: "Timer", process, timer: event.timer } } }
    case "Input":
      return { action: `${process}.${event.input}`, parameters: event.args }
    case "Closed":
      return { action: "closed", parameters: { end: { _tag: "Channel", from: process, to: event.from } } }
    case "Begin":
      return { action: "begin", parameters: { process } }
    case "Crash":
      return { action: "crash", parameters: { process } }
    case "Restart":
      return { action: "restart", parameters: { process } }
  }
}
