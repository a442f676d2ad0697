/**
 * Renders the traces of systems as Mermaid sequence diagrams of messages and faults.
 *
 * @module
 */
import { Data } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { partOf, withAffectedMessage } from "../../../src/system/part.ts"
import type { Reply } from "../../../src/system/process/process.ts"
import { showAction, showSet, showValue } from "../text/value.ts"
import { concreteTrace } from "../trace/concrete-trace.ts"
import { crashesIn, type End, type Flight, flightsOf, incarnationOf, inputOf, isAlive } from "../trace/flight.ts"
import { foreverText } from "../trace/lasso-text.ts"
import { without } from "../trace/trace.ts"
import { sequenceText } from "./mermaid-text.ts"

/**
 * A sequence diagram was requested for a model that has no processes.
 *
 * @category Errors
 */
export class NotASystem extends Data.TaggedError("NotASystem")<{ readonly model: string }> {
  override get message(): string {
    return `${this.model} has no processes; a sequence diagram requires a model built with system(…)`
  }
}

/** The replies sent to the environment in a step. */
const repliesIn = (before: PlainState, after: PlainState): ReadonlyArray<Reply> =>
  without(after["replies"] as ReadonlyArray<Reply>, before["replies"] as ReadonlyArray<Reply>)

/** A process, or `null` for the network, which holds the messages in flight. */
type Participant = string | null

const NETWORK = null
/** The arrowheads for a message that is delivered, enters the network, or is lost. */
const HEADS = { arrives: "->>", leaves: "-)", lost: "--x" } as const

/**
 * Whether a message is in flight at the start of a cycle and is delivered or lost in it. Later iterations consume the
 * copy that the cycle sends.
 */
const entersCycle = ({ ends, sentAt }: Flight, loop = Infinity): boolean =>
  sentAt <= loop && ends.some(({ at }) => at > loop)

/** The statements of a diagram of these processes. */
const statementsFor = (processes: ReadonlyArray<string>) => {
  /** Participants are identified by index, since their names may be arbitrary text. */
  const line = (of: Participant): string => of === NETWORK ? "network" : `p${processes.indexOf(of)}`
  const over = (of: string, text: string): string => `Note over ${line(of)}: ${sequenceText(text)}`
  const all = [...new Set([processes[0], processes.at(-1) as string])].map(line).join()
  const overAll = (text: string): string => `Note over ${all}: ${sequenceText(text)}`
  const arrow = (from: Participant, head: keyof typeof HEADS, to: Participant, text: string): string =>
    `${line(from)}${HEADS[head]}${line(to)}: ${sequenceText(text)}`
  return { arrow, line, over, overAll }
}

/** The arrows of a trace's messages. Those that are `passing` go through the network. */
const messageArrows = (model: AnyModel, trace: Trace, arrow: ReturnType<typeof statementsFor>["arrow"]) => {
  const { loop } = trace
  const flights = flightsOf(model, trace)
  /** Whether a message ends exactly once, in the step after it was sent, so that one arrow suffices. */
  const isDirect = (flight: Flight): boolean => {
    const { ends: [end, ...others], sentAt } = flight
    return end?.at === sentAt + 1 && end.how !== "gone" && others.length === 0 && !entersCycle(flight, loop)
  }
  const passing = flights.filter((flight) => !isDirect(flight))
  const numbered = passing.filter(({ ends }) => ends.length > 0)
  /** Matches a message in flight at the end of a cycle with its counterpart at the start. */
  const nextRound = ({ ends, envelope, sentAt }: Flight): Flight | undefined =>
    ends.length > 0 || sentAt <= (loop ?? Infinity)
      ? undefined
      : numbered.find((other) => entersCycle(other, loop) && encode(other.envelope) === encode(envelope))
  const number = (flight: Flight): string => {
    const index = numbered.indexOf(nextRound(flight) ?? flight)
    return index < 0 ? "" : `(${index + 1}) `
  }
  /** The arrow from a sender into the network. */
  const sent = (flight: Flight): string => {
    const { from, message, to } = flight.envelope
    return arrow(from, "leaves", NETWORK, `${number(flight)}to ${to}: ${showValue(message)}`)
  }
  const endsAt = (at: number) =>
    flights.flatMap((flight) => flight.ends.filter((end) => end.at === at).map((end) => ({ end, flight })))
  /** The arrow for the delivery or loss of a message. */
  const ended = ({ end: { at, how }, flight }: { readonly end: End; readonly flight: Flight }): string => {
    const { from, message, to } = flight.envelope
    const head = ["lost", "never sent", "gone"].includes(how) ? "lost" : "arrives"
    const mark = how === "arrives" ? "" : ` (${how})`
    if (isDirect(flight)) return arrow(from, head, to, `${showValue(message)}${mark}`)
    const incarnation = incarnationOf(trace, from, at) === flight.incarnation
      ? ""
      : ` in incarnation ${flight.incarnation}`
    return arrow(NETWORK, head, to, `${number(flight)}from ${from}${incarnation}: ${showValue(message)}${mark}`)
  }
  return { ended, endsAt, passing, sent }
}

/** The note on a step that delivers and loses no message, and its process unless it concerns them all. */
const noteOn = (
  processes: ReadonlyArray<string>,
  trace: Trace,
  before: PlainState,
  at: number,
): readonly [process: string | undefined, text: string] => {
  const step = trace.steps[at]
  const name = String(step.action)
  const { by, end, process, side, timer, write } = withAffectedMessage(before, step)
  const part = partOf(timer ?? end ?? write)
  if (part?._tag === "Timer") return [part.process, `timeout ${part.timer}`]
  if (part?._tag === "Channel") return [part.from, `connection to ${part.to} closed`]
  if (part?._tag === "Unforced") return [part.process, `disk still holds ${showValue(part.before)}`]
  if (name === "cut" && Array.isArray(side)) return [undefined, `partitioned: ${showSet(side)}`]
  if (typeof process === "string" && processes.includes(process)) {
    const restarts = !isAlive(before, process) && isAlive(step.state, process)
    const incarnation = restarts ? `, incarnation ${incarnationOf(trace, process, at)}` : ""
    return [process, `${by === undefined ? name : showAction(name, { by })}${incarnation}`]
  }
  const input = inputOf(processes, step)
  return [input?.process, showAction(input?.name ?? name, step.parameters)]
}

/**
 * Renders a system's trace as a Mermaid `sequenceDiagram`.
 *
 * A message that is delivered in the step after it was sent is a single arrow. If other events happen while it is in
 * flight, it passes through a "network" participant, with the same number on both arrows. Crossing arrows therefore
 * show reordering, and a message sent before a crash does not appear to be sent after the restart. An arrow with a
 * cross is a message that was lost, or never sent because its sender crashed. Any other event is a note over the
 * affected process, or over all processes.
 *
 * If the trace contains a crash, activation bars show each incarnation of each process. The cycle of a lasso is drawn
 * in a `loop` frame.
 *
 * @param model - the model that the trace belongs to.
 * @throws {@link NotASystem} if the model was not compiled from a system.
 *
 * @example
 * ```ts
 * import { check, machine, named, system, unordered } from "touchstone"
 * import { sequenceDiagram } from "touchstone/model-check"
 * import { Effect, Schema } from "effect"
 *
 * const Ask = Schema.TaggedStruct("Ask", {})
 * const { next, process, reply, send } = machine({ messages: Ask, replies: Schema.String })
 * const asking = process({ initial: {}, start: (state) => next(state, send("server", Ask.make({}))) })
 * const answering = process({ initial: {}, receive: { Ask: (state) => next(state, reply("here")) } })
 * const { model, reachable } = system({
 *   name: "one question",
 *   processes: [named("client", asking), named("server", answering)],
 *   network: unordered(),
 * })
 * const question = model({ answered: reachable((s) => s.replies.size > 0) })
 *
 * const { properties } = Effect.runSync(check(question))
 * sequenceDiagram(question, properties[0]?.trace ?? { steps: [] })
 * // => `sequenceDiagram
 * //   participant p0 as client
 * //   participant p1 as server
 * //   p0->>p1: Ask
 * //   Note over p1: replies here
 * // `
 * ```
 *
 * @category Diagrams
 */
export const sequenceDiagram = (model: AnyModel, trace: Trace): string => diagramOf(model, concreteTrace(model, trace))

const diagramOf = (model: AnyModel, trace: Trace): string => {
  const { loop, steps } = trace
  const { processes } = model
  if (processes === undefined) throw new NotASystem({ model: model.name })
  const { arrow, line, over, overAll } = statementsFor(processes)
  const { ended, endsAt, passing, sent } = messageArrows(model, trace, arrow)

  const hasCrash = steps.some(({ state }) => processes.some((process) => !isAlive(state, process)))
  /** The activation bars that a step starts and ends, given the live processes before and after it. */
  const bars = (before: ReadonlyArray<string>, after: ReadonlyArray<string>): ReadonlyArray<string> =>
    hasCrash
      ? [
        ...before.filter((process) => !after.includes(process)).map((process) => `deactivate ${line(process)}`),
        ...after.filter((process) => !before.includes(process)).map((process) => `activate ${line(process)}`),
      ]
      : []
  const liveProcesses = (state: PlainState | undefined): ReadonlyArray<string> =>
    state === undefined ? [] : processes.filter((process) => isAlive(state, process))

  const eventLines = (before: PlainState, at: number): ReadonlyArray<string> => {
    const crash = (of: string) => crashesIn(steps[at]) ? [over(of, "crash, before anything is sent")] : []
    const about = endsAt(at).find(({ end }) => end.how !== "gone")
    if (about !== undefined) return [ended(about), ...crash(about.flight.envelope.to)]
    const [process, text] = noteOn(processes, trace, before, at)
    return process === undefined ? [overAll(text)] : [over(process, text), ...crash(process)]
  }

  const half = Math.ceil(processes.length / 2)
  const end = steps.length - 1
  const marks = steps.map((step, at): ReadonlyArray<string> => {
    const before = steps[at - 1]?.state
    return [
      ...loop !== undefined && at === loop + 1 ? [`loop ${foreverText(trace)}`] : [],
      ...before === undefined ? [] : eventLines(before, at),
      ...bars(liveProcesses(before), liveProcesses(step.state)),
      ...endsAt(at).filter(({ end }) => end.how === "gone").map(ended),
      ...passing.filter(({ sentAt }) => sentAt === at).map(sent),
      ...repliesIn(before ?? { replies: [] }, step.state).map(({ from, value }) =>
        over(from, `replies ${showValue(value)}`)
      ),
      ...loop === undefined || at < end
        ? []
        : [loop === end ? overAll("stutters forever") : "end"],
      // Mermaid draws a bar only once it is deactivated.
      ...at === end ? bars(liveProcesses(step.state), []) : [],
    ]
  })
  const participants = [...processes.slice(0, half), ...passing.length === 0 ? [] : [NETWORK], ...processes.slice(half)]
  return [
    "sequenceDiagram",
    ...participants.map((name) =>
      `  participant ${line(name)} as ${name === NETWORK ? "the network" : sequenceText(name)}`
    ),
    ...marks.flat().map((mark) => `  ${mark}`),
    "",
  ].join("\n")
}
