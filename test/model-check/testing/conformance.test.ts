import { Context, Effect, Fiber, Option, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { assertConforms, conforms } from "../../../model-check/testing/testing.ts"
import { add, type AnyModel, bag, list, names, record, remove, set, struct, variables } from "../../../src/index.ts"
import { withSlashes } from "../../support/slashes.ts"
import { slow } from "../../support/slow.ts"
import { capturedWarnings } from "../../support/warnings.ts"

const clients = names("c", 2)

/** A lock with non-blocking acquisition: a failed attempt changes only `refused`. */
const { action, model } = variables({
  holder: Schema.Literals([...clients, "nobody"]),
  refused: record(clients, Schema.Boolean),
})
const lock = model({
  name: "lock",
  initial: { holder: "nobody", refused: () => false },
  actions: {
    acquire: action(
      { c: clients },
      (s, { c }) => s.holder === "nobody" ? { holder: c, refused: { [c]: false } } : { refused: { [c]: true } },
    ),
    release: action({ c: clients }, (s, { c }) => s.holder === c ? { holder: "nobody" } : {}),
  },
})

type Client = typeof clients[number]

class RealLock {
  holder: Client | "nobody" = "nobody"
  readonly refused = { c1: false, c2: false }
  acquire(c: Client): void {
    this.refused[c] = this.holder !== "nobody"
    if (this.holder === "nobody") this.holder = c
  }
  release(c: Client): void {
    if (this.holder === c) this.holder = "nobody"
  }
}
/** A seeded bug: any client can release the lock. */
class CarelessLock extends RealLock {
  override release(): void {
    this.holder = "nobody"
  }
}

const adapter = {
  actions: {
    acquire: (lock: RealLock, { c }: { readonly c: Client }) => lock.acquire(c),
    release: (lock: RealLock, { c }: { readonly c: Client }) => lock.release(c),
  },
  observe: ({ holder, refused }: RealLock) => ({ holder, refused }),
}

const failureOf = (effect: Effect.Effect<unknown, { readonly message: string }>): Promise<string> =>
  Effect.runPromise(Effect.map(Effect.flip(effect), ({ message }) => message))

describe("a system that matches the model", () => {
  slow("conforms with both synchronous and asynchronous methods", async () => {
    const found = await Effect.runPromise(conforms(lock, { ...adapter, system: () => new RealLock() }))
    expect(found).toMatchObject({ walks: 100, steps: 2000 })
    expect(found.taken["acquire"]).toBeGreaterThan(100)

    const promises = await assertConforms(lock, {
      system: async () => new RealLock(),
      actions: {
        acquire: async (lock, { c }) => lock.acquire(c),
        release: async (lock, { c }) => lock.release(c),
      },
      observe: async ({ holder }) => ({ holder }),
    })
    expect(promises).toEqual(found)
  })

  it("may require services, and is released after each walk", async () => {
    class Locks extends Context.Service<Locks, { readonly open: Set<RealLock>; made: number }>()("Locks") {}
    const locks = { open: new Set<RealLock>(), made: 0 }
    const system = () =>
      Effect.acquireRelease(
        Effect.map(Locks, (locks) => {
          const lock = new RealLock()
          locks.made++
          locks.open.add(lock)
          return lock
        }),
        (lock) => Effect.sync(() => locks.open.delete(lock)),
      )
    const acquire = (lock: RealLock, { c }: { readonly c: Client }) => Effect.sync(() => lock.acquire(c))
    const test = conforms(lock, { ...adapter, actions: { ...adapter.actions, acquire }, system, walks: 7 })
    await Effect.runPromise(Effect.provideService(test, Locks, locks))
    expect(locks).toEqual({ open: new Set(), made: 7 })

    let released = 0
    await assertConforms(lock, { ...adapter, system: () => new RealLock(), release: async () => released++, walks: 7 })
    expect(released).toBe(7)
    const busy = () => Promise.reject(new Error("EBUSY"))
    await expect(assertConforms(lock, { ...adapter, system: () => new RealLock(), release: busy })).rejects.toThrow(
      "lock: release failed: Error: EBUSY",
    )
  })

  it("starts in the walk's initial state", async () => {
    const { action, model } = variables({ at: [0, 1, 2], seen: set([0, 1, 2]) })
    const ring = model({
      name: "ring",
      initial: [{ at: 0, seen: [] }, { at: 2, seen: [1] }],
      actions: { turn: action((s) => ({ at: s.at === 2 ? 0 : s.at === 1 ? 2 : 1, seen: add(s.at) })) },
    })
    const starts = new Set<number>()
    await assertConforms(ring, {
      system: () => ({ at: 0, seen: new Set<number>() }),
      begin: (ring, { at, seen }) => {
        starts.add(at)
        ring.at = at
        for (const one of seen) ring.seen.add(one)
      },
      actions: {
        turn: (ring) => {
          ring.seen.add(ring.at)
          ring.at = (ring.at + 1) % 3
        },
      },
      observe: ({ at, seen }) => ({ at: at as 0 | 1 | 2, seen: seen as Set<0 | 1 | 2> }),
    })
    expect(starts).toEqual(new Set([0, 2]))
  })
})

describe("a system that diverges from the model", () => {
  const careless = { ...adapter, system: () => new CarelessLock() }

  it("is reported with a shrunk trace and the expected and observed values", async () => {
    expect(withSlashes(await failureOf(conforms(lock, careless)))).toBe([
      "lock: the system diverges from the model",
      "  0 initial state",
      "      holder = nobody",
      "      refused.c1 = false",
      "      refused.c2 = false",
      "  1 acquire(c: c1)",
      "      holder: nobody → c1",
      "  2 release(c: c2)",
      "      nothing changes",
      "  holder is nobody, expected c1",
      "  diagram: node_modules/.cache/touchstone/lock-d472d56e.html",
      "  reproduce with: { replay: [0, 8, 3] }",
    ].join("\n"))
  })

  it("diverges identically on replay", async () => {
    const message = await failureOf(conforms(lock, careless))
    const replay = JSON.parse(message.slice(message.indexOf("["), -2)) as ReadonlyArray<number>
    expect(await failureOf(conforms(lock, { ...careless, replay }))).toBe(message)
  })

  it("is sought again if a replayed walk does not show it", async () => {
    const warnings = capturedWarnings()
    expect(await failureOf(conforms(lock, { ...careless, replay: [0] }))).toBe(
      await failureOf(conforms(lock, careless)),
    )
    const repaired = { ...adapter, system: () => new RealLock(), replay: [0] }
    expect(await assertConforms(lock, repaired)).toMatchObject({ walks: 100 })
    expect(warnings).toEqual([expect.stringContaining("lock: the replayed walk does not fail: the walk has changed")])
  })

  it.each([
    ["throws", () => {
      throw new RangeError("full")
    }, "release(c: c1) failed: RangeError: full"],
    ["is rejected", () => Promise.reject(new Error("no")), "release(c: c1) failed: Error: no"],
    ["fails", () => Effect.fail({ _tag: "Refused" }), "release(c: c1) failed: Refused"],
    ["never answers", () => new Promise(() => {}), "release(c: c1) timed out after 20 ms"],
    ["never ends", () => Effect.never, "release(c: c1) timed out after 20 ms"],
  ])("is reported if a call %s", async (_, release, expected) => {
    const system = () => new RealLock()
    const message = await failureOf(
      conforms(lock, { ...adapter, actions: { ...adapter.actions, release }, system, milliseconds: 20 }),
    )
    expect(message).toMatch(/\n {2}1 release\(c: c[12]\)\n {6}nothing changes\n/)
    expect(message.split("\n").at(-3)?.replace("c2", "c1")).toBe(`  ${expected}`)
  })

  it("has no timeout if milliseconds is Infinity", async () => {
    const observe = ({ holder }: RealLock) =>
      new Promise<{ holder: typeof holder }>((resolve) => setTimeout(resolve, 5, { holder }))
    const unreachable = { release: "the walk has one step" }
    const { steps } = await Effect.runPromise(
      conforms(lock, {
        ...adapter,
        observe,
        system: () => new RealLock(),
        milliseconds: Infinity,
        walks: 1,
        depth: 1,
        unreachable,
      }),
    )
    expect(steps).toBe(1)
  })

  it("is reported if it cannot be created or observed", async () => {
    const broken = () => Promise.reject(new Error("ECONNREFUSED"))
    expect(await failureOf(conforms(lock, { ...adapter, system: broken }))).toContain(
      "\n  creating the system failed: Error: ECONNREFUSED\n  reproduce with: { replay: [0] }",
    )
    expect(await failureOf(conforms(lock, { ...adapter, system: () => new RealLock(), observe: broken }))).toContain(
      "\n  observe failed: Error: ECONNREFUSED\n",
    )
  })

  it("is released when the test is interrupted", async () => {
    let released = false
    const release = () => {
      released = true
    }
    const never = { acquire: () => new Promise(() => {}), release: () => new Promise(() => {}) }
    const test = conforms(lock, { ...adapter, actions: never, system: () => new RealLock(), release })
    await Effect.runPromise(Effect.gen(function*() {
      const fiber = yield* Effect.forkChild(test)
      yield* Effect.sleep(10)
      yield* Fiber.interrupt(fiber)
    }))
    expect(released).toBe(true)
  })
})

describe("an observation", () => {
  const Coin = Schema.Struct({ worth: Schema.Option(Schema.BigInt) })
  const kinds = variables({
    seen: set(clients),
    purse: bag(["one", "two"]),
    line: list(clients, 3),
    last: struct({ coin: Schema.NullOr(Coin), by: record(clients, [0, 1, 2]) }),
    tags: Schema.ReadonlySet(Schema.String),
  })
  const coin = { worth: Option.some(5n) }
  const shop = kinds.model({
    name: "shop",
    initial: {
      seen: ["c2"],
      purse: ["one", "two", "one"],
      line: ["c1", "c2"],
      last: { coin, by: () => 0 },
      tags: new Set(["a", "b"]),
    },
    actions: {
      enter: kinds.action({ c: clients }, (s, { c }) => s.seen.has(c) ? { seen: remove(c) } : { seen: add(c) }),
    },
  })
  const after = (observed: object) =>
    conforms({ ...shop, actions: {} } as AnyModel, {
      system: () => ({}),
      actions: {},
      observe: () => observed,
      walks: 1,
    })

  it("may be partial, and is compared according to each variable's kind", async () => {
    const right = [
      {},
      { seen: ["c2", "c2"] },
      { seen: new Set(["c2"]), purse: ["one", "one", "two"], line: ["c1", "c2"], tags: new Set(["b", "a"]) },
      { last: { coin: { worth: Option.some(5n) }, by: { c2: 0 } } },
    ]
    const found = await Effect.runPromise(Effect.forEach(right, after))
    expect(found.map(({ steps }) => steps)).toEqual([0, 0, 0, 0])
  })

  it.each([
    [{ seen: [] }, "seen lacks {c2}"],
    [{ purse: ["one", "two"] }, "purse lacks {one}"],
    [{ purse: ["two", "two", "one", "one"] }, "purse also has {two}"],
    [{ seen: ["c1"] }, "seen also has {c1}, and lacks {c2}"],
    [{ line: ["c2", "c1"] }, "line is [c2, c1], expected [c1, c2]"],
    [{ last: { coin: { worth: Option.none() } } }, "last.coin is {worth: none}, expected {worth: some(5n)}"],
    [{ last: { by: { c1: undefined } } }, "last.by.c1 is undefined, expected 0"],
    [{ tags: new Set(["a"]) }, "tags is {a}, expected {a, b}"],
    [{ seen: "c2" }, "seen is c2, which is not a collection"],
  ])("is reported at the path where it differs: %o", async (observed, expected) => {
    expect((await failureOf(after(observed))).split("\n").at(-2)).toBe(`  ${expected}`)
  })

  it.each([
    [undefined, "shop: observe returns undefined; expected a plain object with some of: seen, purse, line, last, tags"],
    [
      { saw: [] },
      "shop: observe returns saw, which the model does not declare; expected one of: seen, purse, line, last, tags",
    ],
    [
      { last: { by: { c3: 0 } } },
      "shop: observe returns last.by.c3, which the model does not declare; expected one of: c1, c2",
    ],
    [{ last: { by: 0 } }, "shop: observe returns 0 for last.by; expected a plain object with some of: c1, c2"],
    // These have no own keys, and would otherwise pass vacuously.
    [
      { last: { by: new Map([["c1", 7]]) } },
      "shop: observe returns Map([[\"c1\",7]]) for last.by; expected a plain object with some of: c1, c2",
    ],
    [
      { last: Promise.resolve({ by: { c1: 7 } }) },
      "shop: observe returns Promise({}) for last; expected a plain object with some of: coin, by",
    ],
    [
      { last: { by: {} } },
      "shop: observe returns last, but never any of its keys; return some of them, or omit it",
    ],
  ])("must match the model's declared variables: %o", async (observed, expected) => {
    expect(await failureOf(after(observed as object))).toBe(expected)
  })
})

describe("a vacuous or invalid test", () => {
  const system = () => new RealLock()
  const locked = model({
    name: "locked",
    initial: { holder: "c1", refused: () => false },
    actions: {
      acquire: action({ c: clients }, (s, { c }) => s.holder === "nobody" && { holder: c }),
      release: action({ c: clients }, () => ({})),
    },
  })
  const nothing = { ...adapter, system, observe: () => ({}) }

  it.each([
    [locked, {}, "locked: acquire was never taken in 100 walks of 20 steps; raise walks or depth"],
    [
      locked,
      { unreachable: { acquire: "it is never free", release: "" } },
      "locked: release is listed as unreachable, but was reached",
    ],
    [
      locked,
      { unreachable: { aquire: "" } },
      "locked: unknown key aquire in the unreachable actions of locked; did you mean acquire?",
    ],
    [
      locked,
      { walk: 3 },
      "locked: unknown key walk in the options of conforms for locked; did you mean walks?",
    ],
    [locked, { milliseconds: NaN }, "locked: milliseconds is NaN; expected a positive number"],
    [locked, { walks: 0 }, "locked: the number of walks is 0; expected an integer of at least 1"],
    [locked, { actions: { acquire: () => {} } }, "locked: the system has no function for the action release of locked"],
    [
      locked,
      { actions: { ...adapter.actions, tock: () => {} } },
      "locked: unknown key tock in the actions of the system for locked; expected one of: acquire, release",
    ],
  ])("is rejected: %#", async (model, options, expected) => {
    expect(await failureOf(conforms(model as AnyModel, { ...nothing, ...options } as typeof nothing))).toBe(expected)
  })

  it("does not compile", async () => {
    const { actions } = adapter
    // @ts-expect-error -- there is no function for the action `release`
    expect(await failureOf(conforms(lock, { ...nothing, actions: { acquire: actions.acquire } }))).toContain("release")
    // @ts-expect-error -- the model has no variable `hodler`
    expect(await failureOf(conforms(lock, { ...nothing, observe: () => ({ hodler: "c1" }) }))).toContain("hodler")
    const mistaken = conforms(lock, {
      ...adapter,
      system,
      actions: {
        acquire: actions.acquire,
        // @ts-expect-error -- `release` has no parameter `d`
        release: (lock, { d }) => lock.release(d),
      },
    })
    expect(await failureOf(mistaken)).toContain("holder is")
  })

  it("is accepted if its unreachable action is declared with a reason", async () => {
    const { taken } = await assertConforms(locked, { ...nothing, unreachable: { acquire: "it is never free" } })
    expect(taken).toMatchObject({ acquire: 0 })
  })
})
