/**
 * A program with one connection, and a buffer that a timer of the module flushes.
 *
 * @module
 */
import pg from "pg"

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"], max: 1 })
let buffered = 0

export const add = (n: number): Promise<unknown> => pool.query("update counter set n = n + $1", [n])
export const addLater = (n: number): number => buffered += n

setTimeout(() => add(buffered), 100)
