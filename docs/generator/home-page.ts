/**
 * The home page: a running protocol, the three paths through Touchstone, and the table of the reference protocols.
 *
 * @module
 */
import { lexer, type Tokens } from "marked"
import { readFileSync } from "node:fs"
import { orderedInRounds } from "../../model-check/explorer/story-order.ts"
import { narrationOf } from "../../model-check/report/diagram/narration.ts"
import { traceMarkup } from "../../model-check/report/diagram/space-time-drawing.ts"
import { type SpaceTime, spaceTimeOf } from "../../model-check/report/diagram/space-time.ts"
import { markdownRenderer } from "./markup.ts"
import { guidePath } from "./navigation.ts"
import { referenceTable } from "./reference-table.ts"
import type { Page } from "./site-page.ts"
import { pathOf, type Subject } from "./subject.ts"

/** The counterexample in the diagram: short, and common in production. */
export const SHOWN = { suite: "lock/replicated-lock", configuration: "lost-in-failover-2" } as const

/** The diagram of that counterexample. */
const shownDiagram = (subjects: ReadonlyArray<Subject>): SpaceTime => {
  const { checked = [], suite } = subjects.find(({ name }) => name === SHOWN.suite) ?? {}
  const { model, report } = checked.find(({ outcome }) => outcome.configuration === SHOWN.configuration)?.outcome ?? {}
  const trace = report?.properties.find(({ verdict }) => verdict === "violated")?.trace
  if (model === undefined || trace === undefined || suite?.page === undefined) {
    throw new Error(`the home page needs the counterexample of ${SHOWN.suite}/${SHOWN.configuration}`)
  }
  return spaceTimeOf(model, orderedInRounds(model, trace, false), narrationOf(suite.page, model.processes))
}

const render = markdownRenderer()

/** The guides whose examples the home page quotes. Tests run these examples, so they stay true. */
const QUOTED = ["README.md", "docs/models.md"]

/** The Markdown of the quoted guides. */
export const quotedGuides = (): string => QUOTED.map((page) => readFileSync(page, "utf8")).join("\n")

/** The code blocks from the first that contains `text` on, as HTML. */
const quoted = (guides: string, text: string, count: number): string => {
  const blocks = lexer(guides).filter((token): token is Tokens.Code => token.type === "code")
  const first = blocks.findIndex(({ raw }) => raw.includes(text))
  if (first < 0) {
    throw new Error(`the home page quotes the block of ${QUOTED.join(" or ")} with "${text}", but there is none`)
  }
  return `<div class="example">${blocks.slice(first, first + count).map(({ raw }) => render(raw)).join("")}</div>`
}

const processCard = (name: string): string =>
  `<div class="node" data-node="${name}"><b>${name}</b> <span class="phase">waiting</span><div>${
    ["Crash", "Partition"].map((action) =>
      `<button type="button" class="${action.toLowerCase()}" disabled><span>${action}</span><i> ${name}</i></button>`
    ).join("")
  }</div></div>`

/** The figure in which `browser/live-figure.ts` runs two-phase commit. Without that script, its buttons stay disabled. */
const LIVE_FIGURE = `<figure id="live">
<figcaption>The shipped <a href="${pathOf({ name: "commit/two-phase-commit" })}">two-phase commit</a>, live</figcaption>
${processCard("coordinator")}
<div class="network" aria-hidden="true"><svg>
<line class="coordinator p1" x1="50%" y1="0" x2="14%" y2="86%"/><line class="coordinator p2" x1="50%" y1="0" x2="86%" y2="86%"/>
<line class="p1 p2" x1="14%" y1="86%" x2="86%" y2="86%"/>
<line class="p1" x1="14%" y1="86%" x2="14%" y2="100%"/><line class="p2" x1="86%" y1="86%" x2="86%" y2="100%"/>
</svg><div class="messages"></div></div>
${processCard("p1")}${processCard("p2")}
<p class="status" aria-live="off">This figure needs JavaScript.</p>
<div class="controls"><span class="transaction quiet"></span><button type="button" class="play" disabled>Play</button><button type="button" class="step" disabled>Step</button></div>
</figure>`

const PATHS = [
  ["read", "Read a protocol", "Study its algorithm, its guarantees and the ways in which it fails."],
  ["test", "Test your code", "Run your own implementation under many schedules and faults."],
  ["check", "Check a design", "Explore every state of a model, and get the shortest counterexample."],
] as const

const DESCRIPTION =
  "Two-phase commit, Paxos, Raft, distributed locks, load balancers, failover and microservice patterns: each is a readable state machine that is model checked under faults."

const link = (guide: string, text: string): string => `<a href="${guidePath(guide)}">${text}</a>`

/** The home page. */
export const homePage = (subjects: ReadonlyArray<Subject>, guides: string): Page => ({
  path: "index.html",
  title: "Touchstone: verified reference protocols for distributed systems",
  description: DESCRIPTION,
  scripts: ["live-figure.js"],
  body: `<div class="opening"><div><h1 class="hero">Verified reference protocols for distributed systems</h1>
<p class="lead">${DESCRIPTION} The same TypeScript tools test your code and check your designs.</p></div>
${LIVE_FIGURE}
<ul class="cards">${PATHS.map(([id, title, text]) => `<li><a href="#${id}">${title}</a>${text}</li>`).join("\n")}</ul>
</div>
<h2 id="read">Read a protocol</h2>
<p>Each page has the algorithm, the evidence, and the assumptions under which each property holds. These are the
core protocols, which are all model checked and fuzzed; the index has <a href="specifications/index.html">all ${
  subjects.filter(({ suite }) => suite !== undefined).length
} protocols and specifications</a>. A tick under <i>proved</i> means that the main safety properties are proved for any size, under
<a href="${
  guidePath("proofs")
}#shipped-proofs">the proof's assumptions</a>. Words in its place give the scope of a narrower proof.</p>
<div class="references">${render(referenceTable({ ofSuite: (name) => pathOf({ name }), ofGuide: guidePath }))}</div>
<p>The pages draw counterexamples as sequence diagrams, and you can step through any run in the <a href="explore.html">explorer</a>.
Here a lock server fails before it has replicated a grant, and <a href="${
  pathOf({ name: SHOWN.suite })
}">two clients hold the lock</a>.</p>
<div class="shown">${traceMarkup(shownDiagram(subjects))}</div>
<h2 id="test">Test your code</h2>
<p id="install">After <code>npm ci</code> in a checkout of Touchstone, create a project, and run the commands below in it: the npm package named
<code>touchstone</code> is unrelated. The ${link("getting-started", "installation guide")} covers existing projects.</p>
${quoted(guides, "touchstone init", 1)}
<p>A ${
  link("conformance", "conformance kit")
} runs your code under faults. This lock deletes its key without checking the owner:</p>
${quoted(guides, "my-lock.mts", 2)}
<p>You can also ${link("simulating-applications", "find races in an unmodified application")}, or use a reference as the
${link("model-based-testing", "oracle for your port")}. See <a href="${
  guidePath("getting-started")
}#which-technique">which technique fits</a>.</p>
<h2 id="check">Check a design</h2>
<p>A model has variables, actions and properties, and the checker tries every order of the actions. Is a lease that expires
still mutually exclusive?</p>
${quoted(guides, "design.ts", 2)}
<p>The ${link("tutorial", "tutorial")} finds and fixes a subtler race. ${
  link("systems", "Systems")
} add networks, crashes and clocks as options, and the
${link("README.md", "overview")} compares Touchstone with TLA+ and Jepsen.</p>`,
})
