/**
 * Follows each message in a system's trace from the step that sends it to the step that delivers or loses it.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, Trace, TraceStep } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { channelsOf } from "../../../src/system/compile/variables.ts"
import { type Aged, channelName, type Envelope } from "../../../src/system/environment/network.ts"
import { inEnvelope, partOf, withAffectedMessage } from "../../../src/system/part.ts"
import type { Tagged } from "../../../src/system/process/process.ts"
import { without } from "./trace.ts"

/** The fate of a message, and the step in which it happens. A duplicated message has several ends. */
export interface End {
  readonly at: number
  readonly how: "arrives" | "duplicated" | "again" | "lost" | "never sent" | "gone"
}

const ENDS_IN_CRASH = /And(Crash|Stop)$/

/** Whether a process crashes in the middle of a step. */
export const crashesIn = ({ action }: Pick<TraceStep, "action">): boolean => ENDS_IN_CRASH.test(String(action))

/** The name of a step's action, without the suffix that marks a crash in the middle of the step. */
export const eventOf = ({ action }: Pick<TraceStep, "action">): string => String(action).replace(ENDS_IN_CRASH, "")

/** If a step is an input, whose action is named `process.input`: these two names. */
export const inputOf = (
  processes: ReadonlyArray<string>,
  step: Pick<TraceStep, "action">,
): { readonly process: string; readonly name: string } | undefined => {
  const event = eventOf(step)
  const process = processes.findLast((process) => event.startsWith(`${process}.`))
  return process === undefined ? undefined : { process, name: event.slice(process.length + 1) }
}

/**
 * A message in flight, without its age: the step that sent it (0 is the start), and the sender's incarnation number.
 */
export interface Flight {
  readonly envelope: Envelope
  readonly sentAt: number
  readonly incarnation: number
  readonly ends: ReadonlyArray<End>
}

const DOWN: ReadonlySet<unknown> = new Set(["down", "stopped", "wiped"])

/** Whether a process is up or paused in a state. */
export const isAlive = (state: PlainState, process: string): boolean =>
  !DOWN.has((state["status"] as { readonly [process: string]: unknown } | undefined)?.[process])

/** The incarnation number of a process at a step of a trace, starting at 1. */
export const incarnationOf = ({ steps }: Trace, process: string, at: number): number =>
  1 +
  steps.slice(1, at + 1).filter(({ state }, index) => isAlive(state, process) && !isAlive(steps[index].state, process))
    .length

/** The messages in flight in a state. */
const envelopesIn = (
  { channels, network = [] }: PlainState,
  processes: ReadonlyArray<string>,
): ReadonlyArray<Envelope> => {
  if (channels === undefined) return network as ReadonlyArray<Envelope>
  const queues = channels as { readonly [channel: string]: ReadonlyArray<Tagged | Aged> }
  return channelsOf(processes).flatMap((channel) =>
    (queues[channelName(channel)] ?? []).map((held) => inEnvelope(channel, held))
  )
}

/** An envelope without its age, which is not part of a message's identity. */
const asSent = ({ from, message, to }: Envelope): Envelope => ({ _tag: "Envelope", from, to, message })

/** The number of ticks between the step that sent a message and a later step. */
const ticksBetween = ({ steps }: Trace, sentAt: number, at: number): number =>
  steps.slice(sentAt + 1, at).filter(({ action }) => action === "tick").length

/** The fate of a message, by the action that handles it. */
const ENDS: { readonly [action: string]: End["how"] } = {
  deliver: "arrives",
  redeliver: "duplicated",
  lose: "lost",
  loseUnsent: "never sent",
}

/** The messages of a trace in sending order. Identical messages are matched first in, first out. */
export const flightsOf = (model: AnyModel, trace: Trace): ReadonlyArray<Flight> => {
  const { processes = [] } = model
  const all: Array<Flight & { readonly ends: Array<End> }> = []
  /** The messages still in flight. */
  let open: typeof all = []
  const incarnations = new Map(processes.map((process) => [process, 1]))
  trace.steps.forEach((step, at) => {
    const former = trace.steps[at - 1]?.state
    for (const [process, number] of incarnations) {
      if (isAlive(step.state, process) && !isAlive(former ?? step.state, process)) incarnations.set(process, number + 1)
    }
    const { channel, envelope: about = channel } = former === undefined ? {} : withAffectedMessage(former, step)
    const envelope = partOf(about)
    const how = ENDS[eventOf(step)]
    if (how !== undefined && envelope?._tag === "Envelope") {
      const equal = open.filter((flight) => encode(flight.envelope) === encode(asSent(envelope)))
      // Prefer a message of exactly this age. There may be none, since ages saturate at their maximum.
      const ofAge = equal.filter(({ sentAt }) => "age" in envelope && ticksBetween(trace, sentAt, at) === envelope.age)
      const likely = ofAge.length > 0 ? ofAge : equal
      const flight = how === "never sent" ? likely.at(-1) : likely[0]
      const isAgain = how === "arrives" && flight?.ends.length !== 0
      flight?.ends.push({ at, how: isAgain ? "again" : how })
      const stays = how === "duplicated" || (how === "arrives" && model.variables["network"]?.kind === "set")
      if (!stays) open = open.filter((other) => other !== flight)
    }
    const now = envelopesIn(step.state, processes).map(asSent)
    const gone = without(open, now, ({ envelope }) => envelope)
    for (const { ends } of gone) ends.push({ at, how: "gone" })
    open = open.filter((flight) => !gone.includes(flight))
    const sent = without(now, open.map(({ envelope }) => envelope))
      .map((envelope) => ({ envelope, sentAt: at, incarnation: incarnations.get(envelope.from) ?? 1, ends: [] }))
    open.push(...sent)
    all.push(...sent)
  })
  return all
}
