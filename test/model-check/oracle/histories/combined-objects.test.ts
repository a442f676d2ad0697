import { expect, it } from "vitest"
import {
  combinedObjects,
  explain,
  fencedLock,
  fencedResource,
  HistoryRecorder,
  judge,
  keyValueStore,
  leased,
  mutex,
  sharedCounter,
} from "../../../../model-check/oracle/index.ts"

/** A history of sequential calls, each with its time in milliseconds. */
const recorded = (done: ReadonlyArray<readonly [at: number, process: string, operation: any, result: any]>) => {
  let now = 0
  const history = new HistoryRecorder<any, any>({ clock: () => now })
  for (const [at, process, operation, result] of done) {
    now = at
    history.record({ process, _tag: "Invoked", operation })
    history.record({ process, _tag: "Ok", result })
  }
  return history.operations
}

const lock = (owner: string, token?: number) =>
  [
    { _tag: "Lock", owner },
    { _tag: "LockOk", ...(token !== undefined && { token }) },
  ] as const

/** Ann's lease expires while she is paused. She then resumes and accesses the disk. */
it("requires the resource to reject the token of an expired lease", () => {
  const access = (token: number, accepted: boolean) =>
    [{ _tag: "Access", token }, { _tag: "AccessOk", accepted }] as const
  const object = combinedObjects({ lock: leased(fencedLock(), { milliseconds: 10 }), disk: fencedResource() })
  const run = (isRejected: boolean) =>
    judge(
      object,
      recorded([
        [0, "ann", ...lock("ann", 1)],
        [12, "bob", ...lock("bob", 2)],
        [13, "bob", ...access(2, true)],
        [14, "ann", ...access(1, !isRejected)],
      ]),
    )
  expect(run(true).verdict).toBe("consistent")
  const found = run(false)
  expect(found).toMatchObject({ verdict: "inconsistent", part: "disk" })
  expect(explain(found)).toContain("No order of the operations on disk explains the results.")
})

it("checks both a lock and the counter that it guards", () => {
  const read = (value: number) => [{ _tag: "Read" }, { _tag: "ReadOk", value }] as const
  const add = [{ _tag: "Add", amount: 1 }, { _tag: "AddOk" }] as const
  const object = combinedObjects({ lock: mutex(), counter: sharedCounter() })
  const found = judge(object, recorded([[0, "ann", ...lock("ann")], [1, "ann", ...add], [2, "bob", ...lock("bob")]]))
  expect(explain(found)).toContain("on lock explains")
  expect(explain(found)).toContain(`bob  Lock "bob" → ok, but ann held the lock: Lock "ann" → ok`)
  expect(judge(object, recorded([[0, "ann", ...add], [1, "ann", ...read(1)]])).verdict).toBe("consistent")
  expect(judge(object, recorded([[0, "ann", ...add], [1, "ann", ...read(0)]]))).toMatchObject({ part: "counter" })
})

it("preserves each object's partitions, and rejects ambiguous operations", () => {
  const object = combinedObjects({ lock: mutex(), store: keyValueStore() })
  expect(object.part?.({ _tag: "Get", key: "x" })).toBe("store x")
  expect(() => combinedObjects({ a: mutex(), b: fencedLock() })).toThrow("a and b both have an operation Lock")
  expect(() => combinedObjects({ mine: { initial: 0, apply: () => [0, 0] } })).toThrow(
    "mine does not declare its operations",
  )
  expect(() => leased(object as any, { milliseconds: 1 })).toThrow("lease each lock separately")
})
