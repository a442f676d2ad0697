/**
 * The suite for the live hour clock, with TLC's counts for `LiveHourClock`, and a variant without fairness.
 *
 * @module
 */
import { LiveHourClock } from "../../../spec/tla/live-hour-clock.ts"
import { type Model, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { liveHourClockPage } from "./live-hour-clock.page.ts"

/** The clock without its fairness assumption. */
const stopping = (): Model<LiveHourClock> =>
  variant(LiveHourClock(), "LiveHourClock, which may stop", ({ action }) => ({
    actions: { HCnxt: action((s) => ({ hr: s.hr === 12 ? 1 : s.hr + 1 })) },
  }))

/** The suite `live-hour-clock`. */
export const liveHourClockSuite: Suite = suite({
  name: "tla/live-hour-clock",
  page: liveHourClockPage,
  description: "The smallest specification with a liveness property",
  source: "Lamport, Specifying Systems (2002), chapter 8; specification LiveHourClock",
  constants: {},
  // dprint-ignore
  configurations: [
    holds("12-hours", "Ticking is weakly fair", {
      constants: {}, model: LiveHourClock, distinct: 12, generated: 24, depth: 1,
    }),
    violated("may-stop", "There is no fairness assumption", {
      constants: {}, model: stopping, violates: "AlwaysTick", steps: 0,
    }),
  ],
})
