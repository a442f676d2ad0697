/**
 * Notices the connections of `node:sqlite` and better-sqlite3, whose native code opens files unseen.
 *
 * @module
 */
import sqlite from "node:sqlite"
import { checkSqliteConnection, refusalOfChange } from "../remote/older-data.ts"
import type { Interception } from "./interception.ts"
import { isOwnWork } from "./refusal.ts"

/** A connection changes nothing before one of these is called. */
const USES = ["applyChangeset", "createTagStore", "exec", "prepare"]

/** The connections that have passed the check. Even one that is closed and opened again keeps its file. */
const checked = new WeakSet<object>()

const guardConnections = (interception: Interception, prototype: object): void => {
  for (const key of USES.filter((name) => Object.getOwnPropertyDescriptor(prototype, name)?.configurable)) {
    interception.substitute(prototype, key, (actor, args, original, connection) => {
      if (!checked.has(connection) && !isOwnWork(actor) && checkSqliteConnection(actor)) checked.add(connection)
      return original(...args)
    })
  }
}

/** Guards `node:sqlite`. */
export const guardSqlite = (interception: Interception): void =>
  guardConnections(interception, sqlite.DatabaseSync.prototype)

/** Guards an addon, if it is better-sqlite3. */
export const guardBetterSqlite = (interception: Interception, exports: unknown): void => {
  const prototype: object = Object(exports).Database?.prototype ?? {}
  guardConnections(interception, prototype)
  if (!Object.getOwnPropertyDescriptor(prototype, "backup")?.configurable) return
  interception.substitute(prototype, "backup", (actor, args, original) => {
    const isOverwriting = typeof args[2] === "string" && !isOwnWork(actor)
    const error = isOverwriting ? refusalOfChange(actor, { file: args[2], unlinks: false }) : undefined
    if (error !== undefined) throw error
    return original(...args)
  })
}
