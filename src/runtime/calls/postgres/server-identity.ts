/**
 * Tells PostgreSQL servers apart. Another server has none of a participant's prepared transactions, and a commit would
 * take that for its own earlier success.
 *
 * @module
 */
import { Effect, type Scope } from "effect"
import type { InvalidDefinition } from "../../../model/errors.ts"
import { invalid } from "../../../model/validation/definition.ts"
import { type PostgresFailed, query, type Session, sessionOf, type SessionPool } from "./sessions.ts"

/** The system identifier of a server, which its physical replicas share. */
export const serverIdOf = (session: Session): Effect.Effect<string, PostgresFailed> =>
  Effect.map(query(session, "select system_identifier::text as id from pg_control_system()"), ({ rows }) => rows[0].id)

/** Like `sessionOf`, but rejects a new connection to another server, as after a change of a DNS record or a proxy. */
export const sessionsOn = (server: string, name: string) => {
  const verified = new WeakSet<Session>()
  return Effect.fnUntraced(function*<S extends Session>(
    pool: SessionPool<S>,
  ): Effect.fn.Return<S, InvalidDefinition | PostgresFailed, Scope.Scope> {
    const session = yield* sessionOf(pool)
    if (!verified.has(session) && (yield* serverIdOf(session)) !== server) {
      return yield* invalid(
        `${name} now reaches another PostgreSQL server than at its start; restore the address, or restart ${name} ` +
          "once all its transactions are finished",
      )
    }
    verified.add(session)
    return session
  })
}
