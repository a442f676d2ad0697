/**
 * The client that a vote borrows. An ORM treats a client as its own: if it committed, an aborted transaction would keep its
 * changes, and if it released the client, two votes would share a transaction.
 *
 * @module
 */
import { Effect, Predicate } from "effect"
import type { InvalidDefinition } from "../../../model/errors.ts"
import { invalid } from "../../../model/validation/definition.ts"
import { type PostgresFailed, request, type Session } from "./sessions.ts"
import { endsTransaction } from "./transaction-control.ts"

const NESTED = "prepare already runs in a transaction, and must not end it. Remove COMMIT, ROLLBACK or the ORM's " +
  "transaction(…), and run the statements directly; return false to abort, or use a SAVEPOINT to undo some of them"

const RETURNED =
  "the client of prepare was used after prepare had returned; await each statement, and do not keep the client"

/** Fails a call of `query` as `pg` does: through its query object, such as a cursor, its callback, or its promise. */
const failQuery = (session: Session, [config, ...rest]: ReadonlyArray<any>, error: Error): unknown => {
  const callback = [...rest, config?.callback].find(Predicate.isFunction)
  if (typeof config?.submit === "function") {
    config.callback ??= callback
    process.nextTick(() => config.handleError(error, Reflect.get(session, "connection")))
    return config
  }
  return callback === undefined ? Promise.reject(error) : process.nextTick(callback, error)
}

/** Runs `work` with a client that ignores `release`, cannot end its transaction, and rejects all queries afterwards. */
export const lend = Effect.fnUntraced(function*<S extends Session, A>(
  session: S,
  work: (client: S) => PromiseLike<A>,
): Effect.fn.Return<A, InvalidDefinition | PostgresFailed> {
  let refusal: string | undefined
  const guarded = {
    release: () => {},
    query: (...args: ReadonlyArray<any>): unknown => {
      const text = args[0]?.text ?? args[0]
      if (typeof text === "string" && endsTransaction(text)) refusal ??= NESTED
      return refusal === undefined
        ? Reflect.apply(session.query, session, args)
        : failQuery(session, args, invalid(refusal))
    },
  }
  // Code that wraps `query`, to log it for example, must change only its own client.
  const ownerOf = (key: PropertyKey): object => Object.hasOwn(guarded, key) ? guarded : session
  const client = new Proxy(session, {
    get: (_, key) => Reflect.get(ownerOf(key), key),
    set: (_, key, value) => Reflect.set(ownerOf(key), key, value),
  })
  const exit = yield* Effect.exit(request(() => work(client)))
  // The work may have caught the refusal, or replaced it with an error of its own.
  if (refusal !== undefined) return yield* invalid(refusal)
  refusal = RETURNED
  return yield* exit
})
