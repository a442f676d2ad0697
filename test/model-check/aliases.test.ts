import { Effect } from "effect"
import { expect, it } from "vitest"
import { suitesFor } from "../../model-check/cli/load/loaded-suites.ts"
import { suiteNamed } from "../../model-check/cli/load/suite-names.ts"

/** The names that the public specifications had before they stood in `tla/`, and the counts that TLC reports for them. */
const known: ReadonlyArray<readonly [name: string, distinct: number, generated: number, depth: number]> = [
  ["transaction-commit/3-rms", 34, 94, 7],
  ["two-phase/5-rms", 8_832, 58_146, 17],
  ["paxos-commit/2-rms", 1_321_761, 16_959_159, 28],
  ["two-phase-backup/3-rms", 1_245, 5_841, 15],
  ["consensus/3-values", 4, 4, 2],
  ["voting/3-ballots", 6_752, 41_017, 16],
  ["paxos/3-ballots", 185_369, 1_361_380, 25],
  ["peterson/2-processes", 42, 77, 11],
]

// That a configuration has the counts that it expects is seen where all of them are checked.
it.each(known)(
  "%s is found by the name that it had, with its known counts",
  async (name, distinct, generated, depth) => {
    const [suite, asked = ""] = suiteNamed(await Effect.runPromise(suitesFor([name])), name) ?? []
    expect(suite?.name).toBe(`tla/${asked}`)
    const configuration = suite?.configurations.find((one) => `${asked}/${one.name}` === name)
    expect(configuration?.expected).toEqual({ verdict: "holds", distinct, generated, depth })
  },
)
