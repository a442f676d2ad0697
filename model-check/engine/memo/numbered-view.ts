/**
 * Views of records with numeric keys, such as grids.
 *
 * V8 is slow to call a proxy trap or getter for a numeric key. So a record that is read repeatedly is copied, and its
 * view becomes a proxy for the copy, without a `get` trap. This is done only while reads are not being recorded.
 *
 * Undeclared keys are still rejected: reading one reaches the copy's prototype, which throws. The proxy hides that
 * prototype, because otherwise a deep comparison would find the view unequal to every plain object.
 *
 * A nested part of a copy keeps its identity until another state is loaded. All other views are new objects on each
 * access.
 *
 * @module
 */
import { rejectMutation } from "../state/snapshot.ts"
import { declared, freezingTraps, INSPECTABLE, type Path, recordView, type View, viewOf } from "./views.ts"

type Getters = ReadonlyMap<string, () => unknown>

/** Returns a function that copies the getters' current values and creates views of the copy. */
const copier = (getters: Getters, path: Path): () => View => {
  const keys = Object.fromEntries(getters)
  const guard: object = new Proxy(INSPECTABLE, {
    // `console.log` bypasses the view and probes the copy for arbitrary keys, which must not throw.
    get: (plain, key, receiver) =>
      Object.getPrototypeOf(receiver) === guard ? Reflect.get(plain, key) as unknown : declared(keys, path, key),
  })
  /**
   * Freezes the copy, which is done only if the user's function performs an operation that needs a frozen object. A
   * proxy cannot hide the prototype of a frozen target, so the copy loses the prototype that rejects undeclared keys. A
   * `get` trap rejects them from then on.
   */
  const frozen = (copy: object): object => {
    handler.get = (target, key) => declared(target, path, key)
    return Object.freeze(Object.setPrototypeOf(copy, Object.prototype) as object)
  }
  const handler: ProxyHandler<object> = {
    ...freezingTraps(frozen),
    deleteProperty: rejectMutation,
    set: rejectMutation,
  }
  const numbered = Array.from(getters, ([key, get]) => ({ key: Number(key), get }))
  const filled = (copy: { [key: number]: unknown }): object => {
    for (const { get, key } of numbered) copy[key] = get()
    return copy
  }
  let copy: {} | undefined
  return () => {
    // Setting a prototype is slow, so reuse the same object for every state. A frozen object cannot be reused.
    copy = copy !== undefined && Object.isExtensible(copy)
      ? filled(copy)
      : Object.setPrototypeOf(filled({}), guard) as {}
    return viewOf(copy, handler)
  }
}

/**
 * Makes views of a record, as {@link recordView} does.
 *
 * @param untrackedState - returns an ID of the current state, or −1 while reads are being tracked.
 * @param received - counts the objects that a function receives. Once the record has been copied, each new view adds 1
 * if any of the record's values is an object.
 */
export const numberedView = (
  getters: Getters,
  path: Path,
  untrackedState: () => number,
  received: { objects: number },
): View => {
  const copy = copier(getters, path)
  /**
   * Set once the number of reads in one state exceeds half the number of keys. From then on, copying all values is
   * cheaper than reading through the proxy.
   */
  let shouldCopy = false
  let [counted, reads] = [-1, 0]
  const counting = (get: () => unknown) => () => {
    const state = untrackedState()
    reads = state === counted ? reads + 1 : 1
    counted = state
    shouldCopy ||= state >= 0 && 2 * reads > getters.size
    return get()
  }
  const proxied = recordView(new Map(Array.from(getters, ([key, get]) => [key, counting(get)])), path)
  let [copied, copyView, hasObjects] = [-1, proxied, false]
  return (onAccess) => {
    const state = shouldCopy ? untrackedState() : -1
    // While reads are tracked, each one must go through its getter.
    if (state < 0) return proxied(onAccess)
    if (state !== copied) {
      const before = received.objects
      copyView = copy()
      copied = state
      hasObjects = received.objects > before
    }
    if (hasObjects) received.objects++
    return copyView(onAccess)
  }
}
