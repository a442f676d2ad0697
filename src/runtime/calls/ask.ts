/**
 * Typed operations on a replicated object.
 *
 * @module
 */
import { Data, Effect, Schema } from "effect"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { type Awaitable, awaitable } from "../../model/awaitable.ts"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { statingEffect } from "../node/call-errors.ts"
import type { NodeStopped } from "../node/event-queue.ts"
import { MAIN } from "../node/node-parts.ts"
import type { CallError, ServedNode } from "./serve.ts"
import { mutexOf, partsOf } from "./served-parts.ts"

/**
 * The object's `apply` has thrown, has returned something other than JSON, or has changed the state in an operation that
 * is declared read-only. The operation had no effect.
 *
 * @category Errors
 */
export class OperationFailed extends Data.TaggedError("OperationFailed")<{ readonly message: string }> {
  /** Always `false`. Every error of an operation has this field. */
  readonly mayTakeEffect: boolean = false
}

/**
 * An operation may have taken effect, but its result exceeds `messageBytes`, or the client's session has expired. A retry
 * could execute it twice.
 *
 * @category Errors
 */
export class ResultLost extends Data.TaggedError("ResultLost")<{ readonly message: string }> {
  /** Always `true`. Every error of an operation has this field. */
  readonly mayTakeEffect: boolean = true
}

const isFailed = Schema.is(Schema.TaggedStruct("OperationFailed", { error: Schema.String }))
const isTooLarge = Schema.is(Schema.TaggedStruct("ResultTooLarge", { error: Schema.String }))
const isExpired = Schema.is(Schema.TaggedStruct("SessionExpired", {}))

/**
 * Starts a client of Raft, Multi-Paxos or failover, and returns a function that runs operations on the replicated
 * `object`, which gives their types. Any number of fibers may call it. Their operations run sequentially, so define more
 * clients for concurrency. It also serves primary-backup, chain and Viewstamped replication.
 *
 * An operation whose caller is interrupted may still take effect. The next operation waits for it. Repeat a failed
 * operation only if the error's `mayTakeEffect` is `false`.
 *
 * @category Nodes
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { raftCluster } from "touchstone/replication"
 * import { askOf, inMemoryNetwork, inMemoryStore, serve } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const object = { initial: 0, apply: (sum: number, added: number) => [sum + added, sum + added] as const }
 * const clients = [{ operations: [1, 2], requests: "unbounded" }] as const
 * const counter = raftCluster({ object, servers: ["s1"], clients, seeking: {}, network: unordered() })
 * const sums = Effect.gen(function*() {
 *   const milliseconds = { election: 100, heartbeat: 20, lease: 50 }
 *   const server = yield* serve(counter, { name: "s1", milliseconds, store: inMemoryStore() })
 *   yield* server.begin()
 *   const ask = yield* askOf(yield* serve(counter, { name: "c1", milliseconds: 50, store: inMemoryStore() }), object)
 *   return [yield* ask(1), yield* ask(2)]
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(sums), inMemoryNetwork())) // => [1, 3]
 * ```
 */
export const askOf = <S, Operation, Result>(
  client: ServedNode<{ readonly waiting: boolean }, unknown, "ask">,
  _object: SequentialObject<S, Operation, Result>,
): Awaitable<
  (operation: Operation) => Awaitable<Result, OperationFailed | ResultLost | CallError>,
  NodeStopped | InvalidDefinition
> => {
  const mutex = mutexOf(client, MAIN)
  // If sessions never expire, a result with that tag is the object's own.
  const canExpire = partsOf(client)?.process.receive["SessionExpired"] !== undefined
  const ask = Effect.fnUntraced(function*(operation: Operation) {
    const request = client.request("ask", { operation })
    const result = yield* mutex.withPermit(request.pipe(
      // The client may still be busy for an interrupted caller, or repeat a request from before its restart.
      Effect.catchTag("InputIgnored", () => Effect.andThen(client.until(({ waiting }) => !waiting), request)),
      Effect.catchTag(
        "InputIgnored",
        () =>
          invalid(`${client.name} accepts no further operation; raise its requests, and call it only through askOf`),
      ),
    ))
    if (isFailed(result)) return yield* new OperationFailed({ message: result.error })
    if (isTooLarge(result)) return yield* new ResultLost({ message: result.error })
    if (!canExpire || !isExpired(result)) return result as Result
    return yield* new ResultLost({
      message: `the session of ${client.name} has expired, and the operation may have been executed; raise maxSessions`,
    })
  }, statingEffect(partsOf(client), MAIN))
  return awaitable(Effect.as(client.begin(), (operation: Operation) => awaitable(ask(operation))))
}
