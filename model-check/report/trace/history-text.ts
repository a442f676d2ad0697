/**
 * Formats a history in a state as a list of operations per client.
 *
 * @module
 */
import type { ClientHistory, Completed, CompletedCounts, History, Pending } from "../../../src/history/history.ts"
import { showString } from "../text/string.ts"
import { showValue } from "../text/value.ts"

/** Tests structurally for a {@link ClientHistory}. */
const isClientHistory = (value: unknown): value is ClientHistory =>
  typeof value === "object" && value !== null && Array.isArray((value as ClientHistory).completed) &&
  Object.keys(value).every((key) => ["completed", "pending", "abandoned"].includes(key)) && "pending" in value

/** Whether a value is a non-empty history. */
export const isHistory = (value: unknown): value is History => {
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return false
  const clients = Object.values(value)
  return clients.length > 0 && clients.every(isClientHistory)
}

/** Formats the real-time precedence of an operation: how many operations each other client had completed before it. */
const showAfter = (after: CompletedCounts, client: string): string => {
  const others = Object.entries(after).filter(([other]) => other !== client)
  return others.length === 0 ? "" : ` (after ${others.map(([other, n]) => `${n} of ${showString(other)}`).join(", ")})`
}

/** The operations of a client in invocation order, each with its result, or marked as pending or abandoned. */
export const operationsOf = (history: History, client: string): ReadonlyArray<string> => {
  if (!Object.hasOwn(history, client)) return []
  const { abandoned = [], completed, pending } = history[client]
  const format = ({ after, operation }: Pending, status: string) =>
    `${showValue(operation)}${showAfter(after, client)} ${status}`
  const formatCompleted = (operation: Completed) => format(operation, `returned ${showValue(operation.result)}`)
  const abandonedAt = (place: number) =>
    abandoned.filter(({ after }) => (after[client] ?? 0) === place).map((operation) => format(operation, "abandoned"))
  return [
    ...completed.flatMap((operation, place) => [...abandonedAt(place), formatCompleted(operation)]),
    ...abandonedAt(completed.length),
    ...(pending === null ? [] : [format(pending, "pending")]),
  ]
}
