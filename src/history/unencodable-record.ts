/**
 * Explains a value that the check of a history cannot compare. The encoder knows the value, but not where it came from.
 *
 * @module
 */
import { UnencodableValue } from "../model/errors.ts"
import { encode } from "../model/values/encoding.ts"
import { show } from "../model/values/show.ts"
import { attempt, replaced } from "./mutated-value.ts"

/** An operation, and its result if it has one. */
interface Suspect {
  readonly operation: unknown
  readonly result?: unknown
}

/** The part of a history that holds a value. */
interface Source {
  readonly operation: unknown
  readonly isResult: boolean
}

/** `show` would print the raw bytes of a `Buffer`. The replacement fails for a circular value. */
const printable = (value: unknown): unknown =>
  attempt(() => replaced(value, (part) => part instanceof Uint8Array ? new Uint8Array(part) : undefined)) ?? value

class UnencodableRecord extends UnencodableValue {
  /** Undefined if no operation or result is known to hold the value. */
  readonly source: Source | undefined

  constructor({ reason, value }: UnencodableValue, source: Source | undefined) {
    super({ value, ...reason !== undefined && { reason } })
    this.source = source
  }

  override get message(): string {
    const { reason = "is not plain data", source, value } = this
    const place = source === undefined
      ? "a state or a result of the sequential object"
      : `the ${source.isResult ? "result of" : "operation"} ${show(printable(source.operation))}`
    return `cannot compare ${place}: ${value} ${reason}; use plain data instead, such as a hex string for bytes, ` +
      "an ID for a handle, or an object literal or a Schema.Class for another instance"
  }
}

const failsWith = (error: UnencodableValue, value: unknown): boolean => {
  try {
    encode(value)
    return false
  } catch (other) {
    return other instanceof UnencodableValue && other.value === error.value && other.reason === error.reason
  }
}

/** Runs a check. If it throws {@link UnencodableValue}, the error names the first suspect that holds such a value. */
export const locatingUnencodable = <A>(check: () => A, suspects: () => Iterable<Suspect>): A => {
  try {
    return check()
  } catch (error) {
    // The model behind an object names its own variable.
    if (!(error instanceof UnencodableValue) || error.variable !== undefined) throw error
    for (const { operation, result } of suspects()) {
      if (failsWith(error, operation)) throw new UnencodableRecord(error, { operation, isResult: false })
      if (failsWith(error, result)) throw new UnencodableRecord(error, { operation, isResult: true })
    }
    throw new UnencodableRecord(error, undefined)
  }
}
