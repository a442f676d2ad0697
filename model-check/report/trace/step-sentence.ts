/**
 * Describes the steps of a trace as sentences.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState, TraceStep } from "../../../src/model/trace.ts"
import { partOf, withAffectedMessage } from "../../../src/system/part.ts"
import { showAction, showValue } from "../text/value.ts"
import { crashesIn, eventOf, inputOf } from "./flight.ts"

/** A step without the state that it leads to. */
type Step = Pick<TraceStep, "action" | "parameters">

/** The phrases for process faults and recoveries. */
const PROCESS_PHRASES: { readonly [event: string]: string } = {
  crash: "crashes",
  stop: "crashes permanently",
  wipe: "crashes and loses its disk",
  replace: "is replaced by a new process with an empty disk",
  restart: "restarts",
  pause: "pauses",
  resume: "resumes",
}

/** Describes a step of a system; `undefined` if its action and arguments are the best description. */
const systemSentence = (
  processes: ReadonlyArray<string>,
  before: PlainState,
  step: Step,
): string | undefined => {
  const event = eventOf(step)
  const { channel, end, envelope = channel, process, side, timer } = withAffectedMessage(before, step)
  const about = partOf(envelope ?? timer ?? end)
  if (about?._tag === "Envelope") {
    const { from, message, to } = about
    const text = showValue(message)
    if (event === "deliver") return `${to} receives ${text} from ${from}`
    if (event === "redeliver") return `${to} receives ${text} from ${from}, and a duplicate stays in flight`
    if (event === "lose") return `${text} from ${from} to ${to} is lost`
    if (event === "loseUnsent") return `${from} crashed before sending ${text} to ${to}`
  }
  if (about?._tag === "Timer" && event === "timeout") return `The timer ${about.timer} of ${about.process} fires`
  if (about?._tag === "Channel") return `${about.from} notices that its connection to ${about.to} is closed`
  if (typeof process === "string" && processes.includes(process) && Object.hasOwn(PROCESS_PHRASES, event)) {
    return `${process} ${PROCESS_PHRASES[event]}`
  }
  if (event === "cut" && Array.isArray(side)) {
    return `The network partitions: ${side.join(", ")} cannot reach the others`
  }
  if (event === "heal") return "The partition heals"
  if (event === "tick") return "Time passes"
  const input = inputOf(processes, step)
  return input && `${input.process}: ${showAction(input.name, step.parameters)}`
}

/**
 * Describes a step as a sentence without a full stop: `p1 receives Prepare from coordinator`. For a model without
 * processes, returns the action with its arguments.
 *
 * @param before - the state in which the step is taken.
 */
export const stepSentence = (
  { processes }: Pick<AnyModel, "processes">,
  before: PlainState,
  step: Step,
): string => {
  if (step.action === null) return "The initial state"
  const text = processes && systemSentence(processes, before, step)
  if (text === undefined) return showAction(step.action, withAffectedMessage(before, step))
  return crashesIn(step) ? `${text}, and crashes before sending anything` : text
}
