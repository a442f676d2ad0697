/**
 * The guides, and the groups of the sidebar.
 *
 * @module
 */
import { ADVANCED } from "./entry-points.ts"

/** A link of the sidebar. Its children are shown while the reader is on it or on one of them. */
export interface NavigationLink {
  readonly title: string
  readonly path: string
  readonly children?: ReadonlyArray<NavigationLink>
}

/** A heading of the sidebar, with its links. */
export interface NavigationGroup {
  readonly title: string
  readonly links: ReadonlyArray<NavigationLink>
}

/** A Markdown file of the repository that is a page of the site. */
export interface Guide {
  readonly file: string
  /** Its name in the sidebar. */
  readonly label: string
  /** The searches for which it comes first. */
  readonly keywords: ReadonlyArray<string>
}

const guide = (file: string, label: string, ...keywords: ReadonlyArray<string>): Guide => ({
  file: file.endsWith(".md") ? file : `docs/${file}.md`,
  label,
  keywords,
})

/** The guides by group, in reading order. */
export const GUIDES = {
  "Getting started": [
    guide("README.md", "Overview", "comparison", "Quint"),
    guide("getting-started", "Getting started", "install", "installation", "Node", "pnpm", "Bun", "Deno"),
    guide("simulating-applications", "Find a race in your application", "Express", "ORM", "job queue"),
    guide("tutorial", "Tutorial", "quick start"),
  ],
  "Read a protocol": [
    guide("protocols", "Protocols", "catalogue", "load balancing", "choose a load balancer"),
    guide("case-studies", "Bugs in tutorials and npm packages", "case studies", "findings"),
  ],
  "Test your code": [
    guide(
      "conformance",
      "Kits: locks and services",
      "conformance kit",
      "test my lock",
      "test my load balancer",
      "test my saga",
      "test my outbox",
    ),
    guide("conformance-clusters", "Kits: clusters", "test my Raft", "test my Paxos", "Go", "Python", "Java", "Rust"),
    guide("model-based-testing", "Porting a reference", "oracle", "correctness oracle", "model-based testing", "MBT"),
    guide("simulation", "Simulation", "DST", "race condition", "interleaving", "virtual time", "swarm testing"),
    guide("simulating-databases", "Databases, jobs and clocks", "PostgreSQL", "Redis", "disposable", "cron", "skew"),
    guide(
      "linearizability",
      "Checking histories",
      "linearizability",
      "linearisability",
      "serializability",
      "Jepsen",
      "Elle",
    ),
    guide("trace-validation", "Validating logs", "trace validation", "conformance checking"),
    guide(
      "real-clusters",
      "Testing real clusters",
      "test my database",
      "etcd",
      "split brain",
      "fault injection",
      "chaos testing",
      "nemesis",
    ),
    guide("ci", "Vitest and CI", "CI", "continuous integration", "Vitest", "Jest", "GitHub Actions"),
  ],
  "Check a design": [
    guide(
      "models",
      "Writing models",
      "model checking",
      "model checker",
      "invariant",
      "state machine",
      "refinement",
      "TLA+",
    ),
    guide("systems", "Messages and faults", "message loss", "crash recovery", "network partition"),
    guide("liveness", "Liveness", "livelock", "safety", "fairness", "temporal logic"),
    guide(
      "state-explosion",
      "Too many states",
      "state explosion",
      "out of memory",
      "checkpoint",
      "symmetry reduction",
      "BDD",
      "fuzzing",
      "fast-check",
      "property-based testing",
    ),
    guide("proofs", "Proofs", "inductive invariant", "SMT", "Z3", "lemma"),
  ],
  Reference: [
    guide("command-line", "Commands", "command line", "CLI", "flags", "exit codes", "entry points"),
    guide("file-formats", "File formats", "JSON schema"),
    guide("limits", "Guarantees and limits", "limits", "soundness"),
    guide("benchmarks", "Benchmarks", "performance", "TLC"),
    guide("runtime", "Running a protocol", "runtime", "Effect"),
    guide("recovery", "Backups and recovery", "backup"),
    guide("upgrading", "Upgrading", "upgrade", "migration", "compatibility"),
    guide("CHANGELOG.md", "Changelog", "release notes"),
  ],
  Contributing: [
    guide("CONTRIBUTING.md", "Contributing"),
    guide("internals/testing", "Testing Touchstone", "mutation testing"),
    guide("internals/extending", "Extending Touchstone", "adding a protocol"),
    guide("internals/engine", "Engine internals", "engine", "architecture"),
    guide("internals/simulation", "Simulation internals"),
    guide("internals/runtime", "Runtime internals"),
  ],
  [ADVANCED]: [],
} satisfies { readonly [group: string]: ReadonlyArray<Guide> }

/** The page of a Markdown file: `guides/tutorial.html`, or `guides/internals-engine.html`. */
export const guidePath = (file: string): string =>
  `guides/${file.replace(/^docs\/|\.md$/g, "").replaceAll("/", "-").replace("README", "overview").toLowerCase()}.html`

/** The sidebar: each group's guides, followed by its generated pages. */
export const navigation = (
  generated: { readonly [group in keyof typeof GUIDES]?: ReadonlyArray<NavigationLink> },
): ReadonlyArray<NavigationGroup> =>
  Object.entries(GUIDES).map(([title, guides]) => {
    const links = guides.map(({ file, label }) => ({ title: label, path: guidePath(file) }))
    const last = links.filter(({ title }) => title === "Changelog")
    const more = generated[title as keyof typeof GUIDES] ?? []
    return { title, links: [...links.filter((link) => !last.includes(link)), ...more, ...last] }
  })
