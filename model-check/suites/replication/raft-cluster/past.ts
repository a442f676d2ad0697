/**
 * Servers of Raft that have a past. It takes several terms until logs differ, and there are too many ways to get there. So a configuration may begin where they do.
 *
 * @module
 */
import { ignore, named, type Processes, type StateOf } from "../../../../src/index.ts"
import type { raftServer } from "../../../../src/replication/index.ts"
import type { AnyProcess, Next } from "../../../../src/system/process.ts"
import { changed } from "../../sabotage.ts"

/** What servers have on their disks, by their names. */
export interface Past {
  readonly [server: string]: {
    /** Its term, and who has led that. */
    readonly term: number
    readonly votedFor: string
    /** The terms of its entries, which do nothing. */
    readonly log: ReadonlyArray<number>
    /** How many of these are in its snapshot; none unless given. */
    readonly compacted?: number
    /** Whether it hears nothing any more. */
    readonly isDeaf?: boolean
  }
}

const restarted = (
  process: AnyProcess,
  { compacted = 0, isDeaf = false, log, term, votedFor }: Past[string],
): AnyProcess => {
  const fresh = process.start.state as StateOf<ReturnType<typeof raftServer>>
  const state: typeof fresh = {
    ...fresh,
    currentTerm: term,
    votedFor,
    snapshot: { ...fresh.snapshot, lastIncludedIndex: compacted, lastIncludedTerm: log[compacted - 1] ?? 0 },
    log: log.slice(compacted).map((term) => ({ term, request: null, members: null })),
  }
  return changed(process, {
    start: () => process.restart(state, { now: 0 }) as Next<any>,
    ...isDeaf && { receive: () => ignore },
  })
}

/** These processes, of which some start with a past. */
export const withPast = <L extends Processes>(processes: L, past: Past): L =>
  processes.map(({ name, process }) => {
    const { [name]: own } = past
    return named(name, own === undefined ? process : restarted(process, own))
  }) as Processes as L
