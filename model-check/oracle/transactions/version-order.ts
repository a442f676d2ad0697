/**
 * Infers the version order of each key, as far as the reads determine it.
 *
 * The result is a set of chains, in which each version directly follows the previous one. The chain that starts with
 * the initial version comes first; the order of the others was not observed.
 *
 * @module
 */
import { guarantees, type IsolationLevel } from "./isolation-level.ts"
import type { Version, VersionedKey } from "./version.ts"

/** The committed versions of a key. */
export interface VersionOrder {
  /** All of them, including the initial one. */
  readonly versions: ReadonlyArray<Version>
  /** The end of the chain that starts with the initial version. */
  readonly last: Version
  /** The heads of the other chains. */
  readonly others: ReadonlyArray<Version>
}

/** The end of a chain. */
export const lastOf = (version: Version): Version => {
  let last = version
  while (last.after !== undefined) last = last.after
  return last
}

/** The beginning of a chain. */
export const firstOf = (version: Version): Version => {
  let first = version
  while (first.before !== undefined) first = first.before
  return first
}

/** Links two versions, unless `before` already has a successor or `after` a predecessor. */
const follow = (before: Version, after: Version, followsRead = false): void => {
  if (before.after !== undefined || after.before !== undefined) return
  before.after = after
  after.before = before
  after.followsRead = followsRead
}

/** Links the versions of a key into chains. */
export const versionOrder = (key: VersionedKey, committed: Uint8Array, level: IsolationLevel): VersionOrder => {
  const versions = [...key.versions.values()].filter(({ writer }) => committed[writer] === 1)
  // The order observed in list reads.
  let before = key.initial
  for (const version of versions.filter(({ place }) => place >= 0).toSorted((one, other) => one.place - other.place)) {
    follow(before, version)
    before = version
  }
  // The order of the database's revisions, if all are known.
  if (versions.every(({ revision }) => revision !== undefined)) {
    for (const version of versions.toSorted((one, other) => (one.revision as number) - (other.revision as number))) {
      follow(before, version)
      before = version
    }
  }
  // A transaction's writes to a key are installed atomically, so they are adjacent.
  for (const version of versions) if (version.ownAfter !== undefined) follow(version, version.ownAfter)
  if (guarantees(level, "snapshot-isolation")) {
    // First committer wins: no other write to the key lies between a transaction's snapshot and its commit.
    for (const version of versions) {
      const read = key.reads[version.reads - 1]
      if (version.ownBefore === undefined && read?.reader === version.writer) follow(read.version, version, true)
    }
  }
  return {
    versions: [key.initial, ...versions],
    last: lastOf(key.initial),
    others: versions.filter(({ before }) => before === undefined),
  }
}
