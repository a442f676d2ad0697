/**
 * # Maekawa
 *
 * Quorum-based mutual exclusion, in which a node needs the permission of about √*n* nodes instead of all. Each node
 * asks its own *request set*. Any two request sets share a member, which grants its permission to one node at a time.
 * Follows Maekawa, *A √N algorithm for mutual exclusion in decentralized systems* (ACM TOCS 3(2), 1985).
 *
 * **Guarantees.** No two nodes hold the lock concurrently. One of the waiting nodes gets it, provided that the holder
 * releases it.
 *
 * **Assumes** reliable FIFO channels without duplication, and no node failures.
 *
 * **Does not guarantee** a global order of requests: each member of a request set orders only those that it receives.
 *
 * **Costs**, for request sets of *K* members including the node itself: `3(K − 1)` messages without contention
 * (request, locked, release), and about `5(K − 1)` when all nodes compete (inquire, relinquish, locked again; or
 * failed). With the points and lines of a projective plane, `n = K(K − 1) + 1`, so *K* is about √*n*. Messages to the
 * node itself are not counted. No node writes to a disk.
 *
 * | basic form | consequence |
 * |---|---|
 * | a member grants its permission to the first requester, and queues the others | deadlock: three nodes each hold one permission and wait for the next |
 *
 * To avoid this, a member that has granted its permission and then receives an earlier request *inquires* of the
 * current grantee. A node that cannot get the lock now, because another member has answered *failed*, *relinquishes*
 * the permission.
 *
 * | message | meaning |
 * |---|---|
 * | `Locked` | the member grants its permission |
 * | `Failed` | an earlier request goes first |
 * | `Inquire` | the member asks for its permission back, unless the node is going to get the lock |
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | no two nodes hold the lock concurrently | confirmed, if no member forgets its grant | `all-compete-3`; otherwise `leave-forgotten` |
 * | the basic form deadlocks | confirmed | `plain-form-deadlocks` |
 * | `Inquire` and `Relinquish` prevent deadlock | refuted; this implementation avoids it by also sending `Failed` to an overtaken node | `published-form-deadlocks`; `all-ask-two-3` |
 * | no node starves | confirmed, if each holder releases the lock | `all-compete-3`, `two-compete-twice-3`; otherwise `never-released` |
 *
 * **Differences from the paper.** A member also sends `Failed` to a queued request when an earlier one overtakes it.
 * Without this, the overtaken node still expects to be next and relinquishes nothing, which deadlocks. The deadlock of
 * the published algorithm has been known since Sanders, *The information structure of distributed mutual exclusion
 * algorithms* (ACM TOCS 5(3), 1987). The number of entries per node is bounded, to keep the state space finite.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { InvalidDefinition } from "../model/errors.ts"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { withLockAfterCrash } from "../system/process/lock-after-crash.ts"
import { ignore } from "../system/process/process.ts"
import { setOf, withSafetyParameters } from "../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The messages of Maekawa's algorithm.
 *
 * @category Locks without a server
 */
export const MaekawaMessage = Schema.TaggedUnion({
  /** A node asks a member for its permission. */
  Request: { number: Schema.Int },
  /** A member grants its permission. */
  Locked: {},
  /** An earlier request goes first. */
  Failed: {},
  /** A member asks for its permission back. */
  Inquire: {},
  /** A node returns the permission. */
  Relinquish: {},
  /** A node has left the critical section. */
  Release: {},
})

/**
 * A request, as the members of a request set store it.
 *
 * @category Locks without a server
 */
export const MaekawaRequest = Schema.Struct({ number: Schema.Int, from: Schema.String })
/**
 * The type of {@link MaekawaRequest}.
 *
 * @category Locks without a server
 */
export type MaekawaRequest = typeof MaekawaRequest.Type

const isEarlier = (one: MaekawaRequest, other: MaekawaRequest): boolean =>
  one.number < other.number || (one.number === other.number && one.from < other.from)

const inOrder = (requests: ReadonlyArray<MaekawaRequest>): ReadonlyArray<MaekawaRequest> =>
  requests.toSorted((one, other) => isEarlier(one, other) ? -1 : 1)

/**
 * A node of Maekawa's algorithm, which both requests the lock and serves as a member of request sets. Its inputs are
 * `acquire` and `release`.
 *
 * @param requestSet - the nodes whose permission it needs, which may include itself.
 * @param entries - the number of times that it requests the lock.
 *
 * @category Locks without a server
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { maekawaNode } from "touchstone/lock"
 *
 * const node = maekawaNode(["p1", "p2"], 1)
 * const locked = { ...node.start.state, lockedFor: { number: 2, from: "p3" } }
 * const earlier = { _tag: "Message", message: { _tag: "Request", number: 1 } } as const
 * const reaction = react("p2", node, locked, earlier, { now: 0, from: "p1" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "p3", message: { _tag: "Inquire" } }]
 * ```
 */
export const maekawaNode = (requestSet: ReadonlyArray<string>, entries: number) => {
  wholeNumber("entries", entries)
  const node = machine({
    volatile: {
      /** Its own view of the lock. */
      phase: LockPhase,
      /** The remaining requests. */
      entries: Schema.Int,
      /** The highest request number that it has sent or received. */
      highest: Schema.Int,
      /** The members that have granted it their permission. */
      locked: Schema.Array(Schema.String),
      /** The members that have put another request first. */
      failed: Schema.Array(Schema.String),
      /** The members whose `Inquire` is deferred until it knows whether it will get the lock. */
      inquired: Schema.Array(Schema.String),
      /** As a member: the request that holds its permission. */
      lockedFor: Schema.NullOr(MaekawaRequest),
      /** As a member: the waiting requests, earliest first. */
      queue: Schema.Array(MaekawaRequest),
      /** As a member: whether it has asked for its permission back. */
      inquires: Schema.Boolean,
    },
    messages: MaekawaMessage,
  })
  const { broadcast, due, input, next, process, send } = node
  type State = MachineState<typeof node>

  const including = (names: ReadonlyArray<string>, name: string) => [...names, name].toSorted()
  const without = (names: ReadonlyArray<string>, name: string) => names.filter((one) => one !== name)

  /** Returns permissions to these members, because the node cannot get the lock now. */
  const relinquish = (state: State, to: ReadonlyArray<string>) =>
    next(
      {
        ...state,
        locked: state.locked.filter((name) => !to.includes(name)),
        failed: [...new Set([...state.failed, ...to])].toSorted(),
        inquired: [],
      },
      broadcast(to, { _tag: "Relinquish" }),
    )
  /** As a member: grants its permission to the earliest of these requests, and queues the rest. */
  const lockEarliest = (state: State, requests: ReadonlyArray<MaekawaRequest>) => {
    const [lockedFor = null, ...queue] = inOrder(requests)
    const locked = lockedFor === null ? [] : [send(lockedFor.from, { _tag: "Locked" })]
    return next({ ...state, lockedFor, queue, inquires: false }, locked)
  }
  const rules = process({
    initial: {
      phase: "idle",
      entries,
      highest: 0,
      locked: [],
      failed: [],
      inquired: [],
      lockedFor: null,
      queue: [],
      inquires: false,
    },
    inputs: {
      /** If idle with `entries` left, increment `highest`, and send `Request` with it to the request set. */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.entries === 0) return ignore
        const number = state.highest + 1
        return next(
          { ...state, phase: "waiting", entries: state.entries - 1, highest: number },
          broadcast(requestSet, { _tag: "Request", number }),
        )
      }),
      /** If holding, become idle, clear `locked`, and send `Release` to the request set. */
      release: due(input((state) =>
        state.phase === "holding"
          ? next({ ...state, phase: "idle", locked: [] }, broadcast(requestSet, { _tag: "Release" }))
          : ignore
      )),
    },
    receive: {
      /** Add the sender to `locked`, and remove it from `failed`. With all permissions, enter and clear `inquired`. */
      Locked: (state, _, { from }) => {
        const locked = including(state.locked, from)
        const given = { ...state, locked, failed: without(state.failed, from) }
        return locked.length < requestSet.length ? next(given) : next({ ...given, phase: "holding", inquired: [] })
      },
      /**
       * Add the sender to `failed`. Send `Relinquish` to all of `inquired`, and move them from `locked` to `failed`.
       */
      Failed: (state, _, { from }) => relinquish({ ...state, failed: including(state.failed, from) }, state.inquired),
      /**
       * If waiting with the sender's permission, relinquish it if any member has `failed`, and otherwise add the sender
       * to `inquired`.
       */
      Inquire: (state, _, { from }) => {
        // A node that holds the lock answers the inquiry with its release, which it may already have sent.
        if (state.phase !== "waiting" || !state.locked.includes(from)) return ignore
        return state.failed.length > 0
          ? relinquish(state, [from])
          : next({ ...state, inquired: including(state.inquired, from) })
      },
      /**
       * Raise `highest`. If its permission is free, respond `Locked`. Otherwise queue the request by number and name.
       * If it is not the earliest, counting `lockedFor`, respond `Failed`. If it is, send `Failed` to the previous head
       * of the queue, and `Inquire` to the permission's holder, unless it already `inquires`.
       */
      Request: (state, { number }, { from }) => {
        const request = { number, from }
        const updated = { ...state, highest: Math.max(state.highest, number) }
        const { lockedFor, queue: [first] } = state
        if (lockedFor === null) return lockEarliest(updated, [request])
        const queued = { ...updated, queue: inOrder([...state.queue, request]) }
        if (isEarlier(lockedFor, request) || (first !== undefined && isEarlier(first, request))) {
          return next(queued, send(from, { _tag: "Failed" }))
        }
        return next(
          { ...queued, inquires: true },
          first === undefined ? [] : [send(first.from, { _tag: "Failed" })],
          state.inquires ? [] : [send(lockedFor.from, { _tag: "Inquire" })],
        )
      },
      /** Put `lockedFor` back in the queue, and send `Locked` to the earliest request. */
      Relinquish: (state) => state.lockedFor === null ? ignore : lockEarliest(state, [...state.queue, state.lockedFor]),
      /** Free the permission, and send `Locked` to the earliest queued request, if any. */
      Release: (state) => lockEarliest(state, state.queue),
    },
    observed: ["phase", "lockedFor"],
  })
  return withLockAfterCrash(rules, "orphaned")
}

/**
 * Two request sets have no member in common.
 *
 * @category Errors
 */
export class RequestSetsDoNotIntersect extends Data.TaggedError("RequestSetsDoNotIntersect")<{
  readonly one: ReadonlyArray<string>
  readonly other: ReadonlyArray<string>
}> {
  override get message(): string {
    return `the request sets {${this.one.join(", ")}} and {${
      this.other.join(", ")
    }} have no member in common, so two nodes could hold the lock concurrently; make every two sets intersect`
  }
}

/**
 * Builds request sets from the lines of a finite projective plane. The set of node `i` contains the nodes `i + d`,
 * modulo the number of nodes, for each `d` of a perfect difference set (Singer, Transactions of the AMS 43(3), 1938).
 * Examples are `0, 1` for 3 nodes, `0, 1, 3` for 7, and `0, 1, 3, 9` for 13.
 *
 * @param differences - the difference set.
 *
 * @category Locks without a server
 * @example
 * ```ts
 * import { lines } from "touchstone/lock"
 *
 * lines(["p1", "p2", "p3"], [0, 1]) // => [["p1", "p2"], ["p2", "p3"], ["p3", "p1"]]
 * ```
 */
export const lines = (
  nodes: ReadonlyArray<string>,
  differences: ReadonlyArray<number>,
): ReadonlyArray<ReadonlyArray<string>> =>
  nodes.map((_, index) => differences.map((difference) => nodes[(index + difference) % nodes.length]))

/**
 * A system of nodes `p1`, `p2`, … that run Maekawa's algorithm.
 *
 * @throws {@link RequestSetsDoNotIntersect} when two request sets are disjoint, and
 *   {@link touchstone!InvalidDefinition | InvalidDefinition} when there are fewer than two, when one has a duplicate or
 *   unknown node, or when no node has any entries.
 *
 * @category Locks without a server
 * @example
 * ```ts
 * import { fifo, names } from "touchstone"
 * import { lines, maekawa } from "touchstone/lock"
 *
 * const requestSets = lines(names("p", 7), [0, 1, 3])
 * const { definition } = maekawa({ requestSets, entries: [1, 1], network: fifo() })
 * definition.processes.length // => 7
 * ```
 */
export const maekawa = <N extends Network>(definition: {
  /** The request set of each node. */
  readonly requestSets: ReadonlyArray<ReadonlyArray<string>>
  /** The number of requests of each node. A node without an element in this list never requests the lock. */
  readonly entries: ReadonlyArray<number>
  /** A FIFO network. */
  readonly network: N
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { entries, faults = {}, network, requestSets } = knownOptions("maekawa", definition, [
    "requestSets",
    "entries",
    "network",
    "faults",
  ])
  const all = names("p", requestSets.length)
  const invalid = (reason: string) => new InvalidDefinition({ reason })
  if (all.length < 2) throw invalid(`there are ${all.length} request sets; give one for each of at least two nodes`)
  for (const set of requestSets) {
    const unknownNode = set.find((name) => !(all as ReadonlyArray<string>).includes(name))
    if (unknownNode !== undefined) {
      throw invalid(`a request set has ${unknownNode}, which is not among ${all.join(", ")}`)
    }
    if (new Set(set).size < set.length) throw invalid(`the request set {${set.join(", ")}} has a node twice`)
    const other = requestSets.find((other) => !other.some((name) => set.includes(name)))
    if (other !== undefined) throw new RequestSetsDoNotIntersect({ one: set, other })
  }
  for (const count of entries) wholeNumber("an element of entries", count)
  if (!entries.slice(0, all.length).some((count) => count > 0)) throw invalid("no node may enter; give entries to some")
  const node = (index: number) =>
    withSafetyParameters(
      maekawaNode(requestSets[index], entries[index] ?? 0),
      () => ({ "request set": setOf(requestSets[index]) }),
    )
  return system({
    options: definition,
    name: "Maekawa",
    processes: all.map((name, index) => named(name, node(index))),
    network,
    faults,
  })
}
