/**
 * Chooses the *side* of each round of a walk: the processes that run while all others wait (`round-scheduler.ts`).
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Random } from "./random.ts"

/** Processes that have handlers for the same messages, such as all acceptors. */
export interface Role {
  readonly processes: ReadonlyArray<string>
  /** The number of those handlers in all its processes. */
  readonly handlers: number
}

/** The processes of one round. */
export interface Side {
  readonly members: ReadonlyArray<string>
  /** One member of each role. Their timers fire first, because rival timeouts would keep a round from progressing. */
  readonly leaders: ReadonlyArray<string>
}

/** The roles of a system. */
export const rolesOf = ({ handlers = {}, processes = [] }: AnyModel): ReadonlyArray<Role> => {
  const names = Object.keys(handlers).toSorted()
  const handlersOf = (process: string): ReadonlyArray<string> =>
    names.filter((name) => name.startsWith(`${process}.receive.`)).map((name) => name.slice(process.length))
  const groups = Map.groupBy(processes, (process) => handlersOf(process).join())
  return Array.from(groups.values(), (group) => ({ processes: group, handlers: group.flatMap(handlersOf).length }))
}

/**
 * Draws the processes that a walk divides into majorities. Any role may hold the quorums. One with more handlers is
 * likelier, because servers handle more kinds of messages than their clients do.
 */
const drawPeers = (random: Random, roles: ReadonlyArray<Role>): ReadonlyArray<string> => {
  // Fewer than three processes have only one majority.
  const weighted = roles.filter(({ processes }) => processes.length > 2)
    .flatMap(({ handlers, processes }) => Array.from({ length: handlers }, () => processes))
  if (weighted.length > 0) return random.oneOf(weighted)
  const groups = roles.map(({ processes }) => processes)
  return random.oneOf([groups.flat(), ...groups.filter(({ length }) => length > 1)])
}

/**
 * The endless sequence of sides for one walk. Each has some processes of one role, the *peers*, and one process of every
 * other role. Most walks take bare majorities of the peers. The others take all peers, or let only two of them compete.
 */
export function* sides(random: Random, roles: ReadonlyArray<Role>): Generator<Side, never> {
  let peers = random.shuffled(drawPeers(random, roles))
  const others = roles.map(({ processes }) => random.shuffled(processes)).filter(([first]) => !peers.includes(first))
  const majority = Math.floor(peers.length / 2) + 1
  const size = random.oneOf([majority, majority, majority, majority, peers.length, peers.length, 1, 2])
  if (size < majority) peers = peers.slice(0, 2)
  const mixing = random.oneOf([0, 0.3, 1])
  for (let round = 0;; round++) {
    const leaders = [peers[0], ...others.map((role) => role[round % role.length])]
    yield { leaders, members: [...leaders, ...peers.slice(1, size)] }
    if (random.chance(mixing)) peers = [...random.shuffled(peers.slice(0, size)), ...random.shuffled(peers.slice(size))]
    // The next side comes from the other end of the list, so the two overlap as little as possible.
    peers = peers.toReversed()
  }
}
