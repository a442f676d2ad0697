/**
 * Formats a system's trace without its bookkeeping: each step has its action, its changes of state, and the messages
 * that it sends. The action already names the message or timer that it consumes, and the fault that it spends.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace, TraceStep } from "../../../src/model/trace.ts"
import { UNDELIVERED } from "../../../src/system/environment/delivery-tracking.ts"
import type { Envelope } from "../../../src/system/environment/network.ts"
import { showValue } from "../text/value.ts"
import { eventOf, type Flight, flightsOf } from "./flight.ts"
import { at, changes, stateEntries, stepDetails, stepLines, without } from "./trace.ts"

/** The variables whose changes follow from the actions, and from the messages that are sent and dropped. */
const BOOKKEEPING = ["network", "channels", UNDELIVERED, "status", "left", "leftOf"]

/** The actions that only run a handler. */
const HANDLED: ReadonlySet<string> = new Set(["deliver", "redeliver", "timeout"])

const isEmpty = (value: unknown): boolean => ["null", "[]", "{}"].includes(showValue(value))

const membersOf = (state: PlainState, variable: string) => (state[variable] ?? []) as ReadonlyArray<Envelope>

/** One line per sender and message, so that a broadcast takes one line. The messages of a channel keep their order. */
const messageLines = (verb: string, envelopes: ReadonlyArray<Envelope>): ReadonlyArray<string> => {
  const lines: Array<{ readonly from: string; readonly receivers: Array<string>; readonly text: string }> = []
  for (const { from, message, to } of envelopes) {
    const text = showValue(message)
    const previous = lines.findLastIndex((line) => line.from === from && line.receivers.includes(to))
    const shared = lines.slice(previous + 1).find((line) => line.from === from && line.text === text)
    if (shared === undefined) lines.push({ from, receivers: [to], text })
    else shared.receivers.push(to)
  }
  return lines.map(({ from, receivers, text }) => `${verb} ${from} → ${receivers.join(", ")}: ${text}`)
}

/** The variables that are not empty. Processes that start in the same state share a line. */
const initialLines = (model: AnyModel, state: PlainState): ReadonlyArray<string> =>
  Object.keys(model.variables).filter((variable) => !BOOKKEEPING.includes(variable)).flatMap((variable) => {
    const entries = stateEntries(model, state, ({ path }) => path[0] === variable && !isEmpty(at(state, path)))
    return Array.from(
      Map.groupBy(entries, ([, value]) => value),
      ([value, group]) => `${group.map(([name]) => name).join(", ")} = ${value}`,
    )
  })

/** The changes of a step that its action does not imply. */
const changeLines = (model: AnyModel, before: PlainState, step: TraceStep): ReadonlyArray<string> => {
  const fired = eventOf(step) === "timeout" ? [step.parameters["timer"]] : []
  const implied = {
    ...Object.fromEntries(BOOKKEEPING.map((variable) => [variable, step.state[variable]])),
    timers: without(membersOf(before, "timers"), fired),
  }
  return changes(model, { ...before, ...implied }, step.state)
}

/** For each step, the messages that it sends, and those that it drops, as a crash does. */
const trafficLines = (model: AnyModel, trace: Trace): ReadonlyArray<ReadonlyArray<string>> => {
  const flights = flightsOf(model, trace)
  const sentIn = Map.groupBy(flights, ({ sentAt }) => sentAt)
  const droppedIn = Map.groupBy(flights, ({ ends }) => ends.find(({ how }) => how === "gone")?.at)
  const envelopesOf = (group: ReadonlyArray<Flight> = []) => group.map(({ envelope }) => envelope)
  return trace.steps.map(({ state }, index) => {
    const sent = envelopesOf(sentIn.get(index))
    // If the network retains delivered messages, a resent one shows only in that it has to be delivered again.
    const pending = membersOf(trace.steps[index - 1]?.state ?? {}, UNDELIVERED)
    const resent = without(membersOf(state, UNDELIVERED), [...pending, ...sent])
    return [...messageLines("sends", [...sent, ...resent]), ...messageLines("drops", envelopesOf(droppedIn.get(index)))]
  })
}

/** The lines below each step. A model without processes has no bookkeeping, so all its changes are shown. */
export const conciseDetails = (model: AnyModel, trace: Trace): ReadonlyArray<ReadonlyArray<string>> => {
  const { steps } = trace
  // A renumbered message would seem to be dropped and sent again.
  if (model.processes === undefined || steps.slice(1).some(({ renumbered }) => renumbered)) {
    return stepDetails(model, trace)
  }
  const traffic = trafficLines(model, trace)
  return steps.map((step, index) => {
    const lines = [
      ...index === 0 ? initialLines(model, step.state) : changeLines(model, steps[index - 1].state, step),
      ...traffic[index],
    ]
    // A handler that does nothing may be the bug.
    return lines.length === 0 && HANDLED.has(String(step.action)) ? ["no effect"] : lines
  })
}

/** The lines of each step of a trace, in concise form. */
export const conciseStepLines = (model: AnyModel, trace: Trace): ReadonlyArray<ReadonlyArray<string>> =>
  stepLines(model, trace, conciseDetails(model, trace))
