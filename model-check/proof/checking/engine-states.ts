/**
 * The model checker's states and steps, in the terms of a proof.
 *
 * @module
 */
import type { PlainState, TraceStep } from "../../../src/model/trace.ts"
import type { Timer } from "../../../src/system/environment/clock.ts"
import type { Envelope } from "../../../src/system/environment/network.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { CRASH } from "../../../src/system/proof/model.ts"
import type { Occurrence, Snapshot } from "../result.ts"
import { asSet } from "./snapshot.ts"

/** The variables of a system's model that a snapshot needs. */
interface EngineState {
  readonly state: Snapshot["state"]
  readonly network: ReadonlyArray<Envelope>
  readonly timers: ReadonlyArray<Timer>
  readonly clock?: number
  readonly [ghost: string]: unknown
}

/** A state of an instance's model. */
export const snapshotOf = ({ system: { ghosts = {}, processes } }: ProofInstance, plain: PlainState): Snapshot => {
  const { clock, network, state, timers } = plain as EngineState
  const ghostsOf = (process: string) =>
    Object.entries(ghosts).filter(([, { of }]) => of.includes(process)).map((
      [ghost],
    ) => [ghost, Reflect.get(plain[ghost] as object, process)])
  return {
    state,
    ghosts: Object.fromEntries(processes.map(({ name }) => [name, Object.fromEntries(ghostsOf(name))])),
    messages: asSet(network),
    timers: timers.map(({ at, process, timer }) => ({ process, timer, isDue: at !== null && at <= (clock ?? 0) })),
    clocks: clock === undefined ? {} : Object.fromEntries(processes.map(({ name }) => [name, clock])),
  }
}

/** The event of a step; nothing if no single process handles it, as when the clock ticks. */
export const occurrenceOf = (
  { system }: ProofInstance,
  { action, parameters }: Pick<TraceStep, "action" | "parameters">,
): Occurrence | undefined => {
  if (action === "deliver") {
    const { from, message, to } = parameters["envelope"] as Envelope
    return { process: to, event: { _tag: "Message", message }, from }
  }
  if (action === "timeout") {
    const { process, timer } = parameters["timer"] as Timer
    return { process, event: { _tag: "Timer", timer } }
  }
  for (const { name, process } of system.processes) {
    const input = Object.keys(process.inputs).find((input) => action === `${name}.${input}`)
    if (input !== undefined) return { process: name, event: { _tag: "Input", input, args: parameters } }
    if (action !== `${name}.${CRASH}`) continue
    const { lost = [] } = parameters as Pick<Occurrence, "lost">
    return { process: name, event: { _tag: "Restart" }, ...lost.length > 0 && { lost } }
  }
  return undefined
}
