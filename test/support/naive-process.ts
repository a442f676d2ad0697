/**
 * Runs a process as a user's class would, without the compiled model: it keeps its own state and timers.
 *
 * @module
 */
import type { RoleStep } from "../../model-check/testing/fast-check/index.ts"
import { type AnyProcess, ignore, react, recovered } from "../../src/index.ts"

/** Returns the function that responds to each event. */
export const naiveProcess = (name: string, process: AnyProcess, hasClock: boolean) => {
  let state: any
  const timers = new Map<string, number | null>()
  return ({ event, now }: Pick<RoleStep, "event" | "now">) => {
    if (event._tag === "Start" || event._tag === "Restart") timers.clear()
    if (event._tag === "Restart") state = recovered(process, state)
    const isDue = (timer: string): boolean => (timers.get(timer) ?? Infinity) <= now
    const reaction = event._tag === "Start"
      ? process.start
      : event._tag === "Closed" && process.closed === undefined
      ? ignore
      : react(name, process, state, event, { now, isDue, ..."from" in event && { from: event.from } })
    if (event._tag === "Timer") timers.delete(event.timer)
    if (reaction._tag === "Next") state = reaction.state
    const sends: Array<RoleStep["sends"][number]> = []
    const replies: Array<unknown> = []
    for (const command of reaction._tag === "Next" ? reaction.commands : []) {
      if (command._tag === "Send") sends.push({ to: command.to, message: command.message })
      else if (command._tag === "SendReply") replies.push(command.value)
      else if (command._tag === "SetTimer") timers.set(command.timer, hasClock ? now + command.after : null)
      else timers.delete(command.timer)
    }
    return { reaction: reaction._tag, sends, replies, timers: Object.fromEntries(timers), state }
  }
}
