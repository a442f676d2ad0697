/**
 * What a step has done, for the sentences of pages.
 *
 * A page also narrates the seeded bugs, in which a handler omits or changes its usual effect. So a sentence that names an
 * effect must look for it. A step without a sentence gets a generic one, and a report shows its changes.
 *
 * @module
 */
import { encode } from "../../src/model/values/encoding.ts"
import { UNDELIVERED } from "../../src/system/environment/delivery-tracking.ts"
import { channelName } from "../../src/system/environment/network.ts"
import type { Sentences, StepDetails } from "../suite-definition/protocol-page.ts"

type Sentence = Sentences[string]

/** Counts a process's messages with these tags. One that a retaining network has yet to deliver counts twice. */
export const countInFlight = (state: any, process: string, tags: ReadonlyArray<string>): number => {
  const { channels = {}, network = [], [UNDELIVERED]: undelivered = [] } = state
  const queued = Object.keys(state.state).flatMap((to) => channels[channelName({ from: process, to })] ?? [])
  return [
    ...queued.map((held) => held._tag === "Aged" ? held.message : held),
    ...[...network, ...undelivered].filter(({ from }) => from === process).map(({ message }) => message),
  ].filter(({ _tag }) => tags.includes(_tag)).length
}

/** Whether a step's process sends a message with one of these tags. A message to a stopped process leaves no trace. */
export const isSent = (
  { after, before, process }: Pick<StepDetails, "after" | "before" | "process">,
  ...tags: ReadonlyArray<string>
): boolean => countInFlight(after, process, tags) > countInFlight(before, process, tags)

/** Whether a step changes the state of its process, or one field of it. */
export const isChanged = ({ after, before, process }: StepDetails, field?: string): boolean => {
  const valueIn = ({ state }: any): string => encode(field === undefined ? state[process] : state[process][field])
  return valueIn(after) !== valueIn(before)
}

/** A sentence for only those steps that satisfy a condition. */
export const onlyIf = (condition: (step: StepDetails) => boolean, sentence: Sentence): Sentence => (step) => {
  if (!condition(step)) return undefined
  return typeof sentence === "string" ? sentence : sentence(step)
}

/** An opaque value in a sentence. The suites also try the empty string. */
export const valueText = (value: unknown): string => value === "" ? `""` : String(value)
