/**
 * Protocol-specific narration of traces: a sentence for each kind of event.
 *
 * @module
 */
import type { PlainState, TraceStep } from "../../../src/model/trace.ts"
import { partOf, withAffectedMessage } from "../../../src/system/part.ts"
import type { ProtocolNarration, StepDetails } from "../../suite-definition/narration.ts"
import { crashesIn, eventOf, inputOf } from "../trace/flight.ts"
import type { Narration } from "./space-time.ts"

/** The details of a step, and the event name that selects its sentence. */
const detailsOf = (step: TraceStep, before: PlainState | undefined, processes: ReadonlyArray<string>) => {
  const { action, state: after } = step
  const details: StepDetails = {
    process: "",
    from: "",
    message: undefined,
    timer: "",
    args: step.parameters,
    before: before ?? after,
    after,
  }
  if (before === undefined || action === null) return { event: "start", details }
  const event = eventOf(step)
  const { channel, envelope = channel, process, timer } = withAffectedMessage(before, step)
  const about = partOf(envelope ?? timer)
  if (about?._tag === "Envelope") {
    const { from, message, to } = about
    return {
      event: event.startsWith("lose") ? event : message._tag,
      details: { ...details, from, message, process: to },
    }
  }
  if (about?._tag === "Timer") {
    return { event: "timeout", details: { ...details, process: about.process, timer: about.timer } }
  }
  const input = inputOf(processes, step)
  const affected = input?.process ?? (typeof process === "string" ? process : "")
  return { event: input?.name ?? event, details: { ...details, process: affected } }
}

/** Names the clocks that a tick advances further than the slowest. */
const driftSentences = ({ parameters: { by = {} } }: TraceStep): ReadonlyArray<string> => {
  const advances = by as { readonly [process: string]: number }
  const least = Math.min(...Object.values(advances))
  const fast = Object.keys(advances).filter((process) => advances[process] > least)
  if (fast.length === 0) return []
  return [fast.length === 1 ? `The clock of ${fast[0]} runs faster.` : `The clocks of ${fast.join(", ")} run faster.`]
}

/** The faults that are part of a step. Its own sentence tells only what the handler does. */
const faultSentences = (step: TraceStep): ReadonlyArray<string> => [
  ...eventOf(step) === "redeliver" ? ["A duplicate stays in flight."] : [],
  ...eventOf(step) === "tick" ? driftSentences(step) : [],
  ...crashesIn(step) ? ["A crash follows, before anything is sent."] : [],
]

/** Builds the narration of a protocol for a model with these processes. */
export const narrationOf = (
  { labels = {}, lanes, look, parties, state, words }: ProtocolNarration,
  processes: ReadonlyArray<string> = [],
): Narration => ({
  says: (step, before) => {
    const { event, details } = detailsOf(step, before, processes)
    const sentence = Object.hasOwn(words, event) ? words[event] : undefined
    const text = typeof sentence === "function" ? sentence(details) : sentence
    // Without processes, actions are the model's own, and their names imply no fault.
    return text === undefined || processes.length === 0 ? text : [text, ...faultSentences(step)].join(" ")
  },
  label: ({ _tag }) => labels[_tag] ?? _tag,
  ...lanes !== undefined && { lanes: lanes(processes) },
  ...parties !== undefined && {
    parties: {
      names: parties.names,
      concerned: (step, before) => parties.concerned(detailsOf(step, before, processes).details),
    },
  },
  ...look !== undefined && { look },
  ...state !== undefined && { state },
})
