import { PgClient } from "@effect/sql-pg"
import { Effect, ManagedRuntime, Redacted } from "effect"

const runtime = ManagedRuntime.make(PgClient.layer({ url: Redacted.make(process.env["DATABASE_URL"]!) }))

const transaction = (isFixed: boolean) =>
  PgClient.PgClient.use((sql) =>
    sql.withTransaction(Effect.gen(function*() {
      const [row] = yield* sql<{ balance: number }>`select * from wallet ${sql.literal(isFixed ? "for update" : "")}`
      yield* sql`update wallet set balance = ${row.balance + 10}` // lost update
    }))
  )

export const deposit = (isFixed: boolean): Promise<void> => runtime.runPromise(transaction(isFixed))

export const query = (text: string): Promise<unknown> =>
  runtime.runPromise(PgClient.PgClient.use((sql) => sql.unsafe(text)))
