/**
 * The backlog of `longTimeouts`: a bound on the copies of a message that wait in flight. It is an assumption and not a
 * reduction, since a receiver that counts its messages can tell any two numbers of copies apart.
 *
 * The bound is applied when a long timer fires. No message can be delivered then, so every message in flight is
 * waiting, whether its receiver is down, paused or cut off, or defers it. That also covers the copies that other
 * processes have forwarded since the last timeout, and it leaves deliveries unchanged.
 *
 * The fate of a message depends only on its own copies, which are all dead or all live. So the bound loses the same live
 * messages whether or not the dead ones have been removed.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"
import { isSameValue } from "../../model/values/encoding.ts"
import type { AnyNetwork } from "./network.ts"

/**
 * The key of the backlog in the arguments of a timeout. The system's own action applies the bound, so `longTimeouts`
 * remains a mere guard of that action, as the removal of dead messages requires.
 */
export const BACKLOG: unique symbol = Symbol.for("touchstone/backlog")

/** The arguments of a timeout, besides its timer. */
export interface BacklogArgument {
  readonly [BACKLOG]?: number
}

type Messages = ReadonlyArray<unknown>

/** Tests whether a message is among the `waiting` ones, and `backlog` copies precede it in the list that is filtered. */
const surplusOf = (waiting: Messages, backlog: number) => (message: unknown, at: number, all: Messages): boolean => {
  const isCopy = (other: unknown): boolean => isSameValue(other, message)
  return at >= backlog && all.slice(0, at).filter(isCopy).length >= backlog && waiting.some(isCopy)
}

const boundedBag = (s: AnyState, update: Update, backlog: number): Update => {
  const waiting: Messages = [...s.network]
  const all = [...waiting, ...update["network"]?.add ?? []]
  const isSurplus = surplusOf(waiting, backlog)
  if (!all.some(isSurplus)) return update
  const remove = waiting.filter(isSurplus)
  const add = all.filter((message, at) => at >= waiting.length && !isSurplus(message, at, all))
  return { ...update, network: { add, remove } }
}

const boundedQueues = (s: AnyState, update: Update, backlog: number): Update => {
  const shortened = Object.entries<Messages>(s.channels).flatMap(([name, waiting]) => {
    const all: Messages = update["channels"]?.[name] ?? waiting
    const isSurplus = surplusOf(waiting, backlog)
    const kept = all.filter((message, at) => !isSurplus(message, at, all))
    return kept.length === all.length ? [] : [[name, kept] as const]
  })
  if (shortened.length === 0) return update
  return { ...update, channels: { ...update["channels"], ...Object.fromEntries(shortened) } }
}

/**
 * Extends the update of a timeout, so that it keeps only the first `backlog` copies of each waiting message. The copies
 * that the timeout itself sends count too.
 *
 * @param s - a state in which no message can be delivered.
 */
export const withinBacklog = ({ order }: AnyNetwork, s: AnyState, update: Update, backlog: number): Update =>
  order === "unordered" ? boundedBag(s, update, backlog) : boundedQueues(s, update, backlog)
