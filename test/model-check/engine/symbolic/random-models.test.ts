import * as fc from "fast-check"
import { expect, it } from "vitest"
import { inFull, models, replay } from "../../../support/replay.ts"
import { slowRows } from "../../../support/slow.ts"
import { agree, generators, limits, Reached } from "./agreement.ts"

const KINDS = ["always", "step", "reachable", "deadlockFree", "refines"]

it("agrees with explicit search in verdicts, trace lengths and counts on random models and systems", () => {
  const reached = new Reached()
  for (const { modelOf, what } of generators) {
    fc.assert(
      fc.property(modelOf, limits, (modelOf, limits) => {
        fc.pre(agree(modelOf(), limits, 200, reached))
        reached.add(what)
      }),
      { numRuns: models(48, 2), ...replay },
    )
  }
  const cases = [...KINDS.flatMap((kind) => [`${kind} holds`, `${kind} violated`]), "long traces", "over 20 states"]
  const wanted = [...cases, "stuttering", "errors", "memory", ...slowRows(["outside", "max-states"])]
  expect(wanted.filter((name) => reached.count(name) <= inFull(0))).toEqual([])
}, 7_200_000)
