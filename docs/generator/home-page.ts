/**
 * The home page: what Touchstone is, how to install it, a model with its counterexample, and where to go next.
 *
 * @module
 */
import { lexer, type Tokens } from "marked"
import { orderedInRounds } from "../../model-check/explorer/story-order.ts"
import { narrationOf } from "../../model-check/report/diagram/narration.ts"
import { traceMarkup } from "../../model-check/report/diagram/space-time-drawing.ts"
import { type SpaceTime, spaceTimeOf } from "../../model-check/report/diagram/space-time.ts"
import { codeMarkup } from "./markup.ts"
import type { Page } from "./site-page.ts"
import { pageOf, type Subject } from "./subject.ts"

/** The counterexample in the diagram: short, and common in production. */
export const SHOWN = { suite: "lock/replicated-lock", configuration: "lost-in-failover-2" } as const

/** The diagram of that counterexample. It is also the README's picture. */
export const shownDiagram = (subjects: ReadonlyArray<Subject>): SpaceTime => {
  const { checked = [], suite } = subjects.find(({ name }) => name === SHOWN.suite) ?? {}
  const { model, report } = checked.find(({ outcome }) => outcome.configuration === SHOWN.configuration)?.outcome ?? {}
  const trace = report?.properties.find(({ verdict }) => verdict === "violated")?.trace
  if (model === undefined || trace === undefined || suite?.page === undefined) {
    throw new Error(`the home page needs the counterexample of ${SHOWN.suite}/${SHOWN.configuration}`)
  }
  return spaceTimeOf(model, orderedInRounds(model, trace, false), narrationOf(suite.page, model.processes))
}

/** The README's installation commands, its first model and that model's output. Tests run these, so they stay true. */
const quoted = (readme: string): ReadonlyArray<string> => {
  const blocks = lexer(readme).filter((token): token is Tokens.Code => token.type === "code")
  const find = (language: string, from = 0): number => {
    const index = blocks.findIndex(({ lang = "" }, at) => at >= from && lang.split(" ")[0] === language)
    if (index < 0) throw new Error(`the home page quotes a ${language} block of README.md, but there is none`)
    return index
  }
  return [find("sh"), find("ts"), find("console", find("ts"))]
    .map((index) => codeMarkup(blocks[index].text, blocks[index].lang?.split(" ")[0]))
}

const FEATURES = [
  ["models", "Model checking", "Check invariants, deadlock freedom and refinement in every reachable state."],
  [
    "systems",
    "Networks and faults",
    "Write processes; add message loss, partitions, crashes and clock skew as options.",
  ],
  ["liveness", "Liveness and fairness", "Find livelocks and starvation under weak and strong fairness."],
  [
    "simulation",
    "Deterministic simulation",
    "Run async code under every interleaving, with virtual time, to find race conditions.",
  ],
  [
    "linearizability",
    "Linearizability checking",
    "Check recorded histories of registers, locks, queues and transactions.",
  ],
  ["fault-injection", "Fault injection", "Kill, pause and partition real processes, and check what their clients saw."],
] as const

/** The home page. */
export const homePage = (subjects: ReadonlyArray<Subject>, readme: string): Page => {
  const [installation, model, output] = quoted(readme)
  const description =
    "Touchstone explores every interleaving of a protocol written in TypeScript. Either your invariants hold in every reachable state, or you get a shortest counterexample."
  return {
    path: "index.html",
    title: "Touchstone: model checking for distributed protocols in TypeScript",
    description,
    body: `<h1 class="hero">Model checking for distributed protocols, in TypeScript</h1>
<p class="lead">${description} It ships with checked implementations of Raft, Paxos, two-phase commit, distributed locks and load balancers.</p>
<div class="actions"><a href="guides/tutorial.html">Tutorial</a> <a href="specifications/index.html">${
      subjects.filter(({ suite }) => suite !== undefined).length
    } protocols and specifications</a> <a href="guides/overview.html">Comparison with TLA+ and Jepsen</a></div>
<h2 id="install">Install</h2>
<p>In a checkout of the repository:</p>
<div class="example">${installation}</div>
<p>Run every command on this site in that checkout, or in a project that has installed it: the npm package named
<code>touchstone</code> is unrelated. The <a href="guides/installation.html">installation guide</a> covers Node versions and adding Touchstone to a project.</p>
<h2 id="example">Find a bug</h2>
<p>A model has variables, actions and properties. The checker tries every order of the actions.</p>
<div class="example">${model}${output}</div>
<h2 id="protocols">See how protocols fail</h2>
<p>Each specification page shows counterexamples as sequence diagrams. Here a lock server fails before it has replicated a
grant, and <a href="specifications/${pageOf({ name: SHOWN.suite })}.html">two clients hold the lock</a>.</p>
<div class="shown">${traceMarkup(shownDiagram(subjects))}</div>
<h2 id="features">Features</h2>
<ul class="cards">${
      FEATURES.map(([guide, title, text]) => `<li><a href="guides/${guide}.html">${title}</a>${text}</li>`).join("\n")
    }</ul>`,
  }
}
