import { expect, it } from "vitest"
import { KIT_PAGES, kitSection } from "../../docs/generator/kit-section.ts"
import { suites } from "../../model-check/suites/index.ts"
import { PLANS } from "../fuzz/references.ts"

it.each(Object.keys(PLANS))("shows the reference as an oracle on the page of %s", (name) => {
  expect(kitSection({ name })?.markup.split("as your oracle")[1]).toContain(`touchstone/${name.split("/")[0]}`)
})

it.each(Object.values(KIT_PAGES).flat())("shows a complete test on the page of %s", (name) => {
  expect(suites.map((suite) => suite.name)).toContain(name)
  expect(kitSection({ name })?.markup.replaceAll(/<.*?>/g, "")).toMatch(
    /(assert\w+) tests any implementation[^]*touchstone\/conformance[^]*await\s+\1/,
  )
})

it("links to the section of the page's own kit", () => {
  expect(kitSection({ name: "lock/optimistic-lock" })?.markup).toContain(`#optimistic-lock"><code>assertOptimisticLock`)
  expect(kitSection({ name: "tla/paxos" })).toBeUndefined()
})
