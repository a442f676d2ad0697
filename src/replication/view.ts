/**
 * Views: the numbered, ordered member lists of a replicated service, and the messages that change them.
 *
 * @module
 */
import { Schema } from "effect"
import { replicaSet } from "./replica-set.ts"

/**
 * A view: the ordered list of the servers that currently serve, under a unique number.
 *
 * @category Views
 */
export const ReplicaView = Schema.Struct({
  /** Greater than the number of every earlier view. `firstView` has the number 1. */
  number: Schema.Int,
  /** The servers in order. The first one leads the view. */
  members: Schema.Array(Schema.String),
  /** The members that are known to have the state. The first member is always one of them. */
  complete: Schema.Array(Schema.String),
  /** For each server that gave one in its latest `Join`, its incarnation number. */
  incarnations: Schema.optionalKey(Schema.Record(Schema.String, Schema.Int)),
})
/**
 * The type of {@link ReplicaView}.
 *
 * @category Views
 */
export type ReplicaView = typeof ReplicaView.Type

/**
 * The first view, whose `members` all hold the initial state.
 *
 * @throws InvalidReplicaSet when a server is listed twice, a member is not a server, or there are no members.
 *
 * @example
 * ```ts
 * import { firstView } from "touchstone/replication"
 *
 * firstView(["s1", "s2", "s3"], ["s1", "s2"]) // => { number: 1, members: ["s1", "s2"], complete: ["s1", "s2"] }
 * ```
 *
 * @category Views
 */
export const firstView = (servers: ReadonlyArray<string>, members: ReadonlyArray<string>): ReplicaView => {
  replicaSet(servers, members)
  return { number: 1, members, complete: members }
}

/**
 * The next view, with `out` removed and `joining` appended. The first remaining member that is known to have the state
 * leads it. Returns `undefined` if there is no such member.
 *
 * @example
 * ```ts
 * import { nextView } from "touchstone/replication"
 *
 * const view = { number: 1, members: ["s1", "s2"], complete: ["s1", "s2"] }
 * nextView(view, "s1", ["s3"]) // => { number: 2, members: ["s2", "s3"], complete: ["s2"] }
 * nextView({ ...view, complete: ["s1"] }, "s1", []) // => undefined
 * ```
 *
 * @category Views
 */
export const nextView = (
  view: ReplicaView,
  out: string,
  joining: ReadonlyArray<string>,
): ReplicaView | undefined => {
  const { complete, members, number } = view
  const remaining = members.filter((name) => name !== out)
  const leading = remaining.find((name) => complete.includes(name))
  return leading === undefined
    ? undefined
    : {
      ...view,
      number: number + 1,
      members: [leading, ...remaining.filter((name) => name !== leading), ...joining],
      complete: complete.filter((name) => name !== out),
    }
}

/**
 * The messages of a view service.
 *
 * @category Views
 */
export const ViewMessage = Schema.TaggedUnion({
  /** Announces a view. */
  NewView: { view: ReplicaView },
  /** A server has no state in this view, and asks to be added in the next one. With −1, a client asks for the view. */
  Join: { view: Schema.Int, incarnation: Schema.optionalKey(Schema.Int) },
  /** All members of a view have the state. */
  Complete: { view: Schema.Int },
  /** Asks a member to report as soon as it has the state, because the first member must be replaced. */
  StateQuery: { view: Schema.Int },
  /** The response to a `StateQuery`. */
  HasState: { view: Schema.Int },
})
