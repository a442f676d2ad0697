/**
 * Traces that can be sent between threads. Each thread has its own IDs for action instances, so steps are identified by
 * name.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { PartitionedTraceStore, TraceSegment } from "./partitioned-trace-store.ts"

/** A path to a state: each step is an action and its arguments, encoded. */
export interface PortableTrace {
  readonly start: TraceSegment["start"]
  readonly steps: ReadonlyArray<string>
}

/** The name of an action instance: an encoding of the action's name and arguments, which is the same in all threads. */
export const nameOf = ({ transitions }: Exploration, instance: number): string => {
  const { name = "", parameters = {} } = transitions.instances[instance]?.call.callee ?? {}
  return encode([name, parameters])
}

/** Returns the path to a state, with its steps named. The path may start at a state received from another thread. */
export const portableTraceTo = (
  exploration: Exploration,
  traces: PartitionedTraceStore,
  state: number,
): PortableTrace => {
  const { instances, start } = traces.segment(state)
  return { start, steps: instances.map((instance) => nameOf(exploration, instance)) }
}

/** Thrown if a path names a step that the model does not have. */
export class NoSuchStep extends Error {}

/**
 * Replays named steps from an initial state, and returns this thread's IDs for their action instances. It calls
 * `layout.settle()`, so fields and stored vectors may move.
 */
export const retrace = (
  exploration: Exploration,
  initial: number,
  steps: ReadonlyArray<string>,
): ReadonlyArray<number> => {
  const { transitions } = exploration
  const numbers = new Map<string, number>()
  const taken: Array<number> = []
  for (const step of steps) {
    // Replaying a step may discover a new element of a set, which creates new action instances. Index their names too.
    for (let number = numbers.size; number < transitions.instances.length; number++) {
      numbers.set(nameOf(exploration, number), number)
    }
    const instance = numbers.get(step)
    if (instance === undefined) {
      throw new NoSuchStep("internal error: a thread took a step that does not exist")
    }
    taken.push(instance)
    exploration.initial.after(initial, taken)
  }
  return taken
}
