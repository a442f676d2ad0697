/**
 * # Ricart–Agrawala
 *
 * Distributed mutual exclusion among peers, without a server. A node sends a request to all others, and enters its
 * critical section when all have replied. A node that is inside, or has an earlier request, defers its reply until it
 * leaves. Follows Ricart and Agrawala, *An optimal algorithm for mutual exclusion in computer networks* (CACM 24(1),
 * 1981).
 *
 * **Guarantees.** No two nodes are in the critical section concurrently. Every waiting node enters, provided that every
 * node eventually leaves. Nodes enter in the order of their request numbers, each of which exceeds all that its node
 * has seen. After receiving a request, a node therefore overtakes it at most once.
 *
 * **Assumes** that every message is delivered exactly once, in any order, and that no node fails. One node that is down
 * blocks all others, and a duplicated reply lets two nodes in.
 *
 * **Does not guarantee** any time bound: a delayed request can be overtaken any number of times until it arrives.
 *
 * **Costs** `2(n − 1)` messages for `n` nodes in 2 rounds: a request to each other node, and a reply from each. No node
 * writes to a disk.
 *
 * | in the paper | here |
 * |---|---|
 * | `Our_Sequence_Number` | `number` |
 * | `Highest_Sequence_Number` | `highest` |
 * | `Requesting_Critical_Section` | `phase` is `waiting` or `holding` |
 * | `Outstanding_Reply_Count` | `awaited`, by name |
 * | `Reply_Deferred` | `deferred` |
 *
 * The paper's program updates the highest number only for received requests. This one includes sent requests too.
 * Otherwise a node could reuse a number repeatedly, and overtake an in-flight request forever.
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | no two nodes are inside concurrently | confirmed, if no reply is duplicated | `enter-once-3`, `one-stops-3`; otherwise `reply-repeated` |
 * | no node starves | confirmed, if every message arrives, no node crashes, and every node leaves | `enter-twice-2`, `enter-once-3`; otherwise `message-lost`, `one-stops-all`, `never-released` |
 * | only received requests are counted | sent requests must be counted too | `enter-twice-2`; otherwise `sabotage-sent-not-counted` |
 *
 * **Differences from the paper.** The number of entries per node is bounded, to keep the state space finite. The
 * paper's section on node failures is not implemented.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { ignore } from "../system/process/process.ts"
import { setOf, withSafetyParameters } from "../system/process/safety-parameters.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The messages of Ricart and Agrawala's algorithm.
 *
 * @category Locks without a server
 */
export const RicartAgrawalaMessage = Schema.TaggedUnion({
  /** A node requests permission to enter. */
  Request: { number: Schema.Int },
  /** A node grants permission. */
  Reply: {},
})

/**
 * A node of Ricart and Agrawala's algorithm. Its inputs are `acquire` and `release`.
 *
 * @param self - its name, which breaks ties between equal request numbers: the lower name goes first.
 * @param others - the names of all other nodes.
 * @param entries - the number of times that it enters.
 *
 * @category Locks without a server
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { ricartAgrawalaNode } from "touchstone/lock"
 *
 * const node = ricartAgrawalaNode("p2", ["p1", "p3"], 1)
 * const inside = { ...node.start.state, phase: "holding", number: 1, highest: 1 } as const
 * const request = { _tag: "Message", message: { _tag: "Request", number: 2 } } as const
 * const reaction = react("p2", node, inside, request, { now: 0, from: "p1" })
 * reaction._tag === "Next" && [reaction.state.deferred, reaction.commands] // => [["p1"], []]
 * ```
 */
export const ricartAgrawalaNode = (self: string, others: ReadonlyArray<string>, entries: number) => {
  wholeNumber("entries", entries)
  const node = machine({
    volatile: {
      /** Its own view of the lock. */
      phase: LockPhase,
      /** The number of its last request. */
      number: Schema.Int,
      /** The highest request number that it has sent or received. */
      highest: Schema.Int,
      /** The nodes whose reply is outstanding. */
      awaited: Schema.Array(Schema.String),
      /** The nodes to reply to when it leaves. */
      deferred: Schema.Array(Schema.String),
      /** The remaining entries. */
      entries: Schema.Int,
    },
    messages: RicartAgrawalaMessage,
  })
  const { broadcast, due, input, next, process, send } = node
  type State = MachineState<typeof node>

  const isEarlier = (state: State, number: number, from: string) =>
    state.number < number || (state.number === number && self < from)
  return process({
    initial: { phase: "idle", number: 0, highest: 0, awaited: [], deferred: [], entries },
    inputs: {
      /** If idle with `entries` left, take `highest + 1` as `number`, send `Request` to all others, and await them. */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.entries === 0) return ignore
        const number = state.highest + 1
        return next(
          { ...state, phase: "waiting", number, highest: number, awaited: others, entries: state.entries - 1 },
          broadcast(others, { _tag: "Request", number }),
        )
      }),
      /** If holding, become idle, send `Reply` to all of `deferred`, and clear it. */
      release: due(input((state) =>
        state.phase === "holding"
          ? next({ ...state, phase: "idle", deferred: [] }, broadcast(state.deferred, { _tag: "Reply" }))
          : ignore
      )),
    },
    receive: {
      /**
       * Raise `highest`. If it is not idle and its own request is earlier, by number and then by name, add the sender
       * to `deferred`. Otherwise respond `Reply`.
       */
      Request: (state, { number }, { from }) => {
        const updated = { ...state, highest: Math.max(state.highest, number) }
        return state.phase !== "idle" && isEarlier(state, number, from)
          ? next({ ...updated, deferred: [...state.deferred, from].toSorted() })
          : next(updated, send(from, { _tag: "Reply" }))
      },
      /** Stop awaiting the sender. After the last one, enter the critical section. */
      Reply: (state, _, { from }) => {
        if (!state.awaited.includes(from)) return ignore
        const awaited = state.awaited.filter((name) => name !== from)
        return next({ ...state, awaited, phase: awaited.length === 0 ? "holding" : "waiting" })
      },
    },
    observed: ["phase", "number", "highest"],
  })
}

/** The processes of `ricartAgrawala`. Its proof uses the same function, with an unknown number of names. */
export const ricartAgrawalaProcesses = <N extends string>(nodes: ReadonlyArray<N>, entries: number) =>
  nodes.map((name) => named(name, ricartAgrawalaNode(name, nodes.filter((other) => other !== name), entries)))

/**
 * A system of nodes `p1`, `p2`, … that run Ricart and Agrawala's algorithm.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} when there are fewer than two nodes, or `entries` is
 *   not a positive integer.
 *
 * @category Locks without a server
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { ricartAgrawala } from "touchstone/lock"
 *
 * const { definition } = ricartAgrawala({ nodes: 3, entries: 1, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["p1", "p2", "p3"]
 * ```
 */
export const ricartAgrawala = <N extends Network>(definition: {
  /** The number of nodes. */
  readonly nodes: number
  /** The number of times that each node requests the lock. */
  readonly entries: number
  /** The network between the processes. */
  readonly network: N
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { entries, faults = {}, network, nodes } = knownOptions("ricartAgrawala", definition, [
    "nodes",
    "entries",
    "network",
    "faults",
  ])
  wholeNumber("nodes", nodes, 2)
  wholeNumber("entries", entries, 1)
  const all = names("p", nodes)
  return system({
    options: definition,
    name: "Ricart–Agrawala",
    processes: ricartAgrawalaProcesses(all, entries)
      .map(({ name, process }) => named(name, withSafetyParameters(process, () => ({ nodes: setOf(all) })))),
    network,
    faults,
  })
}
