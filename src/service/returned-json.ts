/**
 * Validation of the data that a user's callback gives a service to store or send.
 *
 * @module
 */
import { Schema } from "effect"
import { synchronous } from "../model/caught-error.ts"

const isJson: (value: unknown) => value is Schema.Json = Schema.is(Schema.Json)

/**
 * Passes on the return value of a callback. Call it within `tryCallback`: the runtime would otherwise reject the whole
 * step on every retry, and the request would never end.
 *
 * @throws TypeError if it is not JSON.
 */
export const returnedJson = (callback: string, returned: unknown): Schema.Json => {
  const value = synchronous(callback, returned)
  if (isJson(value)) return value
  throw new TypeError(
    `the returned data is not JSON; ${callback} must return no undefined, NaN, Infinity, bigint or class instance in it`,
  )
}
