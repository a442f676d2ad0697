/**
 * # ABD register
 *
 * A linearizable read/write register on quorums, without consensus or a leader. Follows Attiya, Bar-Noy and Dolev,
 * *Sharing Memory Robustly in Message-Passing Systems* (JACM 42(1), 1995), and for multiple writers Lynch and
 * Shvartsman, *Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts* (FTCS 1997).
 *
 * Each write gives its value a *version*: a number, with the writer's name as a tie-breaker. A replica keeps the latest
 * version that it has received. An operation has up to two phases. In each, the client contacts all replicas and waits
 * for a quorum:
 *
 * | | phase 1: *query* | phase 2: *store* |
 * |---|---|---|
 * | read | collect versions | write back the latest one *before* returning it |
 * | write, multiple writers | collect versions | store the value under a greater number than all of them |
 * | write, single writer | | store the value under the writer's next number |
 *
 * **Guarantees.** The register is linearizable for any number of clients, despite delayed, reordered, lost or
 * duplicated messages and any number of crashes. It uses no clock, timeout or failure detector.
 *
 * **Liveness.** An operation completes if a quorum for each phase stays up throughout it, and messages between running
 * processes arrive. With majorities, any minority may fail. A replica that restarts counts as failed for the operations
 * in progress, since its crash may lose a response and clients do not retransmit.
 *
 * | condition | what happens without it | shown by |
 * |---|---|---|
 * | a quorum is up | operations block, but none returns a wrong result | `majority-stops` |
 *
 * **Assumes** that a replica keeps its version across crashes, and a client the numbers of its last write and
 * operation; that messages are not forged; and that every phase 1 quorum intersects every phase 2 quorum.
 *
 * **Costs**, for *n* replicas:
 *
 * | | messages | delays | forced writes | sequential forced writes |
 * |---|---|---|---|---|
 * | a read | 4 *n* | 4 | 1, and 1 per replica that had an older version | 1 or 2 |
 * | a write | 4 *n* | 4 | *n* + 2 | 3 |
 * | a write by a single writer | 2 *n* | 2 | *n* + 1 | 2 |
 *
 * **Not implemented**: read-modify-write operations such as compare-and-set or locks, which need consensus;
 * retransmission, which is left to the channels; and reconfiguration. A replica must not restart without its disk.
 *
 * **Differences from the papers**, in which clients do not restart. A client forces its operation number before
 * sending, so that after a crash it cannot mistake a late response for a current one. A writer also forces its version
 * number, so that it never reuses one. A write interrupted by a crash has an unknown outcome: it may still take effect,
 * once, at any later time.
 *
 * @module
 */
import { Schema, type SchemaAST } from "effect"
import { hasQuorum, interchangeable, type QuorumSystem } from "../consensus/quorum-system.ts"
import type { Recording } from "../history/history.ts"
import { Read, ReadOk, type RegisterOperation, Write, WriteOk } from "../history/sequential-object.ts"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { sampledSchemaOf } from "../model/variables/sampled.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import { type Budget, budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { type AnyProcess, ignore, type Subject } from "../system/process/process.ts"
import { quorumsOf, withSafetyParameters } from "../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"
import { withSettings } from "../system/process/with-settings.ts"
import { resolveSettings } from "../system/rules/settings.ts"
import { system } from "../system/system.ts"
import { replicaSet } from "./replica-set.ts"

/**
 * A value with the number and writer that identify its write. Number 0 is the initial value.
 *
 * @category ABD register
 */
export const AbdVersion = Schema.Struct({ number: Schema.Int, writer: Schema.String, value: Schema.Json })
/**
 * The type of {@link AbdVersion}.
 *
 * @category ABD register
 */
export type AbdVersion = typeof AbdVersion.Type

/**
 * The messages of the ABD register. Each carries the client's operation number.
 *
 * @category ABD register
 */
export const AbdMessage = Schema.TaggedUnion({
  /** Phase 1: a client asks a replica for its version. */
  Query: { operation: Schema.Int },
  /** The replica's current version. */
  Queried: { operation: Schema.Int, version: AbdVersion },
  /** Phase 2: a client sends a version to a replica. */
  Store: { operation: Schema.Int, version: AbdVersion },
  /** The replica has stored that version or a later one. */
  Stored: { operation: Schema.Int },
})

/**
 * Whether the first version is later than the second.
 *
 * @example
 * ```ts
 * import { isLaterVersion } from "touchstone/replication"
 *
 * const version = { number: 3, writer: "c1", value: "v" }
 * isLaterVersion({ ...version, writer: "c2" }, version) // => true
 * isLaterVersion(version, version) // => false
 * ```
 *
 * @category ABD register
 */
export const isLaterVersion = (one: AbdVersion, other: AbdVersion): boolean =>
  one.number > other.number || (one.number === other.number && one.writer > other.writer)

/** A client ignores the responses to all earlier operations. */
const byOperation = ({ _tag, operation }: typeof AbdMessage.Type): Subject => ({ name: _tag, rank: operation })

const replica = machine({
  durable: {
    /** The latest version that it has received. */
    version: AbdVersion,
  },
  messages: AbdMessage,
})

/**
 * A replica of an ABD register.
 *
 * @param initial - the initial value, which must be the same on all replicas.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { abdReplica } from "touchstone/replication"
 *
 * const replica = abdReplica("none")
 * const store = { _tag: "Store", operation: 1, version: { number: 1, writer: "c1", value: "v1" } } as const
 * const reaction = react("r1", replica, replica.start.state, { _tag: "Message", message: store }, { now: 0, from: "c1" })
 * reaction._tag === "Next" && reaction.state.version.value // => "v1"
 * ```
 *
 * @category ABD register
 */
export const abdReplica = (initial: Schema.Json) => {
  const { next, process, send } = replica
  const rules = process({
    initial: { version: { number: 0, writer: "", value: initial } },
    receive: {
      /** Respond `Queried` with `version`. */
      Query: (state, { operation }, { from }) =>
        next(state, send(from, { _tag: "Queried", operation, version: state.version })),
      /** Keep the version if it is later than its own, by number and then by writer. Always respond `Stored`. */
      Store: (state, { operation, version }, { from }) =>
        next(isLaterVersion(version, state.version) ? { version } : state, send(from, { _tag: "Stored", operation })),
    },
    observed: ["version"],
  })
  return withSubjects(rules, byOperation)
}

/** The phase of a client's operation. The replicas that have responded are sorted by name, not by arrival. */
const Phase = Schema.TaggedUnion({
  Idle: {},
  /** The latest version that was reported. */
  Querying: {
    asked: Schema.Union([Read, Write]),
    answered: Schema.Array(Schema.String),
    latest: Schema.NullOr(AbdVersion),
  },
  /** `answer` is the result to return once a quorum has stored the version. */
  Storing: { answer: Schema.Union([ReadOk, WriteOk]), answered: Schema.Array(Schema.String) },
})

const client = machine({
  durable: {
    /** The number of operations that it has started. */
    operations: Schema.Int,
    /** The number of the latest version that it has created. */
    written: Schema.Int,
  },
  volatile: {
    /** The progress of its current operation. */
    phase: Phase,
  },
  messages: AbdMessage,
  replies: Schema.Union([ReadOk, WriteOk]),
})

/**
 * A client of an ABD register. It runs one operation at a time (input `ask`) and replies with the result.
 *
 * @throws InvalidBudget
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { majority } from "touchstone/consensus"
 * import { abdClient } from "touchstone/replication"
 *
 * const write = { _tag: "Write", value: "v1" } as const
 * const client = abdClient({ self: "c1", quorums: majority(["r1"]), operations: [write], isSoleWriter: true })
 * const ask = { _tag: "Input", input: "ask", args: { operation: write } } as const
 * const asked = react("c1", client, client.start.state, ask, { now: 0 })
 * asked._tag === "Next" && asked.commands[0]?._tag // => "Send"
 * ```
 *
 * @category ABD register
 */
export const abdClient = (definition: {
  /** Its own name. */
  readonly self: string
  /** The replicas and their quorums. */
  readonly quorums: QuorumSystem
  /** The operations that a client may request. */
  readonly operations: ReadonlyArray<RegisterOperation>
  /** The maximum number of requests. Unbounded by default. */
  readonly requests?: Budget
  /** Lets a write skip the query phase, because no other client writes. Defaults to false. */
  readonly isSoleWriter?: boolean
  /**
   * Whether `isSoleWriter` is true only of the clients' samples.
   *
   * @internal
   */
  readonly hasUnlistedWriters?: boolean
  /** @internal */
  readonly countsUnlistedWriters?: boolean
}) => {
  const { hasUnlistedWriters = false, isSoleWriter = false, operations, quorums, requests = "unbounded", self } =
    knownOptions(
      "abdClient",
      definition,
      ["self", "quorums", "operations", "requests", "isSoleWriter", "hasUnlistedWriters", "countsUnlistedWriters"],
    )
  const settings = resolveSettings("abdClient", definition)
  const skipsQuery = isSoleWriter && !(hasUnlistedWriters && settings.rules.countsUnlistedWriters)
  const limit = budget("requests", requests)
  const maxRequests = limit === "unbounded" ? Infinity : limit
  const { broadcast, input, next, process, reply } = client
  type State = MachineState<typeof client>

  /**
   * Phase 2 of a read: the write-back ensures that no later read returns an older version, whichever quorum it uses.
   */
  const writeBack = (state: State, version: AbdVersion) =>
    next(
      { ...state, phase: { _tag: "Storing", answer: ReadOk.make({ value: version.value }), answered: [] } },
      broadcast(quorums.members, { _tag: "Store", operation: state.operations, version }),
    )

  /** Phase 2 of a write. */
  const write = (state: State, value: Schema.Json, latest: number) => {
    const written = Math.max(latest, state.written) + 1
    return next(
      { ...state, written, phase: { _tag: "Storing", answer: WriteOk.make({}), answered: [] } },
      broadcast(quorums.members, {
        _tag: "Store",
        operation: state.operations,
        version: { number: written, writer: self, value },
      }),
    )
  }

  const rules = process({
    initial: { operations: 0, written: 0, phase: { _tag: "Idle" } },
    inputs: {
      /** If idle, increment `operations`, and send `Query` to all replicas. A sole writer's write skips to `Store`. */
      ask: input({ operation: operations }, (state, { operation: asked }) => {
        if (state.phase._tag !== "Idle" || state.operations >= maxRequests) return ignore
        const started = { ...state, operations: state.operations + 1 }
        if (asked._tag === "Write" && skipsQuery) return write(started, asked.value as Schema.Json, 0)
        return next(
          { ...started, phase: { _tag: "Querying", asked, answered: [], latest: null } },
          broadcast(quorums.members, { _tag: "Query", operation: started.operations }),
        )
      }),
    },
    receive: {
      /**
       * If `Querying` for this operation, count the sender once, and keep the latest version. With a quorum, send
       * `Store` to all replicas. A read stores that version; a write stores its value, numbered above both that version
       * and `written`.
       */
      Queried: (state, { operation, version }, { from }) => {
        const { phase } = state
        if (operation !== state.operations || phase._tag !== "Querying" || phase.answered.includes(from)) return ignore
        const answered = [...phase.answered, from].toSorted()
        const latest = phase.latest === null || isLaterVersion(version, phase.latest) ? version : phase.latest
        if (!hasQuorum(quorums.phase1, answered)) return next({ ...state, phase: { ...phase, answered, latest } })
        return phase.asked._tag === "Read"
          ? writeBack(state, latest)
          : write(state, phase.asked.value as Schema.Json, latest.number)
      },
      /** If `Storing` for this operation, count the sender once. With a quorum, return the result and become idle. */
      Stored: (state, { operation }, { from }) => {
        const { phase } = state
        if (operation !== state.operations || phase._tag !== "Storing" || phase.answered.includes(from)) return ignore
        const answered = [...phase.answered, from].toSorted()
        return hasQuorum(quorums.phase2, answered)
          ? next({ ...state, phase: { _tag: "Idle" } }, reply(phase.answer))
          : next({ ...state, phase: { ...phase, answered } })
      },
    },
    observed: ["phase"],
  })
  const declared = withSafetyParameters(
    withSubjects(rules, byOperation),
    () => ({ quorums: quorumsOf(quorums) }),
  )
  // Any other client takes the same steps in every release.
  return hasUnlistedWriters
    ? withSettings(declared, settings, (earlier): AnyProcess => abdClient({ ...definition, ...earlier }))
    : declared
}

/**
 * The workload of an ABD client: the `operations` from which the environment chooses, and the maximum number of
 * `requests`.
 *
 * @category ABD register
 */
export interface AbdRequests {
  /** The operations that a client may request. */
  readonly operations: ReadonlyArray<RegisterOperation>
  /** The maximum number of its requests. */
  readonly requests: Budget
}

const listsWrite = ({ operations }: AbdRequests): boolean => operations.some(({ _tag }) => _tag === "Write")

/** Whether a Schema has the tag `Read` in all its cases. */
const isReadOnly = (ast: SchemaAST.AST): boolean =>
  ast._tag === "Union" ? ast.types.every(isReadOnly) : ast._tag === "Objects" &&
    ast.propertySignatures.some(({ name, type }) =>
      name === "_tag" && type._tag === "Literal" && type.literal === "Read"
    )

/** A running client accepts every operation of a `sampled` Schema, even if no sample is a write. */
const mayWrite = (client: AbdRequests): boolean => {
  const schema = sampledSchemaOf(client.operations)
  return listsWrite(client) || (schema !== undefined && !isReadOnly(schema.ast))
}

/**
 * An ABD system: one replica per member of the quorums, and clients `c1`, `c2`, …. If only one client writes, it skips
 * the query phase. A client with `sampled` operations counts as a writer unless their Schema admits only reads.
 *
 * @throws InvalidReplicaSet when a replica is listed twice.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { majority } from "touchstone/consensus"
 * import { abdRegister } from "touchstone/replication"
 *
 * const { definition } = abdRegister({
 *   quorums: majority(["r1", "r2", "r3"]),
 *   initial: "none",
 *   clients: [
 *     { operations: [{ _tag: "Write", value: "v1" }], requests: 1 },
 *     { operations: [{ _tag: "Read" }], requests: 2 },
 *   ],
 *   network: unordered(),
 * })
 * definition.processes.map(({ name }) => name) // => ["r1", "r2", "r3", "c1", "c2"]
 * ```
 *
 * @category ABD register
 */
export const abdRegister = <R extends Recording | undefined = undefined>(
  definition: {
    /** The replicas and their quorums. */
    readonly quorums: QuorumSystem
    /** The initial value of the register. */
    readonly initial: Schema.Json
    /** The workload of each client. */
    readonly clients: ReadonlyArray<AbdRequests>
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
    /** The events that the history records. Without it, there is no history. */
    readonly recording?: R
  },
) => {
  const { clients, faults = {}, initial, network, quorums, recording } = knownOptions("abdRegister", definition, [
    "quorums",
    "initial",
    "clients",
    "network",
    "faults",
    "recording",
  ])
  replicaSet(quorums.members, quorums.members)
  const isSoleWriter = clients.filter(listsWrite).length === 1
  const hasUnlistedWriters = isSoleWriter && clients.filter(mayWrite).length > 1
  // A sole writer does not query the replicas, so it would number its writes below those of an earlier writer.
  const soleWriter = isSoleWriter && !hasUnlistedWriters ? `c${clients.findIndex(listsWrite) + 1}` : null
  const parameters = () => ({ quorums: quorumsOf(quorums), "sole writer": soleWriter })
  return system({
    options: definition,
    name: "ABD register",
    processes: [
      ...quorums.members.map((name) => named(name, withSafetyParameters(abdReplica(initial), parameters))),
      ...names("c", clients.length).map((self, index) =>
        named(self, abdClient({ ...clients[index], self, quorums, isSoleWriter, hasUnlistedWriters }))
      ),
    ],
    network,
    faults,
    symmetric: interchangeable(quorums),
    ...(recording !== undefined && { recording }),
  })
}
