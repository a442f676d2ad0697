import * as fc from "fast-check"
import { it } from "vitest"
import { reaching, sameCount } from "../../../support/reaching.ts"
import { agree, anyModel, limits, Reached, SOURCES } from "./agreement.ts"

const KINDS = ["always", "step", "reachable", "deadlockFree", "refines"]

it("agrees with explicit search in verdicts, trace lengths and counts on random models and systems", async () => {
  const reached = new Reached()
  const cases = [...KINDS.flatMap((kind) => [`${kind} holds`, `${kind} violated`]), "long traces", "over 20 states"]
  const wanted = [...cases, "stuttering", "errors", "memory", "outside", "max-states"]
  await fc.assert(
    fc.property(anyModel, limits, ({ modelOf, what }, limits) => {
      fc.pre(agree(modelOf(), limits, 200, reached))
      reached.add(what)
    }),
    reaching(240, { ...sameCount(SOURCES, 30), ...sameCount(wanted, 1) }, () => Object.fromEntries(reached)),
  )
}, 7_200_000)
