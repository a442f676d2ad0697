/**
 * The section of a specification page that shows its conformance kit, and the reference as an oracle. The examples come
 * from the guides and from `oracle-examples.md`, where they are tested.
 *
 * @module
 */
import { readdirSync, readFileSync } from "node:fs"
import { codeMarkup, folded, type Section, section } from "./markup.ts"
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

const PROCESS_PORT = `In <code>port.ts</code>, let <code>createPort(role)</code> return your process. Its method
<code>handle(event, now)</code> returns the messages that it sends, its replies and its pending timers, in the form
of a step of <code>stepsOf</code>. In <code>roles</code>, keep only those that you have ported.
Comparing steps cannot show that a message is sent before its state is synced to disk.`

const BALANCER_PORT = `In <code>port.ts</code>, let <code>createBalancer(pool)</code> return your balancer. Its methods
<code>join</code> and <code>leave</code> change the members, and <code>choose</code> returns the name of a healthy member
whose weight is not 0, or <code>null</code> if there is none.`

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

/** The section on testing an implementation of the subject, if it has a kit or an example of an oracle. */
export const kitSection = (subject: Pick<Subject, "name">): Section | undefined => {
  const kit = kitOf(subject)
  const oracle = starterOf(subject.name)
  const alsoKit = kit === undefined ? "" : ` So a port also needs <code>${kit.name}</code>.`
  const port = subject.name.startsWith("balance/") ? BALANCER_PORT : PROCESS_PORT + alsoKit
  const guide = `<p>This <a href="../${
    guidePath("docs/model-based-testing.md")
  }#a-reference-as-the-oracle">compares single steps</a>, including the reference's harmless choices, so a correct but
independent implementation usually fails it. ${port}</p>`
  const parts = [
    ...kit === undefined ? [] : [
      `<p><a href="../${
        guidePath(kit.guide)
      }#${kit.anchor}"><code>${kit.name}</code></a> tests any implementation against the specification.</p>`,
      folded("A complete test", "", codeMarkup(kit.example)),
    ],
    ...oracle === "" ? [] : [folded("For a port: this reference as your oracle", "", guide + codeMarkup(oracle))],
  ]
  return parts.length === 0 ? undefined : section("test", "Test your implementation", ...parts)
}
