/**
 * The footprints of statements. A table has several parts for each process, of which a read uses one, and a part for its
 * row locks. A write uses them all. So reads commute, even those that one process has sent concurrently, and the steps
 * that use one part are still totally ordered.
 *
 * @module
 */
import type { Footprint } from "./happens-before.ts"

/** `lock` is a read that takes or tests row locks, or a write that is not committed yet. */
interface PlainUse {
  /** A relation, or other state that the reduction treats like one. Its name must be the same in all executions. */
  readonly table:
    | `table ${string}`
    | "postgres"
    | "redis"
    | "redis connections"
    | `${"session" | "borrower" | "redis client" | "redis server"} ${number}`
  readonly how: "read" | "lock" | "write"
}

/**
 * `borrow` may take a connection from a pool, and `lend` changes which one it would get. The two conflict with each
 * other, but neither conflicts with itself.
 */
export type TableUse = PlainUse | "borrow" | "lend"

/** Even a query without tables may see the effect of an opaque one. */
export const SERVER: TableUse = { table: "postgres", how: "read" }

/** The uses of an opaque request to PostgreSQL. Like any other, it commutes with the code of clients, and with Redis. */
export const OPAQUE: ReadonlyArray<TableUse> = [{ table: "postgres", how: "write" }]

/**
 * The order of the writes to a shared Redis connection decides that of the commands, and of their replies. This
 * conflicts with a write to any connection.
 */
export const REDIS_WRITE: ReadonlyArray<TableUse> = [{ table: "redis connections", how: "write" }]

/** Whether a use is part of a client's write to Redis. */
export const isRedisWrite = (use: TableUse): boolean => typeof use === "object" && use.table === "redis connections"

/** The parts of a table for each process. Two reads that get the same one conflict, which only costs executions. */
const READERS = 64

const plainUses = (use: TableUse, process: number, processes: number): Array<PlainUse> => {
  if (use === "borrow") return [{ table: `borrower ${process}`, how: "write" }]
  if (use !== "lend") return [use]
  return Array.from({ length: processes }, (_, other) => ({ table: `borrower ${other}`, how: "read" }))
}

/**
 * The parts of the memory that pooled processes share, which follow those of the processes. Like a table, it has one
 * for each process. Without a process, this returns all of them.
 */
export const memoryOf = (processes: number, process?: number): Footprint =>
  (process === undefined ? (1n << BigInt(processes)) - 1n : 1n << BigInt(process)) << BigInt(processes + 1)

/** The parts of all tables, which come last. */
export const allTables = (processes: number): Footprint => -1n << BigInt(2 * (processes + 1))

/** Numbers the tables of a search. */
export class TableParts {
  readonly #indices = new Map<PlainUse["table"], number>()

  /** @param call - a number for the step's call that is the same in equivalent executions. */
  footprintOf(uses: ReadonlyArray<TableUse>, process: number, processes: number, call: number): Footprint {
    const width = processes * READERS + 1
    const read = 2n << BigInt(process * READERS + (call >>> 0) % READERS)
    const parts = { read, lock: read | 1n, write: (1n << BigInt(width)) - 1n }
    return uses.flatMap((use) => plainUses(use, process, processes)).reduce((all, { how, table }) => {
      const index = this.#indices.getOrInsertComputed(table, () => this.#indices.size + 2)
      return all | parts[how] << BigInt(index * width)
    }, 0n)
  }
}
