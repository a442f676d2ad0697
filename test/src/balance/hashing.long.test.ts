import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  backends,
  type Balancer,
  capacity,
  consistentHashing,
  filledMaglevTable,
  fmix32,
  fnv1a,
  hashOf,
  InvalidBackends,
  jumpHash,
  jumpHashing,
  maglev,
  maglevTable,
  rendezvous,
} from "../../../src/balance/index.ts"
import { InvalidDefinition, names, range } from "../../../src/index.ts"
import { fits } from "./chi-squared.ts"

const equal = (all: ReadonlyArray<string>) => backends(Object.fromEntries(all.map((name) => [name, 1])))

/** Returns the mapping from keys to backends for these candidates. */
const homes = (balancer: Balancer<any, any>, members: ReadonlyArray<string>, candidates = members) => {
  const among = equal(candidates)
  const initial = balancer.start(equal(members))
  // A first request rebuilds Maglev's table. The load that it adds does not affect unbounded consistent hashing.
  const { state } = balancer.choose(initial, { key: "k", candidates: among }, null)
  return (key: string): string => balancer.choose(state, { key, candidates: among }, null).backend as string
}

const keys = (count: number) => Array.from({ length: count }, (_, index) => `user ${index}`)

const four = [
  ["rendezvous hashing", rendezvous],
  ["jump hash", jumpHashing],
  ["Maglev hashing", maglev(65_537)],
  ["consistent hashing", consistentHashing()],
] as const satisfies ReadonlyArray<readonly [string, Balancer<any, any>]>

describe("the hash function", () => {
  it("is FNV-1a, with its published values", () => {
    expect(["", "a", "foobar"].map((text) => fnv1a(text))).toEqual([0x811c9dc5, 0xe40c292c, 0xbf9cf968])
  })

  it("reads texts as UTF-8", () => {
    // In UTF-8, "é" is the bytes c3 a9.
    const [first, second] = [0xc3, 0xa9]
    const step = (hash: number, byte: number) => Math.imul(hash ^ byte, 0x01000193) >>> 0
    expect(fnv1a("é")).toBe(step(step(0x811c9dc5, first), second))
  })

  it("is mixed by the finaliser of MurmurHash3, with its published values", () => {
    expect([0, 1, 2 ** 32 - 1].map(fmix32)).toEqual([0, 0x514e28b7, 0x81f16f39])
  })

  it("flips about half of the output bits when one input bit flips", () => {
    const ones = (number: number): number => number.toString(2).replaceAll("0", "").length
    const changed = Array.from({ length: 32 }, (_, bit) => ones((fmix32(12_345) ^ fmix32(12_345 ^ (1 << bit))) >>> 0))
    expect(Math.min(...changed)).toBeGreaterThan(6)
    expect(Math.max(...changed)).toBeLessThan(26)
  })
})

describe("jump hash", () => {
  it("agrees with the code of the paper", () => {
    // Values that others have published with their tests of the same code.
    const known = [
      [1n, 1, 0],
      [42n, 57, 43],
      [256n, 1024, 520],
      [0xdead10ccn, 1, 0],
      [0xdead10ccn, 666, 361],
      [16045690984833335023n, 255, 237],
    ] as const
    expect(known.map(([key, buckets]) => jumpHash(key, buckets))).toEqual(known.map(([, , bucket]) => bucket))
  })

  it("matches the paper when a jump lands exactly on a bucket boundary", () => {
    // The first random numbers of these keys are as close to 1/2 as they can be, from both sides.
    expect([7845199419348816811n, 11536419013611688875n].map((key) => jumpHash(key, 2))).toEqual([0, 1])
  })

  it("moves keys only to the new bucket", async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), fc.integer({ min: 1, max: 500 }), (key, buckets) => {
        expect([jumpHash(key, buckets), buckets]).toContain(jumpHash(key, buckets + 1))
      }),
    )
  })

  it("rejects a bucket count that is not a positive integer", () => {
    for (const buckets of [0, -1, 1.5, Number.NaN]) {
      expect(() => jumpHash(1n, buckets)).toThrow(
        new InvalidBackends({ reason: `buckets is ${buckets}; expected an integer of at least 1` }),
      )
    }
  })

  it("spreads an unhealthy backend's keys evenly over the others", () => {
    const all = names("b", 5)
    const before = homes(jumpHashing, all)
    const after = homes(jumpHashing, all, all.filter((name) => name !== "b2"))
    const moved = keys(5_000).filter((key) => before(key) === "b2").map(after)
    const counts = [...Map.groupBy(moved, (name) => name).values()].map((group) => group.length)
    expect(fits(counts, Array(4).fill(moved.length / 4))).toBe(true)
  })
})

describe("shares of 20,000 keys among 20 backends", () => {
  const all = names("b", 20)
  const counts = (balancer: Balancer<any, any>) => {
    const home = homes(balancer, all)
    const groups = Map.groupBy(keys(20_000), home)
    return all.map((name) => groups.get(name)?.length ?? 0)
  }

  it.each(four.slice(0, 3))("are even by a chi-squared test at a significance of 0.005: %s", (_, balancer) => {
    expect(fits(counts(balancer), Array(20).fill(1_000))).toBe(true)
  })

  it("are less even with consistent hashing, whose arcs have random lengths", () => {
    const shares = counts(consistentHashing())
    expect(fits(shares, Array(20).fill(1_000))).toBe(false)
    expect(Math.min(...shares)).toBeGreaterThan(600)
    expect(Math.max(...shares)).toBeLessThan(1_500)
  })
})

describe("with 20,000 keys and 10 backends", () => {
  const all = names("b", 10)

  it.each(four)("removing a backend moves about a tenth of the keys: %s", (_, balancer) => {
    for (const gone of ["b1", "b5", "b10"]) {
      const before = homes(balancer, all)
      const after = homes(balancer, all, all.filter((name) => name !== gone))
      const moved = keys(20_000).filter((key) => before(key) !== after(key))
      const others = moved.filter((key) => before(key) !== gone)
      // Allow four standard deviations above a tenth, and more on a ring, whose arc lengths vary too.
      const maxMoved = balancer.name === "consistent hashing" ? 3_000 : 2_000 + 4 * Math.sqrt(20_000 * 0.1 * 0.9)
      expect(moved.length - others.length).toBeLessThan(maxMoved)
      // Only Maglev moves a few keys of other backends.
      expect(others.length).toBeLessThanOrEqual(balancer.name === "Maglev hashing" ? 0.01 * 20_000 : 0)
      expect(moved.every((key) => after(key) !== gone)).toBe(true)
    }
  })

  it.each(four)("restoring a backend moves keys only to it, except for a few with Maglev: %s", (_, balancer) => {
    const before = homes(balancer, all, all.slice(0, 9))
    const after = homes(balancer, all)
    const others = keys(20_000).filter((key) => before(key) !== after(key) && after(key) !== "b10")
    expect(others.length).toBeLessThanOrEqual(balancer.name === "Maglev hashing" ? 0.01 * 20_000 : 0)
  })
})

describe("Maglev", () => {
  /** The largest fraction of slots that move between surviving backends when one of the first ten is removed. */
  const disturbed = (count: number, size: number): number => {
    const all = names("b", count)
    const before = maglevTable(all, size)
    return Math.max(
      ...all.slice(0, 10).map((gone) => {
        const after = maglevTable(all.filter((name) => name !== gone), size)
        return before.filter((owner, place) => owner !== gone && owner !== after[place]).length / size
      }),
    )
  }

  it.each([[10, 1_009, 3.77], [10, 65_537, 0.41], [100, 65_537, 0.6]] as const)(
    "with %i backends and %i slots, moves %d % of the slots besides those of a removed backend",
    (count, size, percent) => {
      expect(100 * disturbed(count, size)).toBeCloseTo(percent, 1)
    },
  )

  it("assigns slot counts that differ by at most 1", async () => {
    await fc.assert(fc.property(fc.integer({ min: 1, max: 31 }), (count) => {
      const counts = [...Map.groupBy(maglevTable(names("b", count), 31), (name) => name).values()]
        .map((places) => places.length)
      expect(counts.length).toBe(count)
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
    }))
  })

  it("defaults to the paper's table size", () => {
    expect(maglev().start(equal(["a", "b"])).table.length).toBe(65_537)
  })

  it("reproduces the tables in Envoy's tests, given its xxHash64 preferences", () => {
    const table = (
      size: number,
      ...preferences: ReadonlyArray<readonly [offset: number, skip: number, weight?: number]>
    ) =>
      filledMaglevTable(
        preferences.map(([offset, skip, weight = 1], port) => ({ name: `${port}`, offset, skip, weight })),
        size,
      ).join("")
    // 127.0.0.1:90 to 95; and 90 and 91 with the weights 1 and 2.
    expect(table(7, [2, 4], [3, 6], [0, 2], [3, 3], [1, 3], [1, 5])).toBe("2401503")
    expect(table(17, [1, 6, 1], [9, 14, 2])).toBe("10010110111110101")
  })

  it("assigns slots by weight: in each round, every backend below its share claims one", async () => {
    const size = 13
    const preference = fc.record(
      { offset: fc.nat(size - 1), skip: fc.integer({ min: 1, max: size - 1 }), weight: fc.integer({ min: 1, max: 7 }) },
      { requiredKeys: ["offset", "skip"] },
    )
    await fc.assert(fc.property(fc.array(preference, { minLength: 1, maxLength: 5 }), (preferences) => {
      const all = preferences.map((one, index) => ({ weight: 1, ...one, name: `b${index}`, due: 0 }))
      const greatest = Math.max(...all.map(({ weight }) => weight))
      const table = Array<string>(size).fill("")
      for (let round = 1; table.includes(""); round++) {
        for (const one of all) {
          if (round * one.weight < one.due || !table.includes("")) continue
          one.due += greatest
          const places = range(0, size - 1).map((step) => (one.offset + step * one.skip) % size)
          table[places.find((place) => table[place] === "") as number] = one.name
        }
      }
      expect(filledMaglevTable(preferences.map((one, index) => ({ ...one, name: `b${index}` })), size)).toEqual(table)
    }))
  })

  it("rejects invalid weights, and preferences that cannot fill the table", () => {
    const fill = (size: number, weight: number) => () =>
      filledMaglevTable([{ name: "a", offset: 0, skip: 2, weight }], size)
    expect(fill(4, 1)).toThrow("a reaches no free slot in a table of 4; give a prime number of slots")
    for (const weight of [0, 1.5, 2 ** 53]) {
      expect(fill(5, weight)).toThrow(`the weight of a is ${weight}; expected an integer of at least 1`)
    }
    expect(fill(5, 2 ** 53 - 1)()).toEqual(Array(5).fill("a"))
    expect(fill(5, 1)()).toEqual(Array(5).fill("a"))
  })

  it("builds the same table for any order of the backends", () => {
    expect(maglevTable(["c", "a", "b"], 31)).toEqual(maglevTable(["a", "b", "c"], 31))
  })

  it("rejects a table size that is not prime or is too small", () => {
    for (const size of [1, 0, 4, 9, 65_536, 2.5, Infinity, Number.NaN]) {
      expect(() => maglev(size)).toThrow(
        new InvalidDefinition({ reason: `a Maglev table of ${size} slots; give a prime number` }),
      )
    }
    expect(() => maglev(2).start(equal(names("b", 3)))).toThrow(
      new InvalidBackends({
        reason: "a table of 2 slots cannot serve 3 backends; give at least one backend, and a slot for each",
      }),
    )
  })
})

describe("rendezvous hashing", () => {
  it("does not depend on the order of the candidates", () => {
    const all = names("b", 5)
    for (const key of keys(50)) {
      expect(homes(rendezvous, all)(key)).toBe(homes(rendezvous, all.toReversed(), all.toReversed())(key))
    }
  })
})

describe("consistent hashing", () => {
  const all = names("b", 10)

  /** The load of each backend with `requests` active requests for a single key. */
  const loads = (percent: number, requests: number) => {
    const balancer = consistentHashing({ percent })
    let state = balancer.start(equal(all))
    for (let request = 0; request < requests; request++) {
      state = balancer.choose(state, { key: "what everybody asks for", candidates: equal(all) }, null).state
    }
    return Object.values(state.connections)
  }

  it("keeps every backend within the load bound, even for a single hot key", () => {
    expect([capacity(125, 100, 10), capacity(125, 1, 10), capacity(100, 101, 10)]).toEqual([13, 1, 11])
    expect(Math.max(...loads(200, 1_000))).toBe(200)
    expect(Math.max(...loads(125, 100))).toBe(13)
    expect(loads(100, 100)).toEqual(Array(10).fill(10))
    // Eight backends with a capacity of 13 hold all 100 requests.
    expect(loads(125, 100).filter((load) => load > 0).length).toBe(8)
  })

  it("routes as without a bound while no backend is full", () => {
    const free = homes(consistentHashing(), all)
    expect(keys(500).map(homes(consistentHashing({ percent: 1000 }), all))).toEqual(keys(500).map(free))
  })

  it("maps a key to the first point clockwise, including keys on a point or after the last one", () => {
    expect(consistentHashing().start(equal(all)).circle.length).toBe(100 * all.length)
    const balancer = consistentHashing({ points: 2 })
    const { circle } = balancer.start(equal(all))
    const naive = (key: string) => (circle.find(({ at }) => at >= hashOf(key)) ?? circle[0])?.backend
    const some = [...keys(500), ...all.map((name) => `${name} 1`)]
    expect(some.map(homes(balancer, all))).toEqual(some.map(naive))
  })

  it("skips points before the key, and wraps around to the first point", () => {
    const key = "k1"
    const among = (circle: ReadonlyArray<{ readonly at: number; readonly backend: string }>) => {
      const candidates = equal(["a", "b"])
      const balancer = consistentHashing()
      return balancer.choose({ ...balancer.start(candidates), circle }, { key, candidates }, null).backend
    }
    const at = hashOf(key)
    expect(among([{ at: at - 1, backend: "a" }, { at: at + 1, backend: "b" }])).toBe("b")
    expect(among([{ at: 0, backend: "a" }, { at: 1, backend: "b" }])).toBe("a")
  })

  it("has a name that says whether there is a bound", () => {
    expect([consistentHashing().name, consistentHashing({ percent: 125 }).name]).toEqual([
      "consistent hashing",
      "consistent hashing with bounded loads",
    ])
  })

  it("decrements the load when a request is released", () => {
    const balancer = consistentHashing({ percent: 100 })
    const request = { key: "k", candidates: equal(["a", "b"]) }
    const first = balancer.choose(balancer.start(request.candidates), request, null)
    const released = balancer.release(first.state, first.backend as string)
    expect(released).toEqual(balancer.start(request.candidates))
    expect(() => balancer.release(released, "a")).toThrow("a is released but has no active request")
  })

  it("builds the same ring for any order of joining", () => {
    const balancer = consistentHashing({ points: 4 })
    const joined = balancer.join(balancer.start(equal(["b", "c"])), "a")
    expect(joined.circle).toEqual(balancer.start(equal(["a", "b", "c"])).circle)
    expect(balancer.leave(joined, "a")).toEqual(balancer.start(equal(["b", "c"])))
    expect(joined.circle.map(({ at }) => at)).toEqual(joined.circle.map(({ at }) => at).toSorted((a, b) => a - b))
  })

  it("rejects a bound below the average, and a ring without points", () => {
    for (const percent of [99, 0, -5, 110.5, Number.NaN]) {
      expect(() => consistentHashing({ percent })).toThrow(
        new InvalidDefinition({ reason: `percent is ${percent}; expected an integer of at least 100` }),
      )
    }
    for (const points of [0, -1, 1.5]) {
      expect(() => consistentHashing({ points })).toThrow(
        new InvalidDefinition({
          reason: `points is ${points}; expected an integer of at least 1`,
        }),
      )
    }
  })
})
