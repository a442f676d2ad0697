import { expect, it } from "vitest"
import { suites } from "../../../model-check/suites/index.ts"

it("every shipped configuration has the profile full, and turns a rule off only by its option", () => {
  const profiles = suites.flatMap((suite) =>
    suite.configurations.flatMap(({ constants, model, name }) =>
      (model(constants).system?.shipped?.rules ?? []).map(({ profile }) => ({ name: `${suite.name}/${name}`, profile }))
    )
  ).filter(({ profile }) => profile !== undefined)
  expect(profiles.length).toBeGreaterThan(100)
  const reduced = profiles.filter(({ profile }) => profile !== "full").map(({ name }) => name)
  expect(reduced, `pass profile: "full" to the constructors in these configurations`).toEqual([])
})
