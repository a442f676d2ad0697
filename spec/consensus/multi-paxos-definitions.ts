/**
 * Simple definitions of the functions of Multi-Paxos whose code is outside the prover's subset. Only the proof runs
 * them, so their cost does not matter. Each returns what the real function does, or throws if its precondition is
 * false. A property test checks the former, and the proof excludes the latter.
 *
 * @module
 */
import type { withVotes } from "../../src/consensus/multi-paxos/acceptor.ts"
import type { LogEntry } from "../../src/consensus/multi-paxos/message.ts"
import { applyEntry, type learn, type responseFor } from "../../src/consensus/multi-paxos/replica.ts"
import { type Applied, type Commands, server } from "../../src/consensus/multi-paxos/state.ts"
import type { SequentialObject } from "../../src/history/sequential-object.ts"
import { range } from "../../src/model/variables/domain.ts"
import { isUniqueBy, only } from "../../src/system/proof/lists.ts"

interface InSlot {
  readonly slot: number
}

/** The prover tracks the order only for a difference of keys. The proof needs no order, and is much smaller without. */
const bySlot = (one: InSlot, other: InSlot) => one.slot < other.slot ? -1 : 1

/** Whether no two elements have the same slot. */
export const hasDistinctSlots = (all: ReadonlyArray<InSlot>): boolean => isUniqueBy(all, ({ slot }) => slot)

/** The votes of each list that the other does not supersede. The first list wins a tie. */
export const simpleWithVotes: typeof withVotes = (votes, more) => {
  if (!hasDistinctSlots(votes) || !hasDistinctSlots(more)) throw new RangeError("a list has two votes in one slot")
  return [
    ...votes.filter((vote) => !more.some(({ ballot, slot }) => slot === vote.slot && ballot > vote.ballot)),
    ...more.filter((vote) => !votes.some(({ ballot, slot }) => slot === vote.slot && ballot >= vote.ballot)),
  ].toSorted(bySlot)
}

/** It names the fields of the response. A spread of an untracked value could overwrite the `_tag`. */
export const simpleResponseFor: typeof responseFor = ({ answers }, { client, sequence }) =>
  answers[client]?.sequence === sequence
    ? [server.send(client, { _tag: "Response", sequence, result: answers[client].result })]
    : []

/** The log grows up to the first slot whose entry is unknown. */
export const simpleLearn: typeof learn = (object, state, choices) => {
  const { log, role } = state
  const known = [...state.ahead, ...choices]
  if (!hasDistinctSlots(known) || known.some(({ slot }) => slot < log.length)) {
    throw new RangeError("a slot is learned twice")
  }
  const gap = firstGap(known, log.length)
  const entries = range(log.length, gap - 1).map((slot) => only(known.filter((choice) => choice.slot === slot)).entry)
  const { applied, responses } = applyAll(object, state.applied, entries)
  const ahead = known.filter(({ slot }) => slot >= gap).toSorted(bySlot)
  const after = { ...state, log: [...log, ...entries], ahead, applied }
  if (role._tag !== "Leader") return server.next(after)
  const proposals = role.proposals.filter(({ slot }) => !choices.some((choice) => choice.slot === slot))
  return server.next({ ...after, role: { ...role, proposals } }, responses)
}

const applyAll = (object: SequentialObject<any, any, any>, start: Applied, entries: ReadonlyArray<LogEntry>) =>
  entries.reduce((before, entry) => {
    const applied = applyEntry(object, before.applied, entry)
    const own = entry._tag === "Operation" ? simpleResponseFor(applied, entry) : []
    return { applied, responses: [...before.responses, ...own] }
  }, { applied: start, responses: [] as Commands })

const firstGap = (known: ReadonlyArray<InSlot>, start: number): number => {
  const has = (sought: number) => known.some(({ slot }) => slot === sought)
  let gap = start
  while (has(gap)) gap++
  return gap
}
