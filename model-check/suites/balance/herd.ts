/**
 * The suite for the herd effect: balancers that share a stale view all select the same backend.
 *
 * @module
 */
import { Schema } from "effect"
import { oldView } from "../../../spec/balance/herd.ts"
import { backends } from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { herdPage } from "./herd.page.ts"

const constants = {
  balancers: atLeast(1, "balancers"),
  backends: atLeast(1, "backends"),
  view: Schema.Literals(["fresh", "reported", "own"]).annotate({
    description: "the source of a balancer's load information: the actual load, the last report, or its own requests",
  }),
  requests: atLeast(1, "requests"),
  most: atLeast(0, "maximum difference between two backends' loads"),
}

type Constants = ConstantsOf<typeof constants>

/** Balancers that select by their own view of the load. */
const views = ({ backends: count, balancers, most, requests, view }: Constants): AnyModel => {
  const system = oldView({
    balancers: names("p", balancers),
    backends: backends(Object.fromEntries(names("b", count).map((name) => [name, 1]))),
    view,
    requests,
  })
  return system.model({ noHerd: system.noHerd(most) })
}

const base = { balancers: 2, backends: 2, view: "own", requests: 8 } as const

/** The suite `herd`. */
export const herdSuite: Suite = suite({
  name: "balance/herd",
  page: herdPage,
  description: "Several balancers with fresh, stale or local load information",
  source: "Mitzenmacher, How useful is old information? (2000)",
  constants,
  // dprint-ignore
  configurations: [
    holds("fresh", "Fresh load information", { constants: { ...base, view: "fresh", most: 1 }, model: views }),
    holds("own-counts", "Each balancer counts its own requests", { constants: { ...base, most: 2 }, model: views }),
    holds("own-counts-of-three", "Each balancer counts its own requests", {
      constants: { ...base, balancers: 3, requests: 6, most: 3 }, model: views,
    }),
    violated("stampede", "Periodic load reports", {
      constants: { ...base, view: "reported", most: 5 }, model: views, violates: "noHerd", steps: 6,
    }),
    violated("own-counts-differ", "Each balancer counts its own requests, from the same initial state", {
      constants: { ...base, most: 1 }, model: views, violates: "noHerd", steps: 2,
    }),
  ],
})
