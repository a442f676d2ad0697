/**
 * The tables that one call of a user's function receives and returns, in a model whose tables are split (`parts.ts`).
 *
 * A plain object is a proxy, which reads a part only when the function accesses it. An array or a Map is a real one,
 * and holds such proxies. If the function returns one of these objects in its old place, nothing in it has changed, so
 * it is neither read nor written. This is how `rows.map(…)` and `{ ...rows, [id]: row }` come to touch a single row.
 *
 * Each call gets new objects, because user code may cache results by identity. Whatever a proxy cannot do in the same
 * way as frozen data ends the split search, even if the function catches the error.
 *
 * @module
 */
import { hasExtraProperties, hasOnlyEnumerableStrings, hasOwnData, isPlain } from "../../../src/model/values/plain.ts"
import { INSPECTABLE } from "../memo/views.ts"
import { frozenMap } from "../state/snapshot.ts"
import { type Fields, mapChildren, type Part } from "./parts.ts"

/** What the calls of one split model share. */
export interface Session {
  /** The call that is running, or has run last. */
  current: LazyTables | undefined
  /** Set for good once a function has done something that split tables do not support. */
  isUnsupported: boolean
}

/** Ends a call, and with it the split search. */
export const unsupported = (session: Session): never => {
  session.isUnsupported = true
  throw new TypeError("this operation needs the whole table")
}

/** `console.log` and `inspect` bypass the traps of a proxy, and find its target's method for printing. */
const TARGET = Object.create(INSPECTABLE) as object

/** Whether a value is a container of this kind, with no other property that a copy of its entries would lose. */
const isContainer = (kind: Part["kind"], value: unknown): boolean => {
  if (kind === "object") return isPlain(value) && hasOnlyEnumerableStrings(value)
  if (kind === "map") {
    return value instanceof Map && Object.getPrototypeOf(value) === Map.prototype && !hasOwnData(value)
  }
  return Array.isArray(value) && Object.getPrototypeOf(value) === Array.prototype && !hasExtraProperties(value)
}

const has = (frame: object, key: unknown): boolean =>
  frame instanceof Map ? frame.has(key) : Object.hasOwn(frame, key as string)

/** The traps of the proxy for a plain object. */
class Traps implements ProxyHandler<object> {
  readonly #tables: LazyTables
  readonly #part: Part

  constructor(tables: LazyTables, part: Part) {
    this.#tables = tables
    this.#part = part
  }

  get(_: object, key: string | symbol): unknown {
    const child = this.#part.children.get(key)
    if (child === undefined) return this.#frame[key as string]
    // An absent leaf holds `undefined`, so the frame need not be read.
    const mayRead = child.isRequired || child.kind === "leaf" || Object.hasOwn(this.#frame, key)
    return mayRead ? this.#tables.value(child) : undefined
  }

  has(_: object, key: string | symbol): boolean {
    return this.#part.children.get(key)?.isRequired === true || key in this.#frame
  }

  ownKeys(): Array<string> {
    return Object.keys(this.#frame)
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (!Object.hasOwn(this.#frame, key)) return undefined
    return { value: this.get(target, key), writable: false, enumerable: true, configurable: true }
  }

  getPrototypeOf(): object {
    return Object.prototype
  }

  reject(): never {
    return unsupported(this.#tables.session)
  }

  get #frame(): Fields {
    return this.#tables.frame(this.#part) as Fields
  }
}

for (const trap of ["set", "defineProperty", "deleteProperty", "setPrototypeOf", "isExtensible", "preventExtensions"]) {
  Reflect.set(Traps.prototype, trap, Reflect.get(Traps.prototype, "reject"))
}

/** The tables of one call. */
export class LazyTables {
  /** The state of the split model, which records the reads. */
  readonly state: Fields
  readonly session: Session
  /** By slot: the objects that the function has received, and the frames that it has read. */
  readonly #given: Array<object | undefined> = []
  readonly #frames: Array<object | undefined> = []

  readonly #stored: (part: Part) => unknown

  /** @param stored - reads the same state, even after the call. */
  constructor(session: Session, state: Fields, stored: (part: Part) => unknown) {
    this.#stored = stored
    this.session = session
    this.state = state
    session.current = this
  }

  /** The value of a part that is present. */
  value(part: Part): unknown {
    return part.kind === "leaf" ? this.#read(part) : this.#given[part.slot] ??= this.#create(part)
  }

  /** The frame of a container that is present. */
  frame(part: Part): object {
    return this.#frames[part.slot] ??= this.#read(part) as object
  }

  #read(part: Part): unknown {
    if (this.session.current === this) return this.state[part.key]
    // User code has kept a row, perhaps in a cache. The row must keep its contents, also for the ordinary search.
    this.session.isUnsupported = true
    return this.#stored(part)
  }

  #create(part: Part): object {
    if (part.kind === "object") return new Proxy(TARGET, new Traps(this, part))
    const rows = mapChildren(part, this.frame(part), (child) => this.value(child))
    return rows instanceof Map ? frozenMap(rows) : Object.freeze(rows)
  }

  /** Adds the writes to `update` that store a value in a part. */
  write(part: Part, value: unknown, update: Fields): void {
    if (part.kind === "leaf") {
      // The engine would take a function for an updater, and `undefined` for an absent part.
      if (typeof value === "function" || (value === undefined && !part.isValid(value))) unsupported(this.session)
      update[part.key] = value
      return
    }
    if (value !== undefined && value === this.#given[part.slot]) return
    if (!isContainer(part.kind, value)) unsupported(this.session)
    let written = 0
    const frame = update[part.key] = mapChildren(part, value, (child, item) => {
      written++
      this.write(child, item, update)
      return child.placeholder
    })
    if (written === part.children.size) return
    const before = this.#frames[part.slot]
    for (const [key, child] of part.children) {
      const mayHaveBeenPresent = before === undefined || has(before, key)
      if (mayHaveBeenPresent && !has(frame, key)) clear(child, update)
    }
  }
}

/** Adds the writes to `update` that make a part absent. */
const clear = (part: Part, update: Fields): void => {
  update[part.key] = undefined
  for (const child of part.children.values()) clear(child, update)
}
