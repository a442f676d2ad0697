/**
 * The `machine` of the shipped protocols. Users cannot change these, so a suite need not exercise their handlers, and
 * no report warns about their discarded commands. For a protocol of your own, import `machine` from `touchstone`.
 *
 * @module
 */
import { machine as declare, untyped } from "./machine.ts"

export type { MachineCommand, MachineState } from "./machine.ts"

/** Declares a machine whose processes are marked as shipped. */
export const machine: typeof declare = (declaration) => {
  const declared = declare(declaration)
  return {
    ...untyped,
    process: (behaviour) => {
      const process = declared.process(behaviour)
      const [receive, timers, inputs] = [process.receive, process.timers, process.inputs].map(Object.keys)
      return { ...process, shipped: { receive, timers, inputs, closed: process.closed !== undefined } }
    },
  }
}
