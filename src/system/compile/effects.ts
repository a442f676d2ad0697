/**
 * Interprets the commands of a process in a system.
 *
 * @module
 */
import { type History, invoked, type Observation, type Recording, returned } from "../../history/history.ts"
import { UnknownProcess } from "../../model/errors.ts"
import type { Envelope } from "../environment/network.ts"
import type { AnyProcess, Command, Reply } from "../process/process.ts"
import { checkMessage, checkReply, checkTimer } from "../process/reaction-validation.ts"

/** The combined effect of a reaction's commands. */
export interface Effects {
  readonly sent: ReadonlyArray<Envelope>
  /** Per timer: the ticks until it is due, or `null` when it is cancelled. */
  readonly timers: ReadonlyMap<string, number | null>
  readonly replies: ReadonlyArray<Reply>
  /** The observations for the history, in command order, so that a reply precedes the next request. */
  readonly observations: ReadonlyArray<Observation>
}

/**
 * Validates commands, and returns their effects.
 *
 * @param processes - all processes, by name.
 * @param from - the process that issues the commands.
 * @throws {@link UnknownProcess}; InvalidReaction for a message that its receiver does not accept, or a timer without a
 *   handler.
 */
export const effectsOf = (
  processes: ReadonlyMap<string, AnyProcess>,
  from: string,
  commands: ReadonlyArray<Command>,
): Effects => {
  const own = processes.get(from)!
  const sent: Array<Envelope> = []
  const replies: Array<Reply> = []
  const timers = new Map<string, number | null>()
  const observations: Array<Observation> = []
  for (const command of commands) {
    switch (command._tag) {
      case "Send": {
        const { message, to } = command
        const receiver = processes.get(to)
        if (receiver === undefined) throw new UnknownProcess({ from, to, sent: message, known: [...processes.keys()] })
        checkMessage(from, to, receiver, message)
        sent.push({ _tag: "Envelope", from, to, message })
        observations.push({ _tag: "Sent", from, to, message })
        break
      }
      case "SetTimer":
        checkTimer(from, own, command.timer)
        timers.set(command.timer, command.after)
        break
      case "CancelTimer":
        checkTimer(from, own, command.timer)
        timers.set(command.timer, null)
        break
      case "SendReply":
        checkReply(from, own, command.value)
        replies.push({ _tag: "Reply", from, value: command.value })
        observations.push({ _tag: "Replied", from, value: command.value })
    }
  }
  return { sent, timers, replies, observations }
}

/** Whether a recording takes one of these observations for an invocation or a response. */
export const recordsAny = (recording: Recording | undefined, observations: ReadonlyArray<Observation>): boolean =>
  recording !== undefined &&
  observations.some((observation) =>
    (recording.invocation(observation) ?? recording.response(observation)) !== undefined
  )

/** Extends a history with new observations. */
export const extendHistory = (
  { invocation, response }: Recording,
  history: History,
  observations: ReadonlyArray<Observation>,
): History =>
  observations.reduce((current, observation) => {
    const [request, result] = [invocation(observation), response(observation)]
    const withInvocation = request === undefined ? current : invoked(current, request.client, request.operation)
    return result === undefined ? withInvocation : returned(withInvocation, result.client, result.result)
  }, history)
