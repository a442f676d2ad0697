/**
 * A program with one connection, and a buffer that a timer of the module flushes.
 *
 * @module
 */
import { Pool } from "pg"

const pool = new Pool({ connectionString: process.env["DATABASE_URL"], max: 1 })
let buffered = 0

export const add = (n: number): Promise<unknown> => pool.query("update counter set n = n + $1", [n])
export const addLater = (n: number): number => buffered += n

setTimeout(() => add(buffered), 100)
