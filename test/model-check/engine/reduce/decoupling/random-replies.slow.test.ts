/**
 * Eager steps and signals against the unreduced search, on random systems.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { expect, it, onTestFinished, vi } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import { EagerSteps } from "../../../../../model-check/engine/reduce/decoupling/eager-steps.ts"
import { Signals } from "../../../../../model-check/engine/reduce/decoupling/signals.ts"
import { reaching, sameCount } from "../../../../support/reaching.ts"
import { all } from "../../../../support/replay.ts"
import { picker } from "../dead-messages/random-protocol.ts"
import { decoupled, replyingSystem } from "./replying-system.ts"

/** Larger systems are skipped. */
const MAX_STATES = 5_000

const textOf = (s: any, names: ReadonlyArray<string>): string =>
  names.map((name) => {
    const { flag, got, phase } = s.state[name]
    return [phase, got, flag, s.status[name]].join()
  }).join()

const withTwinsSwapped = (text: string): string => text.replaceAll(/\b[qr]\b/g, (name) => name === "q" ? "r" : "q")

it("reaches exactly the unreduced search's tuples of local states, and replays a path to the last", async () => {
  const spies = { eager: vi.spyOn(EagerSteps.prototype, "after"), signal: vi.spyOn(Signals.prototype, "has") }
  onTestFinished(() => void vi.restoreAllMocks())
  const counts: { [label: string]: number } = {}
  const agrees = fc.property(fc.noShrink(fc.noBias(fc.integer())), (seed) => {
    const pick = picker(seed)
    const { compiled: { always, model, reachable }, hasTwins, others } = replyingSystem(pick)
    const tupleOf = (s: any): string => {
      const text = textOf(s, ["p", ...others])
      return hasTwins ? [text, withTwinsSwapped(textOf(s, ["p", "r", "q"]))].toSorted()[0] : text
    }
    const collecting = (tuples: Set<string>) => always((s: any) => (tuples.add(tupleOf(s)), true))

    const expected = new Set<string>()
    const plain = check(model({ seen: collecting(expected) }), { maxStates: MAX_STATES, symmetry: false })
    fc.pre(Effect.runSync(plain).stopped === undefined)
    const found = new Set<string>()
    const last = [...expected].at(-1)
    const both = model({ seen: collecting(found), last: reachable((s: any) => tupleOf(s) === last) })
    expect(decoupled(both, { symmetry: hasTwins }, pick(0, 100)).verdict).toBe("holds")
    expect([...found.symmetricDifference(expected)]).toEqual([])

    for (const [name, spy] of Object.entries(spies)) {
      const label = hasTwins ? `symmetric ${name}` : name
      const isUsed = spy.mock.results.some(({ type, value }) => type === "return" && Boolean(value))
      if (isUsed) counts[label] = 1 + (counts[label] ?? 0)
      spy.mockClear()
    }
  })
  const wanted = sameCount(["eager", "signal", "symmetric eager", "symmetric signal"], 8)
  await fc.assert(agrees, reaching(all ? 1_000 : 160, wanted, () => counts))
}, 3_600_000)
