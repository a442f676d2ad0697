/**
 * `--core` and `--size 5` report the bugs that real implementations have had. The suites are loaded again for each bug,
 * with its edits in the sources of the rules.
 */
import { Result } from "effect"
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { isSuite } from "../../model-check/suite-definition/suite.ts"
import { companionsOf } from "../../model-check/suites/core-selection.ts"
import type { PreliminaryCheck } from "../../model-check/suites/size-plan.ts"
import { load } from "../mutation/changed-modules.ts"
import type { Change } from "../mutation/checker-protocol.ts"
import { ROOT } from "../mutation/root.ts"
import { all } from "../support/replay.ts"
import { checksOf } from "./core-checks.ts"
import { hasCounterexample } from "./detection.ts"
import { type Edit, TRACKED_BUGS } from "./tracked-bugs.ts"

/** Without `TOUCHSTONE_ALL`, only these are planted. */
const SAMPLE = new Set(["install-keeps-own-members", "duplicate-vote-counts", "step-runs-after-its-compensation"])

const sourceOf = (file: string): string => readFileSync(ROOT + file, "utf8")

const changesOf = (edits: ReadonlyArray<Edit>): ReadonlyArray<Change> =>
  Array.from(Map.groupBy(edits, ({ file }) => file), ([file, own]) => ({
    file,
    text: own.reduce((text, { from, to }) => text.replace(from, () => to), sourceOf(file)),
  }))

/** An error is no report. */
const isViolated = (row: PreliminaryCheck): boolean =>
  Result.getOrElse(Result.try(() => hasCounterexample(row.model(row.constants), row)), () => false)

it.each(TRACKED_BUGS)("each edit of $name has one place in the rules", ({ edits }) => {
  const stale = edits.filter(({ file, from }) => sourceOf(file).split(from).length !== 2)
  expect(stale, "write these anew in tracked-bugs.ts").toEqual([])
})

describe.each(TRACKED_BUGS.filter(({ name }) => all || SAMPLE.has(name)))(
  "$suite",
  ({ edits, foundBy, name, suite }) => {
    it(`reports ${name}`, async () => {
      const changes = changesOf(edits)
      const [changed, ...companions] = await Promise.all(
        [suite, ...companionsOf(suite)].map(async (one) =>
          Object.values(await load(`model-check/suites/${one}.ts`, changes)).find(isSuite)!
        ),
      )
      const { shared } = checksOf(changed, companions)
      const likeliestFirst = shared.toSorted((one, other) =>
        Number(other.name === foundBy) - Number(one.name === foundBy)
      )
      expect(likeliestFirst.find(isViolated)?.name, "if no row finds it, add one to core-protocols.ts").toBe(foundBy)
    })
  },
)
