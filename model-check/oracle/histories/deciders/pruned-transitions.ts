/**
 * Chooses a smaller transition table for a search on one built-in register, or on one key of the built-in store. It has the
 * same witnesses as the specification, but only for the entries from which it was made.
 *
 * @module
 */
import { type Access, RegisterTransitions } from "../../../../src/history/register-transitions.ts"
import { hasFields, type Registers, registersOf } from "../../../../src/history/registers.ts"
import { Transitions } from "../../../../src/history/transitions.ts"
import { UnencodableValue } from "../../../../src/model/errors.ts"
import { readPrefixes } from "./read-prefixes.ts"

/** Whether a result has the form that the specification returns. Any other is wrong in every state. */
const isWellFormed = ({ compareAndSet, read }: Registers, tag: string, result: unknown): boolean =>
  hasFields(result, tag === read || tag === compareAndSet ? 2 : 1) && result["_tag"] === `${tag}Ok` &&
  (tag === read ? "value" in result : tag !== compareAndSet || typeof result["written"] === "boolean")

/** Whether all entries are described operations on the same register, with well-formed results. */
export const areOfOneRegister = (registers: Registers, entries: ReadonlyArray<Access>): boolean => {
  const { append, clear, compareAndSet, keys, read, write } = registers
  const tags = new Set([read, write, compareAndSet, clear?.tag, append].filter((tag) => tag !== undefined))
  return entries.length > 0 &&
    entries.every(({ answer, operation }) =>
      tags.has(operation._tag) &&
      keys.every((key) => typeof operation[key] === "string" && operation[key] === entries[0].operation[key]) &&
      (answer === undefined || isWellFormed(registers, operation._tag, answer.result))
    )
}

/** A smaller table for a search of these entries, or else the given one. */
export const prunedTransitions = (
  transitions: Transitions,
  entries: ReadonlyArray<Access>,
): Transitions | RegisterTransitions => {
  const { object } = transitions
  const registers = registersOf(object)
  if (registers === undefined || !("apply" in object) || !areOfOneRegister(registers, entries)) return transitions
  if (entries.some(({ operation }) => operation._tag === registers.append)) {
    return new Transitions(readPrefixes(registers, entries))
  }
  try {
    return new RegisterTransitions(registers, entries)
  } catch (error) {
    // The specification's table reports it, with the whole operation.
    if (error instanceof UnencodableValue) return transitions
    throw error
  }
}
