/**
 * Records in shared memory which model function a worker is calling, so that the supervisor can name one that hangs.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"

/** The shared memory of one worker. */
export interface CallLog {
  /** The offset in `names` of the function that is running, or 0; and the total number of calls. */
  readonly words: Int32Array
  /** The names of functions that have been called: for each, its length and then its UTF-16 code units. */
  readonly names: Uint16Array
}

const [RUNNING, CALLS] = [0, 1]

/** A longer name is truncated. */
const MAX_NAME_LENGTH = 1_000

/** An empty log, with room for names of `length` characters in all. */
export const callLog = (length = 2 ** 18): CallLog => ({
  words: new Int32Array(new SharedArrayBuffer(8)),
  names: new Uint16Array(new SharedArrayBuffer(2 * length)),
})

/** Returns the `onCall` option that writes to a log. It runs for each call, so it allocates only for a new name. */
export const logging = ({ names, words }: CallLog): (call: ModelCall) => () => void => {
  const offsets = new Map<ModelCall["kind"], Map<string, number>>()
  let end = 1
  const append = ({ kind, name }: ModelCall): number => {
    const text = `${kind} ${name}`.slice(0, MAX_NAME_LENGTH)
    if (end + 1 + text.length > names.length) {
      offsets.clear()
      end = 1
    }
    const offset = end
    names[end++] = text.length
    for (let at = 0; at < text.length; at++) names[end++] = text.charCodeAt(at)
    offsets.set(kind, (offsets.get(kind) ?? new Map<string, number>()).set(name, offset))
    return offset
  }
  const returned = (): void => {
    words[RUNNING] = 0
  }
  return (call) => {
    words[RUNNING] = offsets.get(call.kind)?.get(call.name) ?? append(call)
    words[CALLS] = words[CALLS] + 1
    return returned
  }
}

/** A number that changes with each call. */
export const callCount = ({ words }: CallLog): number => Atomics.load(words, CALLS)

/** The function that is running, such as `action prepare`, if any. */
export const runningFunction = ({ names, words }: CallLog): string | undefined => {
  const offset = Atomics.load(words, RUNNING)
  if (offset === 0) return undefined
  return String.fromCharCode(...names.subarray(offset + 1, offset + 1 + names[offset]))
}
