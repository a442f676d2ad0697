/**
 * A visited set that stores one representative per equivalence class.
 *
 * @module
 */
import type { Layout } from "../state/layout.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import type { Representative } from "./parts.ts"

/** Wraps a visited set so that it looks up each state's representative. */
export const represented = (set: VisitedSet, layout: Layout, represent: Representative): VisitedSet => ({
  get count() {
    return set.count
  },
  insert: ({ count, found }, vector) => {
    const representative = (index: number) => represent(vector(index), 0)
    const [lo, hi, fingerprint] = [new Int32Array(count), new Int32Array(count), new Int32Array(2)]
    for (let index = 0; index < count; index++) {
      layout.fingerprint(representative(index), 0, fingerprint)
      lo[index] = fingerprint[0] as number
      hi[index] = fingerprint[1] as number
    }
    set.insert({ count, lo, hi, found }, representative)
  },
})
