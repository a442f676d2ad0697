import { PgClient } from "@effect/sql-pg"
import { Effect, ManagedRuntime, Redacted, Scheduler } from "effect"

const runtime = ManagedRuntime.make(PgClient.layer({ url: Redacted.make(process.env["DATABASE_URL"]!) }))

let options: Effect.RunOptions = {}

/** Preemptions need hundreds of executions. The simulation leaves the fibers of another scheduler alone. */
export const stopPreempting = (): void => void (options = { scheduler: new Scheduler.MixedScheduler() })

const transaction = (isFixed: boolean) =>
  PgClient.PgClient.use((sql) =>
    sql.withTransaction(Effect.gen(function*() {
      const [row] = yield* sql<{ balance: number }>`select * from wallet ${sql.literal(isFixed ? "for update" : "")}`
      yield* sql`update wallet set balance = ${row.balance + 10}` // lost update
    }))
  )

export const deposit = (isFixed: boolean): Promise<void> => runtime.runPromise(transaction(isFixed), options)

export const query = (text: string): Promise<unknown> =>
  runtime.runPromise(PgClient.PgClient.use((sql) => sql.unsafe(text)), options)
