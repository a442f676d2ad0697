import * as fc from "fast-check"
import { beforeEach, describe, expect, it } from "vitest"
import { FRESH, HEADER } from "../../../../model-check/engine/abi.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Parts, Stores } from "../../../../model-check/engine/explore/parts.ts"
import type { Frontier, Page } from "../../../../model-check/engine/state/frontier.ts"
import { type Interner, OutsideDomain, slotEncoder } from "../../../../model-check/engine/state/interner.ts"
import type { Layout } from "../../../../model-check/engine/state/layout.ts"
import { snapshot } from "../../../../model-check/engine/state/snapshot.ts"
import type { AnyModel } from "../../../../src/index.ts"
import type { Slot } from "../../../../src/model/variables/slot.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { models, replay } from "../../../support/replay.ts"
import { lower } from "../../../support/thresholds.ts"

beforeEach(() => lower({ WORD_BITS: 1, INTERNED_BITS: 1, BATCH: 3 }))

const explored = (model: AnyModel, parts: Parts, options: ConstructorParameters<typeof ExplicitSearch>[1] = {}) => {
  const search = new ExplicitSearch(model, { keepGoing: true, ...options }, parts)
  while (!search.run(0));
  return search.report()
}

/** A frontier that stores each record as an array of field values, so stored records never need relocation. */
class Unpacked implements Frontier {
  readonly #layout: Layout
  readonly #order: "bfs" | "dfs"
  readonly #records: Array<{ readonly header: ReadonlyArray<number>; readonly fields: ReadonlyArray<number> }> = []
  #last: Page | undefined
  readonly current: Page

  constructor(layout: Layout, order: "bfs" | "dfs") {
    this.#layout = layout
    this.#order = order
    this.current = { words: new Int32Array(this.stride), count: 0 }
    layout.onRelocate((relocate) => {
      for (const page of this.#last === undefined ? [this.current] : [this.current, this.#last]) {
        const moved = new Int32Array(this.stride)
        for (let word = 0; word < HEADER; word++) moved[word] = page.words[word]
        relocate(page.words, HEADER, moved, HEADER)
        page.words = moved
      }
    })
  }

  get stride(): number {
    return HEADER + this.#layout.stride
  }

  get size(): number {
    return this.#records.length + (this.#last === undefined ? 0 : 1)
  }

  push(): Page {
    this.#keep()
    return this.#last = { words: new Int32Array(this.stride), count: 1 }
  }

  pushAll(records: Int32Array, count: number): void {
    const { stride } = this
    for (let at = 0; at < count; at++) this.push().words.set(records.subarray(at * stride, (at + 1) * stride))
  }

  take(): boolean {
    this.#keep()
    const record = this.#order === "bfs" ? this.#records.shift() : this.#records.pop()
    if (record === undefined) return false
    this.current.words = new Int32Array(this.stride)
    this.current.words.set(record.header)
    record.fields.forEach((number, field) => {
      if (number !== 0) this.#layout.set(this.current.words, HEADER, field, number)
    })
    this.current.count = 1
    return true
  }

  #keep(): void {
    if (this.#last === undefined) return
    const { words } = this.#last
    this.#last = undefined
    this.#records.push({
      header: [...words.subarray(0, HEADER)],
      fields: Array.from({ length: this.#layout.fieldCount }, (_, field) => this.#layout.get(words, HEADER, field)),
    })
  }
}

/** An interner that uses linear search. With each number it also interns the next, which was not requested. */
const listing = (slots: ReadonlyArray<Slot>): Interner => {
  const encode = slotEncoder(slots)
  const known = slots.map((): Array<unknown> => [])
  const number = (slot: number, value: unknown): number => {
    const { contains, expected, name } = slots[slot]
    const values = known[slot]
    const encoded = encode(slot, value)
    const found = values.findIndex((one) => encode(slot, one) === encoded)
    if (found >= 0) return found
    if (!contains(value)) throw new OutsideDomain({ name, expected }, value)
    const next = typeof value === "number" ? value + 1 : undefined
    if (next !== undefined && contains(next) && !values.includes(next)) values.push(next)
    return values.push(snapshot(value)) - 1
  }
  return { number, value: (slot, number) => known[slot]?.[number] }
}

/** Stores of plain objects. */
const plainStores: Stores = {
  interner: listing,
  frontier: (layout, order) => new Unpacked(layout, order),
  visited: () => {
    const numbers = new Map<string, number>()
    return {
      get count() {
        return numbers.size
      },
      insert: ({ count, found, hi, lo }) => {
        for (let index = 0; index < count; index++) {
          const name = `${lo[index]},${hi[index]}`
          found[index] = numbers.get(name) ?? FRESH
          if (found[index] === FRESH) numbers.set(name, numbers.size)
        }
      },
    }
  },
  traces: () => {
    const parents: Array<readonly [parent: number, instance: number]> = []
    return {
      push: (parent, instance) => void parents.push([parent, instance]),
      set: (state, parent, instance) => void (parents[state] = [parent, instance]),
      path: (state) => {
        const instances: Array<number> = []
        let [parent, instance] = parents[state] ?? [-1, 0]
        while (parent >= 0) {
          instances.unshift(instance)
          ;[parent, instance] = parents[parent] ?? [-1, 0]
        }
        return { initial: instance, instances }
      },
    }
  },
}

describe("a search", () => {
  it("finds the same states and paths with custom stores", async () => {
    await fc.assert(
      fc.property(soundDescription, (description) => {
        const model = randomModel(description)
        fc.pre(naiveTwin(model, { maxStates: 150 }).distinct <= 150)
        for (const options of [{}, { search: "dfs" }, { search: "dfs", maxDepth: 4 }] as const) {
          const [{ memoryBytes: _, peakMemoryBytes: __, seconds: ___, ...usual }, theirs] = [
            explored(model, {}, options),
            explored(model, { stores: plainStores }, options),
          ]
          // In depth-first search, the paths depend on the page size.
          const { coverage, depth, properties, queue, userCalls, ...counts } = usual
          expect(theirs).toMatchObject("search" in options ? counts : { ...usual, userCalls: theirs.userCalls })
          expect(theirs.properties.map(({ verdict }) => verdict)).toEqual(properties.map(({ verdict }) => verdict))
          expect([coverage.length, depth > 0, queue, userCalls > 0]).toEqual([theirs.coverage.length, true, 0, true])
        }
      }),
      { numRuns: models(40), ...replay },
    )
  }, 7_200_000)
})
