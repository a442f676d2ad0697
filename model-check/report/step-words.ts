/**
 * Describes the steps of a trace as sentences.
 *
 * @module
 */
import type { Model } from "../../src/model/model.ts"
import type { PlainState, TraceStep } from "../../src/model/trace.ts"
import { aboutMessages, partOf } from "../../src/system/part.ts"
import { crashesIn, eventOf } from "./flight.ts"
import { showAction, showValue } from "./value.ts"

/** A step without the state that it leads to. */
type Step = Pick<TraceStep, "action" | "parameters">

/** The phrases for process faults and recoveries. */
const OF_PROCESSES: { readonly [event: string]: string } = {
  crash: "crashes",
  stop: "crashes permanently",
  wipe: "crashes and loses its disk",
  replace: "is replaced by a new process with an empty disk",
  restart: "restarts",
  pause: "pauses",
  resume: "resumes",
}

/** Describes a step of a system; `undefined` if its action and arguments are the best description. */
const systemWords = (
  processes: ReadonlyArray<string>,
  before: PlainState,
  step: Step,
): string | undefined => {
  const event = eventOf(step)
  const { channel, end, envelope = channel, process, side, timer } = aboutMessages(before, step)
  const about = partOf(envelope ?? timer ?? end)
  if (about?._tag === "Envelope") {
    const { from, message, to } = about
    const said = showValue(message)
    if (event === "deliver") return `${to} receives ${said} from ${from}`
    if (event === "redeliver") return `${to} receives ${said} from ${from}, and a duplicate stays in flight`
    if (event === "lose") return `${said} from ${from} to ${to} is lost`
    if (event === "loseUnsent") return `${from} crashed before sending ${said} to ${to}`
  }
  if (about?._tag === "Timer" && event === "timeout") return `The timer ${about.timer} of ${about.process} fires`
  if (about?._tag === "Channel") return `${about.from} notices that its connection to ${about.to} is closed`
  if (typeof process === "string" && processes.includes(process) && Object.hasOwn(OF_PROCESSES, event)) {
    return `${process} ${OF_PROCESSES[event]}`
  }
  if (event === "cut" && Array.isArray(side)) {
    return `The network partitions: ${side.join(", ")} cannot reach the others`
  }
  if (event === "heal") return "The partition heals"
  if (event === "tick") return "Time passes"
  const owner = processes.findLast((process) => event.startsWith(`${process}.`))
  return owner && `${owner}: ${showAction(event.slice(owner.length + 1), step.parameters)}`
}

/**
 * Describes a step as a sentence without a full stop: `p1 receives Prepare from coordinator`. For a model without
 * processes, returns the action with its arguments.
 *
 * @param before - the state in which the step is taken.
 */
export const stepWords = (
  { processes }: Pick<Model<any>, "processes">,
  before: PlainState,
  step: Step,
): string => {
  if (step.action === null) return "The initial state"
  const said = processes && systemWords(processes, before, step)
  if (said === undefined) return showAction(step.action, aboutMessages(before, step))
  return crashesIn(step) ? `${said}, and crashes before sending anything` : said
}
