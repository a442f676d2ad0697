/**
 * Validation of replica sets.
 *
 * @module
 */
import { Data } from "effect"

/**
 * The given servers do not form a valid replica set. The message states the reason and the remedy.
 *
 * @category Errors
 */
export class InvalidReplicaSet extends Data.TaggedError("InvalidReplicaSet")<{ readonly reason: string }> {
  override get message(): string {
    return this.reason
  }
}

/**
 * Checks that every name is a server of the replica set.
 *
 * @throws {@link InvalidReplicaSet} when one is not.
 */
export const validateServerNames = (servers: ReadonlyArray<string>, names: ReadonlyArray<string>): void => {
  const unknown = names.find((name) => !servers.includes(name))
  if (unknown === undefined) return
  throw new InvalidReplicaSet({
    reason: `there is no replica ${unknown}; expected one of: ${servers.join(", ") || "none"}`,
  })
}

/**
 * Validates the servers of a replica set, and the members that hold the initial state.
 *
 * @throws {@link InvalidReplicaSet} when a server is listed twice, a member is not a server, or there are no members.
 */
export const replicaSet = (servers: ReadonlyArray<string>, members: ReadonlyArray<string>): void => {
  for (const names of [servers, members]) {
    const duplicate = names.find((name, index) => names.indexOf(name) !== index)
    if (duplicate !== undefined) {
      throw new InvalidReplicaSet({
        reason: `${duplicate} is in the replica set twice; give each server a unique name`,
      })
    }
  }
  validateServerNames(servers, members)
  if (members.length === 0) {
    throw new InvalidReplicaSet({ reason: "the first view has no members; give at least one" })
  }
}
