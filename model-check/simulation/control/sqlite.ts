/**
 * Notices the connections of `node:sqlite` and better-sqlite3, whose native code opens files unseen.
 *
 * @module
 */
import sqlite from "node:sqlite"
import { checkSqliteConnection } from "../remote/older-data.ts"
import type { Interception } from "./interception.ts"
import { isOwnWork } from "./refusal.ts"

/** A connection changes nothing before one of these is called. */
const USES = ["applyChangeset", "createTagStore", "exec", "prepare"]

/** The connections that have passed the check. Even one that is closed and opened again keeps its file. */
const checked = new WeakSet<object>()

/** Guards the class `Database`, if a module exports one. */
export const guardDatabases = (interception: Interception, exports: unknown): void => {
  const prototype: object = Object(exports).Database?.prototype ?? {}
  for (const key of USES.filter((name) => Object.getOwnPropertyDescriptor(prototype, name)?.configurable)) {
    interception.substitute(prototype, key, (actor, args, original, connection) => {
      if (!checked.has(connection) && !isOwnWork(actor) && checkSqliteConnection(actor)) checked.add(connection)
      return original(...args)
    })
  }
}

/** Guards `node:sqlite`. `addons.ts` finds better-sqlite3. */
export const guardSqlite = (interception: Interception): void => guardDatabases(interception, sqlite)
