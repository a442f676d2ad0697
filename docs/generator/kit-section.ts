/**
 * The section of a specification page that shows its conformance kit, and the reference as an oracle. The examples come
 * from the guides and from `oracle-examples.md`, where they are tested.
 *
 * @module
 */
import { readdirSync, readFileSync } from "node:fs"
import { blocks, collapsed, fenced, headed, list, unwrapped, urlOf } from "./markdown.ts"
import { codeMarkup, folded, proseMarkup, type Section, section } from "./markup.ts"
import { guidePath } from "./navigation.ts"
import type { Subject } from "./subject.ts"

const GUIDES = readdirSync("docs").filter((file) => /^conformance.*\.md$/.test(file)).map((file) => `docs/${file}`)

const STARTERS = "docs/generator/oracle-examples.md"

/** The pages for each heading of the guides. */
export const KIT_PAGES: { readonly [heading: string]: ReadonlyArray<string> } = {
  Lock: ["lock/pessimistic-lock", "lock/fenced-lease", "lock/redlock", "tutorials/redis-lock"],
  "Optimistic lock": ["lock/optimistic-lock"],
  Idempotency: ["service/idempotency-key", "replication/redundant-workers"],
  "Atomic commit": ["commit/two-phase-commit", "commit/presumed-abort", "tutorials/two-phase-commit"],
  Consensus: ["consensus/single-decree-paxos", "tutorials/paxos"],
  "Replicated store": [
    "consensus/multi-paxos",
    "replication/abd-register",
    "replication/failover",
    "replication/primary-backup",
    "replication/raft-cluster",
    "replication/raft-reads",
  ],
  "Load balancer": [
    "balance/round-robin",
    "balance/smooth-weighted-round-robin",
    "balance/haproxy-round-robin",
    "balance/uniform-random",
    "balance/weighted-random",
    "balance/least-connections",
    "tutorials/round-robin",
  ],
  "Circuit breaker": ["service/circuit-breaker"],
  Saga: ["service/saga"],
  "Transactional outbox": ["service/transactional-outbox"],
}

const PORT = "For a port: this reference as your oracle"

const PROCESS_PORT = blocks(
  unwrapped(
    `In \`port.ts\`, export \`createPort(role)\`. It returns a new process of that name, with the parameters that the
test gives to the reference. In \`roles\`, keep only those that you have ported. The test calls your process's method
\`handle(event, now)\`, where \`now\` is its clock in ticks, with these events:`,
  ),
  list([
    "`{ _tag: \"Start\" }` comes first. If it comes again, the process has lost its disk too.",
    "`{ _tag: \"Input\", input, args }` has the name of an input, and its arguments as an object.",
    "`{ _tag: \"Message\", from, message }` has a message, whose `_tag` is its name in the rules.",
    "`{ _tag: \"Timer\", timer }` names a timer that has fired, and so is no longer pending.",
    "`{ _tag: \"Restart\" }` is a crash and the recovery from it.",
  ]),
  "For every event, even one that it ignores, `handle` returns `{ sends, replies, timers }`:",
  list([
    "`sends` lists the messages of this step in order, each as `{ to, message }`.",
    "`replies` lists the results that this step returns to the application.",
    "`timers` maps the name of every pending timer to the `now` at which it is due, or to `null` if the reference has no clock.",
  ]),
)

const EFFECT = "The test also reads the field of your process's `state` that `effect` names."

const BALANCER_PORT = blocks(
  unwrapped(
    `In \`port.ts\`, export \`createBalancer(pool)\`. The pool is a list of \`{ name, weight }\`, and all of these backends
start as members. Return an object with these methods:`,
  ),
  list([
    "`join(name)` and `leave(name)` add and remove a member.",
    "`choose(healthy)` gets the names of the healthy backends, which need not be members. It returns the name of a healthy member whose weight is not 0, or `null` if there is none. A random balancer gets a number as its second argument, and uses it in place of `Math.random()`.",
  ]),
)

/** A kit's function, and the section of a guide that has its example. */
export interface Kit {
  readonly name: string
  readonly guide: string
  readonly anchor: string
  readonly example: string
}

/** The first TypeScript block under a heading of a Markdown file, or "". */
const exampleIn = (file: string, heading: string): string => {
  const text = readFileSync(file, "utf8").split(/^## /m).find((part) => part.startsWith(`${heading}\n`))
  return /^```ts.*\n([^]*?)\n```/m.exec(text ?? "")?.[1] ?? ""
}

/** The kit that checks a subject's problem, if there is one. */
export const kitOf = ({ name }: Pick<Subject, "name">): Kit | undefined => {
  const heading = Object.keys(KIT_PAGES).find((heading) => KIT_PAGES[heading].includes(name))
  if (heading === undefined) return undefined
  const guide = GUIDES.find((path) => readFileSync(path, "utf8").includes(`\n## ${heading}\n`)) ?? GUIDES[0]
  const example = exampleIn(guide, heading)
  const [kit] = /\bassert[A-Z]\w+/.exec(example) ?? []
  if (kit === undefined) throw new Error(`No guide has an example of a kit under the heading ${heading}`)
  return { name: kit, guide, anchor: heading.toLowerCase().replaceAll(" ", "-"), example }
}

/** The test with which a port of a protocol starts, or "". */
export const starterOf = (protocol: string): string => {
  const own = exampleIn(STARTERS, protocol)
  if (own === "") return ""
  if (protocol.startsWith("balance/")) {
    const [imports, comparison] = own.split("\n\n")
    return exampleIn(STARTERS, "Test of a balancer").replace("\n", `\n${imports}\n`)
      .replace(/^( +)\/\/ comparison$/m, (_, indent) => comparison.replace(/^/gm, indent))
  }
  const used = ["fifo", "named", "system", "unordered"].filter((name) => own.includes(`${name}(`))
  const whole = exampleIn(STARTERS, "Test of a role")
  // Only a process whose state is the service's data has an effect to compare.
  const test = own.includes("const effect") ? whole : whole.replace("state, ", "").replace(/^.*\(effect in.*\n/m, "")
  // The protocol's part goes after the imports.
  return test.replace("\n\n", () => `\n${own}\n`).replace("\n", `\nimport { ${used.join(", ")} } from "touchstone"\n`)
}

/**
 * The instructions for testing a port, and the test, as Markdown; or "" if the protocol has no such test.
 *
 * @param urlOfGuide - the address of a guide, by its path in the repository.
 */
const portMarkdown = (name: string, urlOfGuide: (path: string) => string): string => {
  const starter = starterOf(name)
  if (starter === "") return ""
  const kit = kitOf({ name })
  const guide = `${urlOfGuide("docs/model-based-testing.md")}#a-reference-as-the-oracle`
  return blocks(
    unwrapped(`This test [compares single steps](${guide}), including the reference's harmless choices, so a correct but
independent implementation usually fails it. Install \`vitest\` and \`fast-check\`, save the test as \`port.test.ts\`, and
run \`npx vitest run\`.`),
    fenced("ts", starter),
    ...name.startsWith("balance/") ? [BALANCER_PORT] : [
      PROCESS_PORT,
      starter.includes("const effect") ? EFFECT : "",
      "Comparing steps cannot show that a message is sent before its state is synced to disk." +
      (kit === undefined ? "" : ` So a port also needs \`${kit.name}\`.`),
    ],
  )
}

/** The start of the sentence with which a page refers to the faults that a kit tries only on request. */
const FAULTS_ON_REQUEST: { readonly [page: string]: string } = {
  "lock/pessimistic-lock": "On request, it also tries",
  "replication/failover": "Code that only uses a replicated store can be tested under",
}

const kitMarkdown = (page: string, { anchor, guide, name }: Kit, urlOfGuide: (path: string) => string): string => {
  const kit = `[\`${name}\`](${urlOfGuide(guide)}#${anchor}) tests any implementation against the specification.`
  if (!(page in FAULTS_ON_REQUEST)) return kit
  const url = urlOfGuide("docs/simulating-databases.md")
  const faults = `[a failover of Redis](${url}#a-failover-of-redis) and [wrong clocks](${url}#wrong-clocks)`
  return `${kit} ${FAULTS_ON_REQUEST[page]} ${faults}.`
}

const TITLE = "Test your implementation"

/** The section of a Markdown page on testing an implementation. The kit's example is in its guide. */
export const markdownKit = (subject: Pick<Subject, "name">): string => {
  const [kit, port] = [kitOf(subject), portMarkdown(subject.name, urlOf)]
  return headed(
    `## ${TITLE}`,
    kit === undefined ? "" : kitMarkdown(subject.name, kit, urlOf),
    port && collapsed(PORT, port),
  )
}

/** The same section on the site, if the subject has a kit or an example of an oracle. */
export const kitSection = (subject: Pick<Subject, "name">): Section | undefined => {
  const urlOfGuide = (path: string): string => `../${guidePath(path)}`
  const [kit, port] = [kitOf(subject), portMarkdown(subject.name, urlOfGuide)]
  const parts = [
    ...kit === undefined
      ? []
      : [
        proseMarkup(kitMarkdown(subject.name, kit, urlOfGuide)),
        folded("A complete test", "", codeMarkup(kit.example)),
      ],
    ...port === "" ? [] : [folded(PORT, "", `<div class="prose">${proseMarkup(port)}</div>`)],
  ]
  return parts.length === 0 ? undefined : section("test", TITLE, ...parts)
}
