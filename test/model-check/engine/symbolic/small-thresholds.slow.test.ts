import * as fc from "fast-check"
import { afterAll, expect, it, vi } from "vitest"
import { inFull, models, replay } from "../../../replay.ts"
import { agree, generators, limits, Reached } from "./agreement.ts"

// Other files share the modules of this process, so the mocked ones are loaded anew, before and after.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())

const drawn = vi.hoisted(() => ({ warmUp: 0 }))

// Operations pause after every step, and almost every new value moves the vectors. Without walks, the fields are discovered
// round by round, so levels are inserted and reordered.
vi.mock("../../../../model-check/engine/thresholds.ts", async (original) => ({
  ...await original<object>(),
  WORD_BITS: 8,
  INTERNED_BITS: 1,
  COUNT_BITS: 1,
  MOST_CHILDREN: 1,
  REFINEMENT_BYTES: 2 ** 13,
  DIAGRAM_TABLE: 4,
  LARGEST_CACHE: 64,
  DIAGRAM_WORK: 1,
  get WARM_UP_STEPS() {
    return drawn.warmUp
  },
}))

it(
  "agrees with explicit search although garbage is collected at every pause, and the layout keeps moving",
  async () => {
    const { Diagrams } = await import("../../../../model-check/engine/symbolic/diagrams.ts")
    vi.spyOn(Diagrams.prototype, "isCrowded", "get").mockReturnValue(true)
    const relevel = vi.spyOn(Diagrams.prototype, "relevel")
    const reached = new Reached()
    for (const { modelOf } of generators) {
      fc.assert(
        fc.property(modelOf, limits, fc.constantFrom(0, 0, 2), (modelOf, limits, warmUp) => {
          drawn.warmUp = warmUp
          fc.pre(agree(modelOf(), limits, 60, reached))
          reached.add("inserted levels", relevel.mock.calls.length)
          relevel.mockClear()
        }),
        { numRuns: models(10), ...replay },
      )
    }
    vi.restoreAllMocks()
    for (const name of ["collections", "relayouts", "inserted levels", "long traces", "over 20 states"]) {
      expect(reached.count(name), name).toBeGreaterThan(inFull(2))
    }
  },
  7_200_000,
)
