import { describe, expect, it, vi } from "vitest"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { Constants } from "../../../../model-check/engine/state/constants.ts"
import { Location, ownerOf } from "../../../../model-check/engine/state/location.ts"
import { knownInstances } from "../../../../src/model/values/instance.ts"

const IDLE = { _tag: "Idle" }
const at = new Location(["phase"], ownerOf(new Memory(2 ** 20), knownInstances))

/** The constants of one thread, whose audits have already looked up `lookUps` other values. */
const thread = (lookUps: number) => {
  const constants = new Constants(() => {})
  for (let value = 0; value < lookUps; value++) constants.has(at.owner.encode({ value }))
  return {
    constants,
    audit: () => constants.has(at.owner.encode(IDLE)),
    discover: () => {
      constants.watch("call")
      constants.addArgument(IDLE, at)
    },
  }
}

describe.each([0, 5_000])("a constant that only another thread knows, after %i other look-ups", (lookUps) => {
  it("is late if the audit came before the merge", () => {
    const [auditor, finder] = [thread(lookUps), thread(0)]
    auditor.audit()
    finder.discover()
    const [audited, found] = [auditor.constants.portable(), finder.constants.portable()]
    expect([auditor.constants.merge(found), finder.constants.merge(audited)]).toEqual([true, true])
  })

  it("is late if the audit comes after the merge", () => {
    const [finder, auditor] = [thread(0), thread(lookUps)]
    finder.discover()
    auditor.constants.merge(finder.constants.portable())
    auditor.audit()
    expect(auditor.constants.isLate).toBe(true)
  })

  it("is late if it is discovered after the merge", () => {
    const [auditor, finder] = [thread(lookUps), thread(0)]
    auditor.audit()
    finder.constants.merge(auditor.constants.portable())
    finder.discover()
    expect(finder.constants.isLate).toBe(true)
  })

  it("is not late if each thread discovered it before its audits", () => {
    const [first, second] = [thread(0), thread(0)]
    first.discover()
    for (let value = 0; value < lookUps; value++) first.constants.has(at.owner.encode({ value }))
    first.audit()
    const isMissed = second.constants.merge(first.constants.portable())
    second.discover()
    expect([isMissed, second.constants.isLate]).toEqual([false, false])
  })
})

it("finds a constant among the items of a long list with one look-up for each", () => {
  const constants = new Constants(() => {})
  constants.watch("call")
  const run = () => {
    constants.beginRun()
    for (let item = 0; item < 300; item++) constants.observe({ item }, at)
    constants.observe(IDLE, at)
  }
  run()
  using has = vi.spyOn(Set.prototype, "has")
  run()
  expect(has.mock.calls.length).toBeLessThan(10 * 300)
  expect([...constants.known.values()]).toEqual([IDLE])
})
