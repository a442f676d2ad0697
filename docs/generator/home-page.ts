/**
 * The first page of the site: what Touchstone is for, a picture of a counterexample, and where to begin.
 *
 * @module
 */
import { toldInRounds } from "../../model-check/explorer/story-order.ts"
import { ARROWS, traceMarkup } from "../../model-check/report/space-time-drawing.ts"
import { spaceTimeOf } from "../../model-check/report/space-time.ts"
import { tellingOf } from "../../model-check/report/telling.ts"
import { pageOf, type Subject } from "./subject.ts"

/** The counterexample of the picture: short, and of something that many have in production. */
const SHOWN = { suite: "lock/replicated-lock", configuration: "lost-in-failover-2" }

const picture = (subjects: ReadonlyArray<Subject>): string => {
  const { checked = [], suite } = subjects.find(({ name }) => name === SHOWN.suite) ?? {}
  const { model, report } = checked.find(({ outcome }) => outcome.configuration === SHOWN.configuration)?.outcome ?? {}
  const trace = report?.properties.find(({ verdict }) => verdict === "violated")?.trace
  if (model === undefined || trace === undefined) {
    throw new Error(
      `the first page shows the counterexample of ${SHOWN.suite}/${SHOWN.configuration}, and there is none`,
    )
  }
  const telling = suite?.page === undefined ? { says: () => undefined } : tellingOf(suite.page, model.processes)
  return `${ARROWS}${traceMarkup(spaceTimeOf(model, toldInRounds(model, trace, false), telling))}`
}

/** The first page, as Markdown. */
export const homePage = (subjects: ReadonlyArray<Subject>): string =>
  [
    "# Touchstone",
    `**Find the order of events that breaks your protocol, before your users do.**`,
    `Locks, transactions, caches and failovers go wrong in some order of events that nobody thought of. Touchstone goes through all of
them. You write down, in TypeScript, what may happen next; it explores everything that this can lead to, millions of states in seconds.
Either your claim holds in every one of them, or you get a shortest sequence of events that breaks it.`,
    `**[Which trouble do you have?](specifications/index.html)** Two clients hold the lock, everybody waits, updates are lost: ${
      subjects.filter(({ suite }) => suite !== undefined).length
    }
protocols and specifications come with Touchstone, each with the stories of how it breaks.`,
    `This is one. A server grants a lock and fails before it has told its replica, and so two clients hold the lock
([all about it](specifications/${pageOf({ name: SHOWN.suite })}.html)):`,
    picture(subjects),
    "## Where to begin",
    `- [The tutorial](../tutorial.md) finds a bug in a cache in front of a database, in a quarter of an hour.
- [Processes, networks and faults](../systems.md): a protocol whose messages get lost and whose processes crash.
- [In your tests](../in-your-tests.md): models in vitest, or in any other test runner.
- [Simulation](../simulation.md): your own async code under every schedule, with virtual time and faults.
- [Judging what a real system did](../judging.md), from a record of its clients' requests and answers;
  and [judging traces](../traces.md), by a model of its protocol.
- [Which replication to take](../replication.md): who may fail, what a request costs, what a wrong suspicion does.
- [Microservices](../microservices.md): which pattern an application lacks, by what happens to it.
- [What tutorials get wrong](../tutorials-wrong.md): code that is copied from page to page, and how it breaks.
- [Lock packages on npm](../findings.md): what they promise, what held, and what did not.
- [The manual](./manual.md): how to install it, and all pages.`,
    "",
  ].join("\n\n")
