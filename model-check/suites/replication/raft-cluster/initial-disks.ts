/**
 * Initial disk contents for Raft servers. Logs diverge only after several terms, which take too many states to reach,
 * so a configuration may start there.
 *
 * @module
 */
import { ignore, named, type Processes, type StateOf } from "../../../../src/index.ts"
import type { raftServer } from "../../../../src/replication/index.ts"
import type { AnyProcess, Next } from "../../../../src/system/process/process.ts"
import { derivedProcess } from "../../../../src/system/process/with-settings.ts"
import { changed } from "../../sabotage.ts"

/** The durable state of some servers, by name. */
export interface InitialDisks {
  readonly [server: string]: {
    /** Its term, and its vote in that term. */
    readonly term: number
    readonly votedFor: string | null
    /** The terms of its entries, which hold no requests. */
    readonly log: ReadonlyArray<number>
    /** The configuration in its last entry. By default, that is a no-op like the others. */
    readonly members?: ReadonlyArray<string>
    /** How many of them are in its snapshot. Default: 0. */
    readonly compacted?: number
    /** Whether it ignores all messages. */
    readonly isDeaf?: boolean
  }
}

const restarted = (
  process: AnyProcess,
  { compacted = 0, isDeaf = false, log, members, term, votedFor }: InitialDisks[string],
): AnyProcess => {
  const fresh = process.start.state as StateOf<ReturnType<typeof raftServer>>
  const state: typeof fresh = {
    ...fresh,
    currentTerm: term,
    votedFor,
    snapshot: { ...fresh.snapshot, lastIncludedIndex: compacted, lastIncludedTerm: log[compacted - 1] ?? 0 },
    log: log.map((term, at) => ({ term, request: null, members: at === log.length - 1 ? members ?? null : null }))
      .slice(compacted),
  }
  return changed(process, {
    start: () => process.restart(state, { now: 0 }) as Next<any>,
    ...isDeaf && { receive: () => ignore },
  })
}

/** The same processes, of which some start from the given disk contents. */
export const withInitialDisks = <L extends Processes>(processes: L, past: InitialDisks): L =>
  processes.map(({ name, process }) => {
    const { [name]: own } = past
    return named(name, own === undefined ? process : derivedProcess([process], ([one]) => restarted(one, own)))
  }) as Processes as L
