/**
 * Protocol-specific narration of traces: a sentence for each kind of event.
 *
 * @module
 */
import type { PlainState, TraceStep } from "../../../src/model/trace.ts"
import { partOf, withAffectedMessage } from "../../../src/system/part.ts"
import { eventOf } from "../trace/flight.ts"
import type { LaneStatus, Narration } from "./space-time.ts"

/** The details of a step, as passed to a narration function. */
export interface StepDetails {
  /** The affected process: the receiver of the message, the owner of the timer, or the process that crashes. */
  readonly process: string
  /** The sender, if the step concerns a message. */
  readonly from: string
  /** The message, if the step concerns one. */
  readonly message: any
  /** The name of the timer, if one fires. */
  readonly timer: string
  /** The arguments of the action. */
  readonly args: { readonly [name: string]: any }
  /** The states before and after. */
  readonly before: any
  readonly after: any
}

/**
 * Sentences by event name: the tag of a delivered message, the name of an input or fault, `timeout`, `lose`, or `start`
 * for the initial state. For a model without processes, the name of an action. Events without a sentence get a generic
 * one.
 */
export interface Sentences {
  readonly [event: string]: string | ((details: StepDetails) => string | undefined)
}

/** The narration and display settings of a protocol's traces. */
export interface ProtocolNarration {
  readonly words: Sentences
  /** The displayed status of a running process. */
  readonly look?: (state: any, process: string) => LaneStatus
  /** At most three named rows of the state table, evaluated per process. */
  readonly state?: { readonly [row: string]: (state: any, process: string) => string }
  /** Orders the processes from left to right, overriding the order that minimises the length of arrows. */
  readonly lanes?: (processes: ReadonlyArray<string>) => ReadonlyArray<string>
  /** The participants of a model without processes, such as a load balancer's backends. Each gets a lane. */
  readonly parties?: {
    /** Their names, from left to right. */
    readonly names: (initial: any) => ReadonlyArray<string>
    /** The participants that a step affects. */
    readonly concerned: (happening: StepDetails) => ReadonlyArray<string>
  }
  /** Short labels for messages whose tags are too long for an arrow. */
  readonly labels?: { readonly [tag: string]: string }
}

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
  if (before === undefined || action === null) return { event: "start", happening: details }
  const event = eventOf(step)
  const { channel, envelope = channel, process, timer } = withAffectedMessage(before, step)
  const about = partOf(envelope ?? timer)
  if (about?._tag === "Envelope") {
    const { from, message, to } = about
    return {
      event: event.startsWith("lose") ? event : message._tag,
      happening: { ...details, from, message, process: to },
    }
  }
  if (about?._tag === "Timer") {
    return { event: "timeout", happening: { ...details, process: about.process, timer: about.timer } }
  }
  const owner = processes.findLast((process) => event.startsWith(`${process}.`))
  return owner === undefined
    ? { event, happening: { ...details, process: typeof process === "string" ? process : "" } }
    : { event: event.slice(owner.length + 1), happening: { ...details, process: owner } }
}

/** Builds the narration of a protocol for a model with these processes. */
export const narrationOf = (
  { labels = {}, lanes, look, parties, state, words }: ProtocolNarration,
  processes: ReadonlyArray<string> = [],
): Narration => ({
  says: (step, before) => {
    const { event, happening } = detailsOf(step, before, processes)
    const sentence = Object.hasOwn(words, event) ? words[event] : undefined
    return typeof sentence === "function" ? sentence(happening) : sentence
  },
  label: ({ _tag }) => labels[_tag] ?? _tag,
  ...lanes !== undefined && { lanes: lanes(processes) },
  ...parties !== undefined && {
    parties: {
      names: parties.names,
      concerned: (step, before) => parties.concerned(detailsOf(step, before, processes).happening),
    },
  },
  ...look !== undefined && { look },
  ...state !== undefined && { state },
})
