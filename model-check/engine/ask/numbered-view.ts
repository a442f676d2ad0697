/**
 * Views of records with numeric keys, such as grids.
 *
 * V8 is slow to call a proxy trap or getter for a numeric key. So when a record is read repeatedly and reads are not
 * being recorded, the view is a proxy without that trap, in front of a copy. The prototype of the copy throws on
 * undeclared keys. The proxy hides this prototype; otherwise, code that compares prototypes would silently find the
 * view unequal to every plain object.
 *
 * A nested part of a copy keeps its identity while its state is current. Every other view is a new object on each
 * access.
 *
 * @module
 */
import { refuseChange } from "../state/snapshot.ts"
import { declared, freezingTraps, INSPECTABLE, type Path, recordView, type View, viewOf } from "./views.ts"

type Getters = ReadonlyMap<string, () => unknown>

/** Copies what the getters say now, and makes views of that copy. */
const copier = (getters: Getters, path: Path): () => View => {
  const keys = Object.fromEntries(getters)
  const guard: object = new Proxy(INSPECTABLE, {
    // `console.log` goes past the view, and tries the copy itself for what it may be.
    get: (plain, key, asked) =>
      Object.getPrototypeOf(asked) === guard ? Reflect.get(plain, key) as unknown : declared(keys, path, key),
  })
  /** A proxy cannot hide the prototype of what is frozen. So a copy is frozen only for who asks about that, and then a trap refuses after all. */
  const frozen = (copy: object): object => {
    handler.get = (target, key) => declared(target, path, key)
    return Object.freeze(Object.setPrototypeOf(copy, Object.prototype) as object)
  }
  const handler: ProxyHandler<object> = { ...freezingTraps(frozen), deleteProperty: refuseChange, set: refuseChange }
  const numbered = Array.from(getters, ([key, get]) => ({ key: Number(key), get }))
  const filled = (copy: { [key: number]: unknown }): object => {
    for (const { get, key } of numbered) copy[key] = get()
    return copy
  }
  let copy: {} | undefined
  return () => {
    // Setting a prototype is slow, so one copy is overwritten for each state, unless it had to be frozen.
    copy = copy !== undefined && Object.isExtensible(copy)
      ? filled(copy)
      : Object.setPrototypeOf(filled({}), guard) as {}
    return viewOf(copy, handler)
  }
}

/**
 * Makes views of a record, as {@link recordView} does.
 *
 * @param unnoted - the number of the state that is shown; −1 while somebody takes note of what is read.
 */
export const numberedView = (getters: Getters, path: Path, unnoted: () => number): View => {
  const copy = copier(getters, path)
  /** Whether it was ever read more than half as often in one state as it has keys. Copying a key costs less than reading it. */
  let isWorthIt = false
  let [counted, reads] = [-1, 0]
  const counting = (get: () => unknown) => () => {
    const state = unnoted()
    reads = state === counted ? reads + 1 : 1
    counted = state
    isWorthIt ||= state >= 0 && 2 * reads > getters.size
    return get()
  }
  const asking = recordView(new Map(Array.from(getters, ([key, get]) => [key, counting(get)])), path)
  let [copied, ofCopy] = [-1, asking]
  return (look) => {
    const state = isWorthIt ? unnoted() : -1
    if (state < 0) return asking(look)
    if (state !== copied) ofCopy = copy()
    copied = state
    return ofCopy(look)
  }
}
