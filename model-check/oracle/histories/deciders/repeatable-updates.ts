/**
 * A relaxation for histories with many timeouts. An update with an unknown outcome may take effect at any later time,
 * so an exact search must track which of them it has used. If each may take effect any number of times, there is
 * nothing to track. That allows more histories, so a violation of the relaxed specification is a real one.
 *
 * @module
 */
import type { NondeterministicObject } from "../../../../src/history/sequential-object.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import type { JudgedObject } from "../consistency.ts"

/** Repeated updates that reach more states than this, as appends do, count as reaching any state. */
const MAX_STATES = 256

/** The states in which the object may be. Taking them together saves the search a choice at each step. */
type States = ReadonlyArray<number> | "any"

/** A specification of one partition in which these updates may take effect before each operation. */
export const withRepeatableUpdates = (
  object: JudgedObject,
  updates: ReadonlyArray<unknown>,
): NondeterministicObject<States, unknown, unknown> => {
  const transitions = new Transitions(object)
  const kinds = new Set(updates.map((operation) => transitions.kindOf({ operation, answer: undefined })))
  const closureOf = (states: ReadonlyArray<number>): States => {
    const reached = new Set(states)
    for (const state of reached) {
      for (const kind of kinds) reached.add(transitions.after(state, kind, 0))
      if (reached.size > MAX_STATES) return "any"
    }
    return [...reached].toSorted((one, other) => one - other)
  }
  return {
    initial: closureOf([transitions.initial]),
    step: (states, operation, answer) => {
      if (states === "any") return [states]
      const recorded = { operation, answer }
      const successors = states.flatMap((state) => transitions.successors(state, recorded))
      return successors.length === 0 ? [] : [closureOf(successors)]
    },
  }
}
