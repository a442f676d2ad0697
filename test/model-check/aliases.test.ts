import { Effect } from "effect"
import { expect, it } from "vitest"
import { suitesFor } from "../../model-check/cli/load/loaded-suites.ts"
import { suiteNamed } from "../../model-check/cli/load/suite-names.ts"

/** The names of the public specifications before they moved to `tla/`, and the counts that TLC reports for them. */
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

// This compares only the expected counts; the suite tests check them against a search.
it.each(known)(
  "%s resolves by its former name, and expects the published counts",
  async (name, distinct, generated, depth) => {
    const [suite, alias = ""] = suiteNamed(await Effect.runPromise(suitesFor([name])), name) ?? []
    expect(suite?.name).toBe(`tla/${alias}`)
    const configuration = suite?.configurations.find((one) => `${alias}/${one.name}` === name)
    expect(configuration?.expected).toEqual({ verdict: "holds", distinct, generated, depth })
  },
)
