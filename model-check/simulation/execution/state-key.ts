/**
 * Happens-before hashing, by which a search of isolated processes recognises a state.
 *
 * @module
 */
import { SequenceHash } from "../base/hash.ts"
import type { Agenda, Choice } from "../scheduling/agenda.ts"
import type { Population } from "../world/world.ts"

const ACTIONS = {
  run: 0,
  late: 1,
  lost: 2,
  drop: 3,
  pause: 4,
  crash: 5,
  advance: 6,
  choose: 7,
  prolong: 8,
  failover: 9,
} as const
const KINDS = { start: 0, timer: 1, task: 2, request: 3, reply: 4, resume: 5, connection: 6 } as const

/** Adds a step to the history of an actor. */
export const addStep = (history: SequenceHash, { action, actor, event }: Choice, now: number): void => {
  history.add(actor?.id ?? 0).add(ACTIONS[action]).addTime(now)
  // A request and its connection share a serial and an ordinal, and losing one differs from losing the other.
  history.add(event === undefined ? -1 : KINDS[event.kind]).add(event?.serial ?? -1).add(event?.message?.ordinal ?? 0)
}

/**
 * Identifies the state by the sequence of steps that each actor took. If actors share no memory, these sequences
 * determine it, whatever their interleaving. The last actor is included because it determines the plain schedule.
 */
export const stateKey = ({ processes, shared }: Population, { last, now }: Agenda): string => {
  const key = new SequenceHash().add(shared.low).add(shared.high).addTime(now).add(last?.id ?? 0)
  for (const { history } of processes) key.add(history.low).add(history.high)
  return `${key.low} ${key.high}`
}
