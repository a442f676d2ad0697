import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { linksWithoutViolation, showsViolation } from "../../docs/generator/explorer-links.ts"
import { storyMarkup } from "../../docs/generator/story.ts"
import { checked } from "../../docs/generator/suite-results.ts"
import { Explorer } from "../../model-check/explorer/explorer.ts"
import { openingRun } from "../../model-check/explorer/opening.ts"
import { suites } from "../../model-check/suites/index.ts"
import type { AnyModel } from "../../src/index.ts"
import { long } from "../support/slow.ts"
import { links, subjectOf } from "./subjects.ts"

describe("a link to a failing run", () => {
  // The site's build applies this check to every page.
  it("must show its violation at the end of its path", async () => {
    const subject = await subjectOf("lock/pessimistic-lock", ["starves-2"])
    const story = storyMarkup(subject, subject.checked[0], links, false)
    const shortened = story.replace(/(explore\.html[^"]*)\/[^/"]*"/, `$1"`)
    expect(linksWithoutViolation(new Map([["whole.html", story], ["shortened.html", shortened]]))).toEqual([
      "shortened.html links to a run of lock/pessimistic-lock/starves-2 in which the explorer shows no violation",
    ])
  })

  for (const suite of suites) {
    const { name, page } = suite
    const failing = suite.configurations.flatMap(({ expected, ...rest }) =>
      expected.verdict === "violated" ? [{ ...rest, expected }] : []
    )
    if (failing.length === 0) continue
    const explorerFor = (configuration: string) => (model: AnyModel) =>
      new Explorer(model, {}, undefined, page && { page, configuration })

    // CI has recorded these counterexamples, so this searches for none. The next test also covers the long-running ones.
    it(`of ${name} still shows its violation in the order of the page`, async () => {
      const blank: Array<string> = []
      for (const configuration of failing.filter(({ long = false }) => !long)) {
        const { constants, expected: { property }, model } = configuration
        const { trace } = (await checked(suite, configuration)).properties.find(({ name }) => name === property)!
        const made = model(constants)
        // One explorer shares its caches between both calls, and also draws the scene in the words of the page.
        const explorer = explorerFor(configuration.name)(made)
        const { claims, lost } = explorer.sceneAt(explorer.pathTo(property, trace!, made).way)
        const { verdict } = claims.find(({ name }) => name === property) ?? {}
        if (lost !== undefined || verdict !== "false") blank.push(configuration.name)
      }
      expect(blank).toEqual([])
    })

    long(`of ${name} shows its violation if it has no path`, async () => {
      const blank: Array<string> = []
      for (const configuration of failing) {
        const { constants, expected, model } = configuration
        // The search has more time than on the site, since the machine may be busy.
        const { way } = await Effect.runPromise(
          openingRun(model(constants), expected, undefined, explorerFor(configuration.name), { maxSeconds: 600 }),
        )
        if (!showsViolation(configuration, way)) blank.push(configuration.name)
      }
      expect(blank).toEqual([])
    })
  }
})
