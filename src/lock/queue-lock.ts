/**
 * # Queue lock
 *
 * ZooKeeper's lock recipe. A client creates a sequential node in a directory, and holds the lock when its number is the
 * lowest. The node is *ephemeral*: it is deleted when the client's session ends. A waiting client watches only the node
 * before its own. Follows Hunt, Konar, Junqueira and Reed, *ZooKeeper: wait-free coordination for internet-scale
 * systems* (USENIX ATC 2010, section 2.4, locks without herd effect), and *ZooKeeper Recipes and Solutions*.
 *
 * **Guarantees.** At most one client holds the lock, in sequence order. When a client fails, its session expires and
 * the next client gets the lock; one that restarts before the expiry closes its old session itself. Deleting a node
 * notifies at most one client, so there is no *herd effect*. With `leaves`, a waiting client may give up, as on a
 * timeout. It then never gets the lock for that request, and its successor watches the node before the one that has gone.
 *
 * **Assumes** that a session expires only if its client is down. A real ensemble cannot know that: it relies on
 * heartbeats, and also expires a client that is paused or partitioned for long enough. That client holds the lock until
 * it learns of the expiry, so there can be two holders. For safety, the resource must check the node's number as a
 * fencing token; see {@link fencedLease}. The ensemble is a single process here, which recovers from its disk;
 * ZooKeeper replicates it. A client that restarts knows that it has run before. Any restart also needs a network of
 * `connections`, which the runtime does not provide.
 *
 * **Does not guarantee** a bound on how long a client waits for a live holder.
 *
 * **Costs** 4 messages in 4 rounds without contention (create, and list the children), and 2 to release. A waiting
 * client needs 5 more: it watches its predecessor, is notified of the deletion, and lists the children again.
 *
 * | a connection closes while a client | the client then |
 * |---|---|
 * | creates its node | lists the children, looks for its identifier in their names, and creates a node only if there is none |
 * | waits | lists the children again |
 * | holds the lock | is *suspended*, since it no longer knows whether it holds the lock, and lists the children again. It resumes if its node is still the lowest |
 * | deletes its node | deletes it again |
 * | closes its old session | closes it again |
 *
 * A waiting client thus sets its watch again after the ensemble restarts and loses all watches.
 *
 * | ZooKeeper and Curator documentation | result | shown by |
 * |---|---|---|
 * | a disconnected client cannot be certain of its lock until it reconnects (*Error Handling*) | confirmed | `disconnected-2`; otherwise `sabotage-goes-on` |
 * | a client whose session has expired has certainly lost the lock | confirmed, once it learns of the expiry | `one-expires-3`; otherwise `sabotage-deaf-to-expiry` |
 * | a waiting client gets the lock when its predecessors are gone | confirmed: no client starves, if holders release the lock and the sessions of crashed clients expire | `served-2`, `served-although-one-stops-2`; otherwise `never-released`, `never-expires` |
 * | until a client learns of the expiry, two may hold the lock (*Tech Note 10*) | confirmed | `expired-too-early` |
 * | the identifier must name the session, since an earlier session's node may still exist (CURATOR-498) | a restarted client first closes its old session, and the identifier contains its name | `client-restarts-2`; otherwise `sabotage-session-inherited` |
 * | a lagging server may omit a new node, which leaves two nodes of one session and no leader (CURATOR-264) | the single ensemble process never lags. With ZooKeeper, call `sync` first | `sabotage-stale-list` |
 *
 * Without the identifier, a client that loses the response to its create request creates a second node. It then waits
 * forever for its own first node, which lives as long as the session.
 *
 * **Differences from the recipe.** The number of requests per client is bounded, to keep the state space finite. A
 * client whose session has expired makes no further request; a real one would open a new session. Sessions are named
 * after their clients, so that of a restarted client stays alive until it is closed; in ZooKeeper it would also expire.
 * A client that leaves removes its watch and its node in one request, where ZooKeeper needs two. If it does not know its
 * number yet, it closes its session instead of searching for its node.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Detector, DetectorKind } from "../system/environment/detector.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { withProbes } from "../system/process/probes.ts"
import { type AnyProcess, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSettings } from "../system/process/with-settings.ts"
import { resolveSettings } from "../system/rules/settings.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The phase of a queue lock client: a {@link LockPhase}, or `suspended` if it held the lock and is no longer certain of
 * it.
 *
 * @category Queue lock
 */
export const QueueLockPhase = Schema.Literals([...LockPhase.literals, "suspended"])
/**
 * The type of {@link QueueLockPhase}.
 *
 * @category Queue lock
 */
export type QueueLockPhase = typeof QueueLockPhase.Type

/**
 * A node in the lock's directory: its sequence number, and the identifier that its client put in its name.
 *
 * @category Queue lock
 */
export const QueueNode = Schema.Struct({ number: Schema.Int, identifier: Schema.String })
/**
 * The type of {@link QueueNode}.
 *
 * @category Queue lock
 */
export type QueueNode = typeof QueueNode.Type

/**
 * The messages of a queue lock: ZooKeeper's requests and responses.
 *
 * @category Queue lock
 */
export const QueueLockMessage = Schema.TaggedUnion({
  /** Creates an ephemeral sequential node. */
  Create: { identifier: Schema.String },
  /** The sequence number of the new node. */
  Created: { number: Schema.Int },
  /** Lists the nodes. */
  GetChildren: {},
  /** All nodes, in sequence order. */
  Children: { nodes: Schema.Array(QueueNode) },
  /** Checks whether a node exists, and watches it if so. */
  Exists: { number: Schema.Int },
  /** The node exists, and is now watched. */
  Present: {},
  /** The node does not exist. */
  Absent: {},
  /** A watched node was deleted. */
  NodeDeleted: {},
  /** Deletes a node. */
  Delete: {
    number: Schema.Int,
    /** Also removes the sender's watch. */
    unwatch: Schema.optionalKey(Schema.Literal(true)),
  },
  /** A restarted client ends its old session, and continues with an empty one. */
  CloseSession: {},
  /** The node, or every node of the closed session, no longer exists. */
  Deleted: {},
  /** The session has expired: its nodes are deleted. */
  Expired: {},
})

/**
 * The ensemble that stores the lock's directory. Each client has a session from the start, which expires when the timer
 * with the client's name fires.
 *
 * @category Queue lock
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { queueEnsemble } from "touchstone/lock"
 *
 * const ensemble = queueEnsemble(["c1", "c2"])
 * const create = { _tag: "Message", message: { _tag: "Create", identifier: "c1-1" } } as const
 * const reaction = react("ensemble", ensemble, ensemble.start.state, create, { now: 0, from: "c1" })
 * reaction._tag === "Next" && reaction.state.nodes // => [{ number: 1, identifier: "c1-1", session: "c1" }]
 * ```
 */
export const queueEnsemble = (clients: ReadonlyArray<string>) => {
  const ensemble = machine({
    durable: {
      /** The existing nodes, in sequence order. */
      nodes: Schema.Array(Schema.Struct({ ...QueueNode.fields, session: Schema.String })),
      /** The number of nodes created so far. */
      created: Schema.Int,
      /** The clients whose session has expired. */
      expired: Schema.Array(Schema.String),
    },
    volatile: {
      /** The clients to notify when a node is deleted. */
      watches: Schema.Array(Schema.Struct({ watcher: Schema.String, number: Schema.Int })),
    },
    messages: QueueLockMessage,
    timers: clients,
  })
  const { next, process, send, setTimer } = ensemble
  type State = MachineState<typeof ensemble>

  /** Deletes nodes, and notifies each of their watchers once. */
  const deleting = (state: State, isDeleted: (node: State["nodes"][number]) => boolean) => {
    const deleted = new Set(state.nodes.filter(isDeleted).map(({ number }) => number))
    const triggered = state.watches.filter(({ number }) => deleted.has(number))
    return {
      state: {
        ...state,
        nodes: state.nodes.filter((node) => !isDeleted(node)),
        watches: state.watches.filter((watch) => !triggered.includes(watch)),
      },
      notifications: triggered.map(({ watcher }) => send(watcher, { _tag: "NodeDeleted" })),
    }
  }
  const isExpired = (state: State, client: string) => state.expired.includes(client)
  const expired = (state: State, client: string) => next(state, send(client, { _tag: "Expired" }))

  const withoutWatch = (state: State, client: string): State => ({
    ...state,
    watches: state.watches.filter(({ watcher }) => watcher !== client),
  })

  /** Drops the watch of a client's session, and deletes its nodes. */
  const endingSession = (state: State, client: string) =>
    deleting(withoutWatch(state, client), ({ session }) => session === client)

  const expire = (client: string) => (state: State) => {
    const { notifications, state: after } = endingSession(state, client)
    return next(
      { ...after, expired: [...after.expired, client].toSorted() },
      notifications,
      send(client, { _tag: "Expired" }),
    )
  }
  const rules = process({
    initial: { nodes: [], created: 0, watches: [], expired: [] },
    /** Set a session timer for each client. */
    start: (state) => next(state, clients.map((name) => setTimer(name))),
    /** Set the timer of each session that has not expired. */
    restart: (state) => next(state, clients.filter((name) => !isExpired(state, name)).map((name) => setTimer(name))),
    receive: {
      /**
       * Append a node with the next number, owned by the sender's session, and respond `Created`. This and every other
       * request of an expired session gets only `Expired`.
       */
      Create: (state, { identifier }, { from }) => {
        if (isExpired(state, from)) return expired(state, from)
        const number = state.created + 1
        return next(
          { ...state, nodes: [...state.nodes, { number, identifier, session: from }], created: number },
          send(from, { _tag: "Created", number }),
        )
      },
      /** Respond `Children` with all nodes, in order. */
      GetChildren: (state, _, { from }) =>
        isExpired(state, from) ? expired(state, from) : next(
          state,
          send(from, {
            _tag: "Children",
            nodes: state.nodes.map(({ identifier, number }) => ({ number, identifier })),
          }),
        ),
      /** If the node exists, move the sender's watch to it and respond `Present`; otherwise `Absent`. */
      Exists: (state, { number }, { from }) => {
        if (isExpired(state, from)) return expired(state, from)
        if (!state.nodes.some((node) => node.number === number)) return next(state, send(from, { _tag: "Absent" }))
        const others = state.watches.filter(({ watcher }) => watcher !== from)
        return next({ ...state, watches: [...others, { watcher: from, number }] }, send(from, { _tag: "Present" }))
      },
      /**
       * With `unwatch`, drop the sender's watch. Delete the node, send `NodeDeleted` to its watchers, drop their watches,
       * and respond `Deleted`.
       */
      Delete: (state, { number, unwatch }, { from }) => {
        if (isExpired(state, from)) return expired(state, from)
        const before = unwatch ? withoutWatch(state, from) : state
        const { notifications, state: after } = deleting(before, (node) => node.number === number)
        return next(after, notifications, send(from, { _tag: "Deleted" }))
      },
      /** Drop the sender's watch, delete its nodes, notify their watchers, and respond `Deleted`. */
      CloseSession: (state, _, { from }) => {
        if (isExpired(state, from)) return expired(state, from)
        const { notifications, state: after } = endingSession(state, from)
        return next(after, notifications, send(from, { _tag: "Deleted" }))
      },
    },
    /** Expire the client's session: drop its watch, delete its nodes, notify their watchers, and send it `Expired`. */
    timers: Object.fromEntries(clients.map((name) => [name, expire(name)])),
  })
  return withProbes(rules)
}

/**
 * A client of a queue lock. Its inputs are `acquire` and `release`, and with `leaves` also `leave`.
 *
 * @param self - its name, from which it builds its identifiers.
 *
 * @category Queue lock
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { queueClient } from "touchstone/lock"
 *
 * const client = queueClient("c2", "ensemble", { entries: 1, identifies: true })
 * const listing = { ...client.start.state, phase: "waiting", number: 2 } as const
 * const nodes = [{ number: 1, identifier: "c1-0" }, { number: 2, identifier: "c2-0" }]
 * const children = { _tag: "Message", message: { _tag: "Children", nodes } } as const
 * const reaction = react("c2", client, listing, children, { now: 0, from: "ensemble" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "ensemble", message: { _tag: "Exists", number: 1 } }]
 * ```
 */
export const queueClient = (
  self: string,
  ensemble: string,
  options: {
    /** The number of times that it requests the lock. */
    readonly entries: number
    /** Whether it puts an identifier in the names of its nodes. */
    readonly identifies: boolean
    /** Whether a restarted client closes its old session. Defaults to true. */
    readonly closesOldSession?: boolean | undefined
    /** Whether it may leave the queue while it waits. Defaults to false. */
    readonly leaves?: boolean | undefined
  },
) => {
  const { entries, identifies, leaves = false } = knownOptions("queueClient", options, [
    "entries",
    "identifies",
    "closesOldSession",
    "leaves",
  ])
  wholeNumber("entries", entries)
  const settings = resolveSettings("queueClient", options)
  const client = machine({
    volatile: {
      /** Its own view of the lock. */
      phase: QueueLockPhase,
      /** Whether it watches the node before its own. */
      watches: Schema.Boolean,
      /** The number of its node. */
      number: Schema.NullOr(Schema.Int),
      /** The remaining requests. */
      entries: Schema.Int,
    },
    messages: QueueLockMessage,
  })
  const { due, input, next, process, send } = client
  type State = MachineState<typeof client>

  const identifier = ({ entries }: State) => identifies ? `${self}-${entries}` : ""
  const create = (state: State) => next(state, send(ensemble, { _tag: "Create", identifier: identifier(state) }))
  const list = (state: State) => next({ ...state, watches: false }, send(ensemble, { _tag: "GetChildren" }))
  const remove = (state: State, number: number) =>
    next({ ...state, phase: "releasing" }, send(ensemble, { _tag: "Delete", number, ...leaves && { unwatch: true } }))
  const closeSession = (state: State) =>
    next({ ...state, phase: "releasing" }, send(ensemble, { _tag: "CloseSession" }))
  const withdraw = (state: State) => state.number === null ? closeSession(state) : remove(state, state.number)
  /** A client may leave while a request is in flight. The response precedes `Deleted`, and must not resume the wait. */
  const hasLeft = (state: State): boolean => leaves && state.phase === "releasing"
  const rules = process({
    initial: { phase: "idle", watches: false, number: null, entries },
    /** Send `CloseSession`, and wait for `Deleted`: a node from before the crash would block the queue forever. */
    restart: (state) => settings.rules.closesOldSession ? closeSession(state) : next(state),
    inputs: {
      /** If idle with `entries` left, send `Create` and wait. With `identifies`, the node gets a unique identifier. */
      acquire: input((state) =>
        state.phase === "idle" && state.entries > 0
          ? create({ ...state, phase: "waiting", entries: state.entries - 1 })
          : ignore
      ),
      /** If holding, send `Delete` for its node. */
      release: due(
        input((state) => state.phase === "holding" && state.number !== null ? remove(state, state.number) : ignore),
      ),
      ...leaves && {
        /**
         * If waiting, give up: send `Delete` for its node, or `CloseSession` if it does not know its `number`. Ignore
         * the response to any earlier request.
         */
        leave: input((state) => state.phase === "waiting" ? withdraw({ ...state, watches: false }) : ignore),
      },
    },
    receive: {
      /** Store `number`, and send `GetChildren`. */
      Created: (state, { number }) => hasLeft(state) ? ignore : list({ ...state, number }),
      /**
       * If `number` is unknown, find its node by the identifier, or else send `Create` again. If no node precedes its
       * own, hold the lock. Otherwise send `Exists` for the one just before it.
       */
      Children: (state, { nodes }) => {
        if (hasLeft(state)) return ignore
        const number = state.number ?? nodes.find((node) => node.identifier === identifier(state))?.number
        if (number === undefined) return create(state)
        const before = nodes.findLast((node) => node.number < number)
        return before === undefined
          ? next({ ...state, phase: "holding", number })
          : next({ ...state, number }, send(ensemble, { _tag: "Exists", number: before.number }))
      },
      /** Set `watches`, and wait. */
      Present: (state) => hasLeft(state) ? ignore : next({ ...state, watches: true }),
      /** Send `GetChildren` again. */
      Absent: (state) => hasLeft(state) ? ignore : list(state),
      /** If it `watches`, stop, and send `GetChildren` again: the deleted node need not have been the holder's. */
      NodeDeleted: (state) => state.watches ? list(state) : ignore,
      /** Become idle. */
      Deleted: (state) => next({ ...state, phase: "idle", number: null }),
      /** Become idle, and make no further request. */
      Expired: () => next({ phase: "idle", watches: false, number: null, entries: 0 }),
    },
    /**
     * If releasing, resend `Delete` or `CloseSession`. If holding, become `suspended` and send `GetChildren`. If
     * waiting, send `GetChildren`; but with neither a `number` nor an identifier, send `Create` again.
     */
    closed: (state, { from }) => {
      // Clients also have connections to each other, which are unused.
      if (from !== ensemble) return ignore
      if (state.phase === "releasing") return withdraw(state)
      if (state.phase === "idle") return ignore
      if (state.phase === "holding") return list({ ...state, phase: "suspended" })
      return state.number === null && !identifies ? create(state) : list(state)
    },
    observed: ["phase"],
  })
  return withSettings(rules, settings, (earlier): AnyProcess => queueClient(self, ensemble, { ...options, ...earlier }))
}

/**
 * A system in which clients `c1`, `c2`, … use a lock queue that an `ensemble` stores.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} when `clients` or `entries` is not a positive
 *   integer.
 *
 * @category Queue lock
 * @example
 * ```ts
 * import { connections } from "touchstone"
 * import { queueLock } from "touchstone/lock"
 *
 * const { definition } = queueLock({ clients: 2, entries: 1, network: connections({ disconnects: 1 }) })
 * definition.processes.map(({ name }) => name) // => ["ensemble", "c1", "c2"]
 * ```
 */
export const queueLock = <N extends Network>(
  definition: {
    /** The number of clients. */
    readonly clients: number
    /** The number of times that each client requests the lock. */
    readonly entries: number
    /** Whether clients put an identifier in the names of their nodes, as they should. */
    readonly identifies?: boolean
    /** Whether a restarted client closes its old session. Defaults to true. */
    readonly closesOldSession?: boolean
    /** Whether a waiting client may leave the queue, as on a timeout. Defaults to false. */
    readonly leaves?: boolean
    /** A network of `connections`. */
    readonly network: N
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
    /** Decides when a session expires. By default, it does so only if its client is down. */
    readonly detector?: Detector | DetectorKind
  },
) => {
  const { clients, closesOldSession, detector = "perfect", entries, faults = {}, identifies = true, leaves, network } =
    knownOptions(
      "queueLock",
      definition,
      ["clients", "entries", "identifies", "closesOldSession", "leaves", "network", "faults", "detector"],
    )
  wholeNumber("clients", clients, 1)
  wholeNumber("entries", entries, 1)
  const all = names("c", clients)
  return system({
    options: definition,
    name: "queue lock",
    processes: [
      named("ensemble", queueEnsemble(all)),
      ...all.map((name) =>
        named(name, queueClient(name, "ensemble", { entries, identifies, closesOldSession, leaves }))
      ),
    ],
    network,
    faults,
    detector,
    symmetric: [all],
  })
}
