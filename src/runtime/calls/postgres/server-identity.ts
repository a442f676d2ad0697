/**
 * Tells PostgreSQL servers apart. Another server has none of a participant's prepared transactions, and a commit would
 * take that for its own earlier success.
 *
 * @module
 */
import { Effect } from "effect"
import type { InvalidDefinition } from "../../../model/errors.ts"
import { invalid } from "../../../model/validation/definition.ts"
import { type PostgresFailed, query, type Session } from "./sessions.ts"

const IDENTIFIER = "system_identifier::text as id from pg_control_system()"

/** The system identifier of a server, which its physical replicas share. */
export const serverIdOf = (session: Session): Effect.Effect<string, PostgresFailed> =>
  Effect.map(query(session, `select ${IDENTIFIER}`), ({ rows }) => rows[0].id)

/** Evaluates an SQL expression, and fails unless the participant's own server has done so. */
export type Evaluate = (session: Session, expression: string) => Effect.Effect<any, InvalidDefinition | PostgresFailed>

/** Checks the server in each statement, since a pooler keeps its clients' connections when its target changes. */
export const evaluateOn = (server: string, name: string): Evaluate =>
  Effect.fnUntraced(function*(session, expression) {
    const { rows: [{ id, value }] } = yield* query(session, `select (${expression}) as value, ${IDENTIFIER}`)
    if (id === server) return value
    return yield* invalid(
      `${name} now reaches another PostgreSQL server than at its start; restore the address, or restart ${name} ` +
        "once all its transactions are finished",
    )
  })
