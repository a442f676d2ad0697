/**
 * TCP-like connections: how they break, what is lost, and how their ends detect it.
 *
 * Each pair of processes has one connection at a time. The variable `broken` holds the ends that have not yet noticed a
 * break. An end notices before it receives anything over the next connection, just as a socket reports end-of-file
 * before it is replaced.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import type { Update } from "../../model/actions/update.ts"
import { type Channel, channelName, type Envelope } from "./network.ts"

/** The end that `from` holds of its connection to `to`. */
const endOf = (from: string, to: string): Channel => ({ _tag: "Channel", from, to })

/** Drops the in-flight messages of these channels. */
const emptied = (...ends: ReadonlyArray<Channel>): Update => ({
  channels: Object.fromEntries(ends.map((end) => [channelName(end), []])),
})

/** Breaks the connection between two processes. Neither has noticed yet. */
export const disconnected = (one: string, other: string): Update => {
  const ends = [endOf(one, other), endOf(other, one)]
  return { ...emptied(...ends), broken: { add: ends } }
}

/**
 * Closes all connections of a crashed process, and drops its unnoticed breaks. Its peers have not noticed yet.
 *
 * @param others - the processes that have not crashed.
 */
export const closeConnections = (
  name: string,
  names: ReadonlyArray<string>,
  others: ReadonlyArray<string>,
): Update => ({
  ...emptied(...names.flatMap((other) => [endOf(name, other), endOf(other, name)])),
  broken: {
    remove: names.map((other) => endOf(name, other)),
    add: others.map((other) => endOf(other, name)),
  },
})

/**
 * Routes sent messages over connections. A message is lost if its connection is broken, or if the receiver is down,
 * which the sender may later notice.
 *
 * @param isRunning - whether the receiver is running.
 * @param baseUpdate - the rest of the step's update, in which an end may notice a break.
 */
export const routeOverConnections = (
  s: AnyState,
  sent: ReadonlyArray<Envelope>,
  isRunning: (process: string) => boolean,
  baseUpdate: Update,
): { readonly arriving: ReadonlyArray<Envelope>; readonly refused: ReadonlyArray<Channel> } => {
  // A restarting process is still down in `s`, but can send to itself.
  const isRefused = ({ from, to }: Envelope) => from !== to && !isRunning(to)
  const refused = sent.filter(isRefused).map(({ from, to }) => endOf(from, to))
  const noticed: ReadonlyArray<Channel> = baseUpdate["broken"]?.remove ?? []
  const isNoticed = ({ from, to }: Envelope) => noticed.some((end) => end.from === from && end.to === to)
  const arriving = sent.filter((envelope) =>
    !isRefused(envelope) && (isNoticed(envelope) || !isBroken(s, envelope.from, envelope.to))
  )
  return { arriving, refused }
}

/** Whether an end has not yet noticed that its connection is broken. */
export const isBroken = (s: AnyState, from: string, to: string): boolean => from !== to && s.broken.has(endOf(from, to))
