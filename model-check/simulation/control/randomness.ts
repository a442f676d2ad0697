/**
 * Repeatable randomness: `Math.random`, and the generators of `node:crypto` and Web Crypto.
 *
 * @module
 */
import nodeCrypto from "node:crypto"
import type { Actor } from "../base/actor.ts"
import { callingPackage } from "../base/source-place.ts"
import { programOf } from "../remote/program.ts"
import { wallClock } from "./clocks.ts"
import type { Interception } from "./interception.ts"

/** Unlike an id, such a number typically decides something: a delay, a server, a sample. */
const fraction = (actor: Actor): number => {
  actor.environment.drewNumber()
  return (actor.random() * 2 ** 21 + (actor.random() >>> 11)) / 2 ** 53
}

/** This many consecutive numbers for one place in a package fill a buffer, from which it cuts ids. */
const BUFFER_DRAWS = 200

const buffers = new Set<string>()
const streaks = new WeakMap<Actor, { readonly place: string; readonly length: number }>()

/**
 * Whether a package fills a buffer during `world.load`. It outlives the execution, and so may its ids, as those
 * that a container gives to the classes of other packages. With the same numbers in each setup, they would collide.
 */
const fillsBuffer = (actor: Actor): boolean => {
  const isLoading = programOf(actor)?.isStarted === false && !actor.environment.isScheduling
  const place = isLoading ? callingPackage()?.place : undefined
  if (place === undefined) return false
  const streak = streaks.get(actor)
  const length = streak?.place === place ? streak.length + 1 : 1
  streaks.set(actor, { place, length })
  if (length >= BUFFER_DRAWS) buffers.add(place)
  return buffers.has(place)
}

/** Fewer random bytes than this are a number, or an id that can collide. */
const ID_BYTES = 8

/** `offset` and `size` count elements, as in `randomFillSync`. */
const fill = <A extends ArrayBufferView | ArrayBuffer>(actor: Actor, target: A, offset = 0, size?: number): A => {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target)
  const width = (target as { readonly BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1
  const end = size === undefined ? bytes.length : (offset + size) * width
  if (end - offset * width < ID_BYTES) actor.environment.drewNumber()
  for (let index = offset * width; index < end; index++) bytes[index] = actor.random()
  return target
}

const uuid = (actor: Actor, version: 4 | 7): string => {
  const bytes = fill(actor, Buffer.alloc(16))
  if (version === 7) bytes.writeUIntBE(wallClock(actor), 0, 6)
  bytes[6] = bytes[6] & 0x0f | version << 4
  bytes[8] = bytes[8] & 0x3f | 0x80
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")
}

/** Gives each actor its own repeatable random values. */
export const interceptRandomness = (interception: Interception): void => {
  /** A generator that returns its result, or passes it to a callback in a later turn. */
  const generator = (name: string, generate: (actor: Actor, ...args: Array<any>) => unknown): void =>
    interception.substitute(nodeCrypto, name, (actor, args) => {
      const callback = typeof args.at(-1) === "function" ? args.pop() : undefined
      const result = generate(actor, ...args)
      return callback === undefined ? result : void setImmediate(callback, null, result)
    })

  interception.substitute(Math, "random", (actor, _, original) => fillsBuffer(actor) ? original() : fraction(actor))
  interception.substitute(crypto, "randomUUID", (actor) => uuid(actor, 4))
  interception.substitute(crypto, "getRandomValues", (actor, [target]) => fill(actor, target))
  generator("randomUUID", (actor) => uuid(actor, 4))
  generator("randomUUIDv7", (actor) => uuid(actor, 7))
  generator("randomBytes", (actor, size) => fill(actor, Buffer.alloc(size)))
  generator("randomFill", fill)
  generator("randomFillSync", fill)
  generator("randomInt", (actor, first, second) => {
    const [min, max] = second === undefined ? [0, first] : [first, second]
    if (!(min < max)) throw new RangeError(`randomInt needs min < max, but got ${min} and ${max}`)
    return min + Math.floor(fraction(actor) * (max - min))
  })
}
