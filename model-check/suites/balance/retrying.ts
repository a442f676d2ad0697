/**
 * The suite for retries. They double the load of a slow backend, unless they cancel the previous attempt or have a
 * budget.
 *
 * @module
 */
import { Schema } from "effect"
import { retrying } from "../../../spec/balance/retrying.ts"
import { retryBudget } from "../../../src/balance/index.ts"
import { type AnyModel, names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { retryingPage } from "./retrying.page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  retries: atLeast(0, "retries per client"),
  cancels: Schema.Boolean.annotate({ description: "whether a retry cancels the previous attempt" }),
  more: atLeast(0, "maximum active requests beyond the number of waiting clients"),
}

type Constants = ConstantsOf<typeof constants>

/** Clients that retry when they time out. */
const unbudgeted = ({ cancels, clients, more, retries }: Constants): AnyModel => {
  const system = retrying({ clients: names("c", clients), retries, cancels })
  return system.model({ noStorm: system.noStorm(more) })
}

/** Clients that retry, with a budget of 20 % and a minimum of one retry. */
const budgeted = ({ cancels, clients, more, retries }: Constants): AnyModel => {
  const mayRetry = retryBudget({ percent: 20, minimum: 1 })
  const system = retrying({ clients: names("c", clients), retries, cancels, mayRetry })
  return system.model({ noStorm: system.noStorm(more) })
}

/**
 * A retry budget of `percent`. Checks that, when a retry starts, the load is at most `load` percent of the load without
 * retries.
 */
const bounded = (percent: number, load: number) => ({ cancels, clients, retries }: Constants): AnyModel => {
  const budget = { percent, minimum: 1 }
  const system = retrying({ clients: names("c", clients), retries, cancels, mayRetry: retryBudget(budget) })
  return system.model({ loadAtRetry: system.loadAtRetry({ percent: load, minimum: budget.minimum }) })
}

const base = { clients: 4, retries: 3, cancels: false, more: 0 }

/** The suite `retrying`. */
export const retryingSuite: Suite = suite({
  name: "balance/retrying",
  page: retryingPage,
  description: "Clients that retry against a slow backend while their first attempts are still running",
  source: "Beyer et al., Site Reliability Engineering (2016), chapter 22, Addressing cascading failures",
  constants,
  // dprint-ignore
  configurations: [
    holds("cancelled", "A retry cancels the previous attempt", {
      constants: { clients: 3, retries: 1, cancels: true, more: 0 }, model: unbudgeted,
    }),
    holds("budget", "A retry budget of 20 %", { constants: { ...base, retries: 2, more: 1 }, model: budgeted }),
    holds("budget-half", "A retry budget of 50 %; the load at most doubles", {
      constants: base, model: bounded(50, 200),
    }),
    violated("doubled", "Every client retries once", {
      constants: { ...base, clients: 3, retries: 1, more: 2 }, model: unbudgeted, violates: "noStorm", steps: 6,
    }),
    violated("budget-is-used", "The claim that a budget allows no retries", {
      constants: { ...base, retries: 2 }, model: budgeted, violates: "noStorm", steps: 2,
    }),
    violated("budget-is-no-sum", "The claim that a 50 % budget adds 50 % to the load", {
      constants: base, model: bounded(50, 150), violates: "loadAtRetry", steps: 5,
    }),
    violated("budget-of-all", "A retry budget of 100 %", {
      constants: { ...base, clients: 3 }, model: bounded(100, 300), violates: "loadAtRetry", steps: 4,
    }),
    // Without a budget, the same clients exceed the bound that the budget keeps.
    violated("no-budget", "Clients retry without a budget", {
      constants: { ...base, retries: 2, more: 1 }, model: unbudgeted, violates: "noStorm", steps: 3, kind: "flawed",
    }),
  ],
})
