import { describe, expect, it } from "vitest"
import {
  checkLock,
  checkOptimisticLock,
  type LockSubject,
  type LockUnderTest,
} from "../../../model-check/conformance/index.ts"
import { slow } from "../../support/slow.ts"
import { Documents } from "./subjects/documents.ts"

const QUICK = { effort: 0.02, without: ["pause"] } as const
const store = (): Documents<string> => new Documents()

/** A correct lock, whose further members do not mean what the kit's do. */
class Lock implements LockUnderTest<string> {
  readonly shared = { acquire: () => "a connection", release() {} }
  readonly #db: Documents<string>
  #isTaken = false

  constructor(db: Documents<string>) {
    this.#db = db
  }

  async tryAcquire(): Promise<string | false> {
    const owner = crypto.randomUUID()
    this.#isTaken = await this.#db.put("lock", owner, { at: 0, ttl: 1_000 }) !== false
    return this.#isTaken && owner
  }

  async release(owner: string): Promise<void> {
    this.#isTaken = false
    await this.#db.delete("lock", owner)
  }

  isHeld(): boolean {
    return this.#isTaken
  }

  withLock(key: string): never {
    throw new Error(`${key} is not configured`)
  }
}

const lock: LockSubject<Documents<string>, string> = {
  lease: 1_000,
  sharedClient: false,
  detectsLoss: false,
  store,
  client: (db) => new Lock(db),
}

describe("the members isHeld, shared and withLock of a client with release", () => {
  slow("are not called with detectsLoss: false", async () => {
    const { report, verdict } = await checkLock(lock, QUICK)
    expect(verdict).toBe("passed")
    expect(report).toContain("methods: tryAcquire, release\n")
    expect(report.match(/(?<=The client's )\w+(?= is not checked)/g)).toEqual(["withLock", "isHeld", "shared"])
  })

  slow("may have any type", async () => {
    const { verdict } = await checkLock({
      ...lock,
      client: (db) => Object.assign(new Lock(db) as LockUnderTest<string>, { isHeld: 1, shared: true, withLock: "" }),
    }, QUICK)
    expect(verdict).toBe("passed")
  })

  slow("include isHeld, in a second search, if detectsLoss is open", async () => {
    const { detectsLoss: _, ...open } = lock
    const { openFacts, report, verdict } = await checkLock(open, QUICK)
    expect([verdict, openFacts?.map(({ name }) => name)]).toEqual(["incomplete", ["detectsLoss"]])
    expect(report).toMatch(/add detectsLoss: false[^]*add detectsLoss: true[^]*isHeld of a returns true at/)
  })

  it("include isHeld with detectsLoss", async () => {
    expect((await checkLock({ ...lock, detectsLoss: true }, QUICK)).report).toMatch(/isHeld of a returns true at/)
  })
})

describe("a store", () => {
  slow("may come from a promise of another library", async () => {
    const promised = (): PromiseLike<Documents<string>> => {
      // The subject's type says that its own store is synchronous.
      const promise = Promise.resolve<Documents<string>>(lock.store() satisfies Documents<string>)
      // oxlint-disable-next-line unicorn/no-thenable -- a thenable that is no native promise is the case under test
      return Object.assign({ then: promise.then.bind(promise) }, { catch: promise.catch.bind(promise) })
    }
    expect((await checkLock({ ...lock, store: promised }, QUICK)).verdict).toBe("passed")
  })

  it("is one server if it has methods, even if it contains a pool", async () => {
    const { verdict } = await checkOptimisticLock({
      sharedClient: false,
      store: () => ({
        pool: { Client: Object, connect() {}, options: {}, value: 0 },
        async swap(old: number, next: number) {
          return this.pool.value === old && (this.pool.value = next)
        },
        async get() {
          return this.pool.value
        },
      }),
      client: (db) => ({ read: () => db.get(), update: (change) => db.get().then((old) => db.swap(old, change(old))) }),
    }, QUICK)
    expect(verdict).toBe("passed")
  })
})

const candidate = { lease: 1_000, store, client: () => ({ isHeld: () => false }) }
const plain = { store, client: () => ({ acquire() {}, release() {} }) }

it.each<[string, Parameters<typeof checkLock<Documents<string>>>[0]]>([
  ["permits in the subject of checkLock is 0; expected an integer from 1 to 10", { ...lock, permits: 0 }],
  ["token in the subject of checkLock needs a single holder", { ...lock, permits: 2, token: Number }],
  ["cannot check permits and sharedMode together", { ...lock, permits: 2, sharedMode: true }],
  ["without the method isHeld", { ...plain, detectsLoss: true }],
  ["shared in the client of checkLock returns undefined", { ...plain, sharedMode: true }],
  ["shared in the client of checkLock returns an object without the method tryAcquire", { ...lock, sharedMode: true }],
  ["neither tryAcquire nor acquire", {
    ...candidate,
    client: () => ({ isHeld: () => false, lock() {}, release() {} }),
  }],
  ["is a candidate; add the duration of its lease", { store, client: candidate.client }],
  ["is a candidate; remove token from the subject", { ...candidate, token: Number }],
  ["isHeld of a candidate must be synchronous", { ...candidate, client: () => ({ isHeld: async () => false }) }],
])("a mistake in the subject is an error: %s", async (message, subject) => {
  await expect(checkLock(subject, QUICK)).rejects.toMatchObject({
    reason: "invalid",
    message: expect.stringContaining(message),
  })
})

it.each([1_000, undefined])("says that holders can overlap only if there is a lease: %s", async (lease) => {
  const { report } = await checkLock(
    {
      ...lease && { lease },
      sharedClient: false,
      remote: { ordered: true },
      store: () => {
        let held = { owner: "", until: 0 }
        return {
          take: async (owner: string) =>
            held.until <= Date.now() && (held = { owner, until: Date.now() + (lease ?? Infinity) }).owner,
          free: async (owner: string) => held.owner === owner && (held.until = 0),
        }
      },
      client: (db) => ({ tryAcquire: () => db.take(crypto.randomUUID()), release: (owner: string) => db.free(owner) }),
    },
    { effort: 0.005 },
  )
  expect(report).toContain("no violation")
  expect(/only within a lease.*overlap.*fencing token/.test(report)).toBe(lease !== undefined)
})
