/**
 * Detects commands that a handler creates and does not return. `send(…)` as a statement compiles and does nothing, so
 * a different protocol from the intended one would be checked.
 *
 * @module
 */
import { warn } from "../../model/validation/warning.ts"
import type { Command, Event } from "./process.ts"

/** The running handler's commands, and those discarded by the roles that it has called. Handlers are synchronous. */
let watch: { readonly created: Array<Command>; readonly discarded: Array<string> } | undefined

/** Records that the running handler, if it is watched, has created a command. */
export const created = <C extends Command>(command: C): C => {
  watch?.created.push(command)
  return command
}

/** Commands are compared by this text, since wrappers such as `subsystem` return copies with other receivers. */
const commandText = (command: Command): string => {
  switch (command?._tag) {
    case "Send":
      return `send(${command.message?._tag})`
    case "SetTimer":
      return `setTimer(${command.timer})`
    case "CancelTimer":
      return `cancelTimer(${command.timer})`
    case "SendReply":
      return "reply(…)"
  }
}

/** Runs a handler, and adds the commands that it discards to a list: by default the enclosing handler's, if any. */
export const watching = <A>(handler: () => A, discarded = watch?.discarded): A => {
  if (discarded === undefined) return handler()
  const outer = watch
  const { created } = watch = { created: [] as Array<Command>, discarded }
  try {
    const reaction = handler()
    const commands: ReadonlyArray<Command> = Object(reaction).commands ?? []
    if (created.every((command) => commands.includes(command))) return reaction
    const returned = commands.map(commandText)
    for (const text of created.map(commandText)) {
      if (returned.includes(text)) returned.splice(returned.indexOf(text), 1)
      else discarded.push(text)
    }
    return reaction
  } finally {
    watch = outer
  }
}

/** The path of the handler for an event within a behaviour, such as `receive.Ping`. */
export const handlerName = (event: Event): string => {
  switch (event._tag) {
    case "Message":
      return `receive.${event.message._tag}`
    case "Timer":
      return `timers.${event.timer}`
    case "Input":
      return `inputs.${event.input}`
    case "Closed":
      return "closed"
    case "Restart":
      return "restart"
  }
}

/**
 * Prints the warning about a discarded command, since a passing test shows no report, and returns it.
 *
 * @param event - undefined on start.
 */
export const warnOfDiscarded = (process: string, event: Event | undefined, command: string): string => {
  const text = `${process}.${event === undefined ? "start" : handlerName(event)} creates ${command} but does not ` +
    "return it, so it has no effect; return it in next(state, …), or create it only where it is needed"
  warn(text)
  return text
}
