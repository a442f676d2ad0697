/**
 * What a step has done, for the sentences of pages.
 *
 * A page also narrates the seeded bugs, in which a handler omits or changes its usual effect. So a sentence that names an
 * effect must look for it, and gives no reason that only the correct protocol has: it counts the votes instead of calling
 * them a quorum. A step without a sentence gets a generic one, and a report shows its changes.
 *
 * @module
 */
import { encode } from "../../src/model/values/encoding.ts"
import { UNDELIVERED } from "../../src/system/environment/delivery-tracking.ts"
import { channelName } from "../../src/system/environment/network.ts"
import type { Sentences, StepDetails } from "../suite-definition/protocol-page.ts"

type Sentence = Sentences[string]

/** A process's messages in flight. One that a retaining network has yet to deliver is listed twice. */
export const messagesInFlight = (state: any, process: string): ReadonlyArray<any> => {
  const { channels = {}, network = [], [UNDELIVERED]: undelivered = [] } = state
  const queued = Object.keys(state.state).flatMap((to) => channels[channelName({ from: process, to })] ?? [])
  return [
    ...queued.map((held) => held._tag === "Aged" ? held.message : held),
    ...[...network, ...undelivered].filter(({ from }) => from === process).map(({ message }) => message),
  ]
}

/** Counts a process's messages in flight that have these tags. */
export const countInFlight = (state: any, process: string, tags: ReadonlyArray<string>): number =>
  messagesInFlight(state, process).filter(({ _tag }) => tags.includes(_tag)).length

type Transition = Pick<StepDetails, "after" | "before" | "process">

/** Whether a step's process sends a message with one of these tags. A message to a stopped process leaves no trace. */
export const isSent = ({ after, before, process }: Transition, ...tags: ReadonlyArray<string>): boolean =>
  countInFlight(after, process, tags) > countInFlight(before, process, tags)

/** The distinct messages that a step's process sends. */
export const sentIn = ({ after, before, process }: Transition): ReadonlyArray<any> => {
  const [earlier, later] = [before, after].map((state) =>
    Map.groupBy(messagesInFlight(state, process), (one) => encode(one))
  )
  return [...later].flatMap(([key, copies]) => copies.length > (earlier.get(key)?.length ?? 0) ? [copies[0]] : [])
}

/** Whether a step changes the state of its process, or one field of it. */
export const isChanged = ({ after, before, process }: StepDetails, field?: string): boolean => {
  const valueIn = ({ state }: any): string => encode(field === undefined ? state[process] : state[process][field])
  return valueIn(after) !== valueIn(before)
}

/** Whether a step restarts a timer of its process that was running, so that it fires later. */
export const isPostponed = ({ after, before, process }: Transition, timer: string): boolean => {
  const [running, set] = [before, after].map(({ timers = [] }) =>
    [...timers].find((one) => one.process === process && one.timer === timer)
  )
  return set?.at > running?.at
}

/** The ticks until the first timer of a process fires, if it has one. The clocks must run at the global rate. */
export const ticksLeft = ({ clock = 0, timers }: any, process: string): number | undefined => {
  // Without a horizon, a model has no clock, and its timers count down.
  const times = Array.from<any>(timers).flatMap((timer) => timer.process === process ? [timer.at - clock] : [])
  return times.length === 0 ? undefined : Math.min(...times)
}

/** Whether a step changes the state of its process or a timer, or sends a message. */
const hasEffect = (step: StepDetails): boolean =>
  isChanged(step) || encode(step.after.timers ?? []) !== encode(step.before.timers ?? []) || sentIn(step).length > 0

/**
 * The sentence for a message that its receiver may miss. Suites model a broken link by a receiver that does nothing, and
 * "receives" would contradict such a scenario.
 *
 * @param what - names the message, at the start of a sentence.
 */
export const unlessIgnored = (what: string, sentence: (step: StepDetails) => string | undefined): Sentence => (step) =>
  hasEffect(step) ? sentence(step) : `${what} from ${step.from} has no effect on ${step.process}.`

/** Counts the distinct voters among all possible ones: `2 of 3`. */
export const tally = (voters: ReadonlyArray<string>, all: ReadonlyArray<string>): string =>
  `${all.filter((one) => voters.includes(one)).length} of ${all.length}`

/** A sentence for only those steps that satisfy a condition. */
export const onlyIf = (condition: (step: StepDetails) => boolean, sentence: Sentence): Sentence => (step) => {
  if (!condition(step)) return undefined
  return typeof sentence === "string" ? sentence : sentence(step)
}

/** An opaque value in a sentence. The suites also try the empty string. */
export const valueText = (value: unknown): string => value === "" ? `""` : String(value)
