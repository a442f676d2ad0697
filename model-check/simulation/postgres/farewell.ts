/**
 * The last message of a session that the server ends, as after `pg_terminate_backend`.
 *
 * @module
 */
import { EventEmitter } from "node:events"
import type { Connection } from "./driver.ts"

const FIELDS = "SFATAL\0VFATAL\0C57P01\0Mterminating connection due to administrator command\0\0"

/** An `ErrorResponse`. Its length includes the four bytes that hold it. */
export const FAREWELL: Buffer = Buffer.concat([
  Buffer.from("E"),
  Buffer.of(0, 0, 0, FIELDS.length + 4),
  Buffer.from(FIELDS),
])

/**
 * Lets the user's copy of `pg` parse an `ErrorResponse`, since programs test for its class `DatabaseError`, which a pool does
 * not expose. There is no result for a native client, which has no parser.
 */
export const parsedError = (connection: Connection | undefined, bytes: Buffer): Error | undefined => {
  let error: Error | undefined
  const stream = new EventEmitter()
  connection?.once("errorMessage", (parsed) => error = parsed).attachListeners(stream)
  stream.emit("data", bytes)
  return error
}
