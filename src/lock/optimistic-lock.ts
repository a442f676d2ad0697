/**
 * # Optimistic lock
 *
 * Optimistic concurrency control, in which no client waits. A client reads a record, computes, and writes with a
 * compare-and-set that succeeds only if the record is unchanged. On a conflict, the client retries with the current
 * value. Follows Kung and Robinson, *On Optimistic Methods for Concurrency Control* (ACM TODS 6(2), 1981), for a single
 * record whose read set is validated by its version. HTTP's `If-Match` with an entity tag (RFC 9110, section 13.1.1)
 * and the version columns of object-relational mappers work in the same way. `docs/protocols/optimistic-lock.md` draws
 * its runs, and explains why it works.
 *
 * **Guarantees.** No update is lost: each acknowledged update is applied exactly once, and every other at most once. A
 * write is rejected only because another succeeded, so the competing clients cannot all give up.
 *
 * **Assumes** that the store compares and writes atomically, persists the record, and never reuses a version. If writes
 * are never duplicated, messages may be lost and any process may crash. If they can be duplicated, the acknowledgement
 * must arrive first, so it must not be overtaken, lost, or left unsent by a crash of the store: the duplicate is rejected
 * because of the original, and a client that sees only the rejection applies its update again. So does a client that
 * restarts without knowing that it has run before. A client has no timeout, so it finishes only if it gets a response.
 *
 * **Liveness.** If each client updates once, has as many attempts as there are clients, and gets every response, then
 * all succeed unless they crash. `all-succeed-6` checks that exhaustively for six clients, of which one may crash.
 *
 * **Does not guarantee** that a given client ever succeeds. One whose reads are always stale by the time it writes
 * *starves*, and more contention wastes more work. If the response to a write is lost, the client does not know whether
 * the write took effect. Resending it is harmless, but a rejection then proves nothing.
 *
 * **Costs** 4 messages in 4 rounds (read, value, compare-and-set, response), plus 2 messages per conflict. There is one
 * forced write.
 *
 * | the store compares | result |
 * |---|---|
 * | the version | no update is lost |
 * | the value | a duplicated write is applied twice if another client has restored the old value in between (the *ABA problem*) |
 * | nothing | if two clients read the same value, the later write overwrites the earlier (a *lost update*) |
 *
 * A restored value is harmless only if the client computes from the value alone and its writes are never duplicated.
 * The best-known counterexample compares the head of a linked list whose tail has changed.
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | a client retries after a conflict, and no update is lost | confirmed, if versions are compared | `conflict-3`; otherwise `lost-update`, `aba` |
 * | one of the competing clients succeeds | confirmed | `conflict-3`; otherwise `sabotage-nobody-succeeds` |
 * | a transaction may starve | confirmed: a client that conflicts repeatedly never succeeds, but it does once the contention ends | `starves`; `undisturbed-in-the-end-2` |
 *
 * **Differences from the paper.** The number of attempts is bounded, to keep the state space finite. Writes and
 * responses carry the attempt number, so that a duplicated response is not mistaken for that of a later attempt.
 *
 * | here | Kung and Robinson |
 * |---|---|
 * | `Read`, `Current` | the read phase |
 * | `CompareAndSet` | the validation and write phases, in one critical section |
 * | the store's `version` | the transaction number counter, *tnc* |
 * | the `version` in `read` | *start tn* |
 * | `Refused`, and the next attempt | validation fails, and the transaction is backed up |
 *
 * @module
 */
import { Schema } from "effect"
import { ignore } from "../system/process/process.ts"
import { machine } from "../system/process/shipped-machine.ts"

/**
 * The part of the record that a store compares before it writes.
 *
 * @category Database locks
 */
export const OptimisticComparison = Schema.Literals(["version", "value", "nothing"])
/**
 * The type of {@link OptimisticComparison}.
 *
 * @category Database locks
 */
export type OptimisticComparison = typeof OptimisticComparison.Type

/**
 * The messages of an optimistic lock.
 *
 * @category Database locks
 */
export const OptimisticLockMessage = Schema.TaggedUnion({
  /** Requests the record. */
  Read: {},
  /** The current content of the record. */
  Current: { value: Schema.Int, version: Schema.Int },
  /** Writes `value` if the record still matches what the client read. */
  CompareAndSet: {
    attempt: Schema.Int,
    read: Schema.Struct({ value: Schema.Int, version: Schema.Int }),
    value: Schema.Int,
  },
  /** The write of this attempt succeeded. */
  Written: { attempt: Schema.Int },
  /** The write of this attempt was rejected. The response carries the current record. */
  Refused: { attempt: Schema.Int, value: Schema.Int, version: Schema.Int },
})

/**
 * A store with one record, a number that starts at 0.
 *
 * @param compares - the part of the record that must be unchanged since the client read it.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { optimisticStore } from "touchstone/lock"
 *
 * const store = optimisticStore("version")
 * const stale = { attempt: 0, read: { value: 0, version: 0 }, value: 1 }
 * const reaction = react(
 *   "store",
 *   store,
 *   { value: 7, version: 3 },
 *   { _tag: "Message", message: { _tag: "CompareAndSet", ...stale } },
 *   { now: 0, from: "c1" },
 * )
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "c1", message: { _tag: "Refused", attempt: 0, value: 7, version: 3 } }]
 * ```
 */
export const optimisticStore = (compares: OptimisticComparison) => {
  const { next, process, send } = machine({
    durable: {
      /** The content of the record. */
      value: Schema.Int,
      /** The number of writes. */
      version: Schema.Int,
    },
    messages: OptimisticLockMessage,
  })
  return process({
    initial: { value: 0, version: 0 },
    receive: {
      /** Respond `Current` with the record. */
      Read: (record, _, { from }) => next(record, send(from, { _tag: "Current", ...record })),
      /**
       * If the field that it `compares` is still as in `read`, or it compares `nothing`, store the value, increment
       * `version`, and respond `Written`. Otherwise respond `Refused` with the record.
       */
      CompareAndSet: (record, { attempt, read, value }, { from }) =>
        compares === "nothing" || read[compares] === record[compares]
          ? next({ value, version: record.version + 1 }, send(from, { _tag: "Written", attempt }))
          : next(record, send(from, { _tag: "Refused", attempt, ...record })),
    },
  })
}

/**
 * The phase of a client: `reading`, then `writing` until it receives a response. It ends as `updated`, or as `givenUp`
 * if all its writes were rejected. After a crash, the outcome is `unknown`.
 *
 * @category Database locks
 */
export const OptimisticPhase = Schema.Literals(["reading", "writing", "updated", "givenUp", "unknown"])
/**
 * The type of {@link OptimisticPhase}.
 *
 * @category Database locks
 */
export type OptimisticPhase = typeof OptimisticPhase.Type

/**
 * A client that adds a number to the record once, starting immediately.
 *
 * @param update - the number to add.
 * @param maxAttempts - the maximum number of writes before it gives up.
 */
export const optimisticClient = (store: string, update: number, maxAttempts: number) => {
  const { next, process, send } = machine({
    volatile: {
      /** The progress or the outcome of its update. */
      phase: OptimisticPhase,
      /** The number of its rejected writes, which is also the current attempt number. */
      refusals: Schema.Int,
    },
    messages: OptimisticLockMessage,
  })
  const write = (attempt: number, { value, version }: { readonly value: number; readonly version: number }) =>
    send(store, { _tag: "CompareAndSet", attempt, read: { value, version }, value: value + update })
  return process({
    initial: { phase: "reading", refusals: 0 },
    /** Send `Read`. */
    start: (state) => next(state, send(store, { _tag: "Read" })),
    receive: {
      /**
       * If `reading`, enter `writing`, and send `CompareAndSet` for attempt 0, with the record as `read` and its value
       * plus `update`.
       */
      Current: (state, record) =>
        state.phase === "reading" ? next({ ...state, phase: "writing" }, write(state.refusals, record)) : ignore,
      /** If `writing` and `attempt = refusals`, enter `updated`. */
      Written: (state, { attempt }) =>
        state.phase === "writing" && attempt === state.refusals ? next({ ...state, phase: "updated" }) : ignore,
      /**
       * If `writing` and `attempt = refusals`, increment `refusals`. If they reach `maxAttempts`, enter `givenUp`.
       * Otherwise send `CompareAndSet` for the new attempt, based on the returned record.
       */
      Refused: (state, { attempt, value, version }) => {
        if (state.phase !== "writing" || attempt !== state.refusals) return ignore
        const refusals = state.refusals + 1
        return refusals < maxAttempts
          ? next({ ...state, refusals }, write(refusals, { value, version }))
          : next({ phase: "givenUp", refusals })
      },
    },
    /** Enter `unknown`, and stop: it cannot know whether its write took effect. */
    restart: (state) => next({ ...state, phase: "unknown" }),
    observed: ["phase", "refusals"],
  })
}
