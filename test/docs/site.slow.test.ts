/**
 * The search over the real guides and specifications, and the API reference.
 */
import { describe, expect, it } from "vitest"
import type { ApiExport } from "../../docs/generator/api-declaration.ts"
import type { ApiModule } from "../../docs/generator/api-model.ts"
import { apiReference, ESSENTIALS } from "../../docs/generator/api-pages.ts"
import { searcher, searchIndex } from "../../docs/generator/browser/search.ts"
import { deadLinks, duplicateIds } from "../../docs/generator/dead-links.ts"
import { guidePages } from "../../docs/generator/guides.ts"
import { navigation } from "../../docs/generator/navigation.ts"
import { sitePage } from "../../docs/generator/site-page.ts"
import { sourcePage } from "../../docs/generator/source-page.ts"
import { specificationIndex } from "../../docs/generator/specification-index.ts"
import { searchEntries, specificationPage } from "../../docs/generator/specification-page.ts"
import { linked } from "../../docs/generator/subject.ts"
import { linksOf, readSubjects } from "../../docs/generator/subjects.ts"

let id = 0
const exported = (name: string, category: string | undefined, more: Partial<ApiExport> = {}): ApiExport => ({
  id: ++id,
  name,
  signature: `const ${name}: Liveness`,
  names: new Map([[name, null], ["Liveness", null]]),
  markdown: `The export ${name}. More.`,
  kind: "function",
  category,
  members: [],
  ...more,
})

const MEMBERS = new Set(["model", "action", "always"])
const always = exported("always", "Properties")
const touchstone: ApiModule = {
  name: "touchstone",
  markdown: "The language.",
  categories: [["Properties", "Invariants."], ["Models", ""]],
  exports: [
    exported("CheckpointFailed", "Errors", { kind: "class" }),
    exported("Liveness", "Properties", { kind: "interface", markdown: `See [\`always\`](api:${always.id}).` }),
    exported("Language", "Models", {
      kind: "interface",
      members: [exported("model", undefined), exported("action", undefined), always],
    }),
    exported("Fencing", "Models", { kind: "type" }),
    exported("pessimisticLock", "Models", { members: [exported("resendsExtend", undefined)] }),
    ...ESSENTIALS.filter((name) => !MEMBERS.has(name)).toSorted().map((name) => exported(name, "Checking")),
  ],
  reexports: [],
}
const api = apiReference([touchstone])

const subjects = readSubjects()
const links = linksOf(subjects)
const paxos = subjects.find(({ name }) => name === "consensus/single-decree-paxos")!
const paxosPage = specificationPage(paxos, links)

describe("the search", () => {
  const pages = [...guidePages(subjects), specificationIndex(subjects), paxosPage, ...api.pages]
  const others = subjects.filter((subject) => subject !== paxos)
  const search = searcher(
    searchIndex([
      ...pages.flatMap(({ search = [] }) => search),
      ...others.flatMap((subject) => searchEntries(subject)),
    ]),
  )

  it.each([
    ["liveness", "guides/liveness.html"],
    ["livelock", "guides/liveness.html"],
    ["linearizability", "guides/linearizability.html"],
    ["linearisability", "guides/linearizability.html"],
    ["checkpoint", "guides/state-explosion.html"],
    ["oracle", "guides/model-based-testing.html"],
    ["ci", "guides/ci.html"],
    ["2pc", "specifications/commit-two-phase-commit.html"],
    ["two phase commit", "specifications/commit-two-phase-commit.html"],
    ["dual write", "specifications/service-transactional-outbox.html"],
    ["paxos", "specifications/consensus-single-decree-paxos.html"],
    ["Raft", "specifications/replication-raft-cluster.html"],
    ["redlo", "specifications/lock-redlock.html"],
    ["data loss", "specifications/index.html#acknowledged-writes-are-lost"],
    ["always", "api/touchstone.properties.html#variables.always"],
    ["fencing", "specifications/lock-fenced-lease.html"],
    ["Fencing", "api/touchstone.models.html#Fencing"],
    ["resendsExtend", "api/touchstone.models.html#pessimisticLock.resendsExtend"],
    ["decidedIsChosen", "specifications/consensus-single-decree-paxos.html#property-decidedIsChosen"],
    ["leadsTo", "api/touchstone.checking.html#leadsTo"],
  ])("for %s gives %s first", (query, url) => {
    expect(search(query)[0]?.url).toBe(url)
  })

  // These are phrased as a reader would, rather than as the pages do.
  it.each([
    ["pessimistic locking", "specifications/lock-pessimistic-lock.html"],
    ["optimistic locking", "specifications/lock-optimistic-lock.html"],
    ["distributed locking", "specifications/lock-pessimistic-lock.html"],
    ["pesimistic lock", "specifications/lock-pessimistic-lock.html"],
    ["fencing tokens", "specifications/lock-fenced-lease.html"],
    ["select for update", "specifications/lock-database-lock.html"],
    ["electing a leader", "specifications/lock-leader-election.html"],
    ["two-phase commit protocol", "specifications/commit-two-phase-commit.html"],
    ["2 phase commit", "specifications/commit-two-phase-commit.html"],
    ["how does Paxos work", "specifications/consensus-single-decree-paxos.html"],
    ["the Raft algorithm", "specifications/replication-raft-cluster.html"],
    ["consensus algorithms", "specifications/index.html#consensus"],
    ["round-robin load balancing", "specifications/balance-round-robin.html"],
    ["random load balancer", "specifications/balance-uniform-random.html"],
    ["consistent hashing", "specifications/balance-consistent-hashing.html"],
    ["health checks", "specifications/balance-health-check.html"],
    ["redundancy", "specifications/replication-redundant-workers.html"],
    ["fail over", "specifications/replication-failover.html"],
    ["service patterns", "specifications/index.html#service"],
    ["compensating transactions", "specifications/service-saga.html"],
    ["idempotent requests", "specifications/service-idempotency-key.html"],
    ["retry storms", "specifications/service-retry-budget.html"],
    ["circuit breakers", "specifications/service-circuit-breaker.html"],
    ["how do I test my lock", "guides/conformance.html"],
    ["race conditions", "guides/simulation.html"],
    ["linearizable", "guides/linearizability.html"],
    ["lineariza", "guides/linearizability.html"],
    ["network partitions", "guides/systems.html"],
    ["too many states", "guides/state-explosion.html"],
    ["proving invariants", "guides/proofs.html"],
    ["installing", "guides/getting-started.html"],
    ["chaos testing", "guides/real-clusters.html"],
  ])("for %s has %s among the first three", (query, url) => {
    expect(search(query).slice(0, 3).map(({ url }) => url)).toContain(url)
  })

  it.each(["promisesAreKept", "oneValuePerBallot"])("finds the lemma %s at its definition", (name) => {
    const [path, id] = search(name)[0].url.split("#")
    expect(path).toBe(paxosPage.path)
    expect(paxosPage.body).toContain(`id="${id}"><dt><code>${name}</code>`)
  })

  it("finds a role by the name of a message", () => {
    expect(search("RequestPreVote").map(({ url }) => url))
      .toContain("specifications/replication-raft-cluster.html#role-raftServer")
  })

  it("does not take an acronym for the start of a word", () => {
    expect(search("CI").map(({ url }) => url)).not.toContain("specifications/service-circuit-breaker.html")
  })

  it("ranks an advanced entry below its equal, but still finds it", () => {
    const entry = { kind: "specification", title: "Paxos", context: "" } as const
    const entries = [{ ...entry, url: "ported", isAdvanced: true, text: "a" }, { ...entry, url: "ours", text: "b" }]
    for (const query of ["Paxos", "pax"]) {
      expect(searcher(searchIndex(entries))(query).map(({ url }) => url)).toEqual(["ours", "ported"])
    }
  })

  it("marks errors and ported specifications as advanced", () => {
    const found = ["CheckpointFailed", "Peterson", "Paxos"].map((query) => search(query)[0].isAdvanced)
    expect(found).toEqual([true, true, false])
  })

  it.each(["", "   ", "the", "zzzzqqq", "(*"])("for %j gives nothing", (query) => {
    expect(search(query)).toEqual([])
  })
})

describe("the source pages", () => {
  it("resolve every link in the comment of a module", () => {
    const files = subjects.flatMap((subject) => subject.files)
    expect(files.filter(({ prose }) => linked(prose, links).includes("{@link")).map(({ path }) => path)).toEqual([])
  })

  it.each(["paxosAcceptor", "paxosProposer"])("have the code of %s where its link leads", (role) => {
    const [, id] = new RegExp(`id="role-${role}"[^]*?Code: <a href="[^#]+#([^"]+)"`).exec(paxosPage.body)!
    const [, below] = sourcePage(paxos, links).body.split(` id="${id}"`)
    expect(/<i>const<\/i> (\w+)/.exec(below)?.[1]).toBe(`${role}Rules`)
  })
})

describe("the API reference", () => {
  const index = api.pages.find(({ path }) => path === "api/touchstone.html")!

  it("opens a protocol's page with its guarantee, and a link to its specification", () => {
    const module = { ...touchstone, name: "touchstone/replication", exports: [exported("failover", "Failover")] }
    const { body } = apiReference([module], subjects).pages.at(-1)!
    expect(body).toMatch(
      /is linearizable.*href="..\/specifications\/replication-failover.html".*<section class="entry"/s,
    )
  })

  it("finds the guarantee of a protocol whose public names are all in its constructors", () => {
    const module = { ...touchstone, name: "touchstone/service", exports: [exported("outboxService", "Outbox")] }
    const { body } = apiReference([module], subjects).pages.at(-1)!
    expect(body).toMatch(/class="guarantee".*href="..\/specifications\/service-transactional-outbox.html"/)
  })

  it("lists the twenty essential names first, then the categories, with errors folded at the end", () => {
    expect(index.outline?.map(({ title }) => title)).toEqual([
      "Essentials",
      "Properties",
      "Models",
      "Checking",
      "Advanced",
    ])
    expect(index.body).toMatch(/<details id="advanced">[^]*<h3 id="errors">[^]*CheckpointFailed[^]*<\/details>$/)
    const names = Array.from(index.body.matchAll(/<li><a [^>]*><code>(\w+)/g), ([, name]) => name)
    expect(names.slice(0, 20)).toEqual(ESSENTIALS)
  })

  it("gives the members of variables(…) their own entries, and links to them", () => {
    const { body } = api.pages.find(({ path }) => path === "api/touchstone.properties.html")!
    expect(body).toContain(`<h2 id="variables.always">`)
    expect(body).toContain(`See <a href="../api/touchstone.properties.html#variables.always">`)
    expect(deadLinks(new Map(api.pages.map(({ body, path }) => [path, body])))).toEqual([])
  })

  it("folds an advanced entry point, in the index and in the sidebar of other pages", () => {
    const cluster = { ...touchstone, name: "touchstone/cluster", exports: [exported("joinCluster", "Clusters")] }
    const { advancedLink, link, pages } = apiReference([cluster, touchstone])
    expect(pages[0].body).toMatch(/Check a design<.*touchstone\.html[^]*<details id="advanced">[^]*touchstone-cluster/)
    const sidebar = navigation({ Reference: [link], Advanced: [advancedLink] })
    const isUnfolded = (path: string): boolean =>
      sitePage(pages.find((page) => page.path === path)!, sidebar).includes("<details open><summary><b>Advanced")
    expect(["api/touchstone.html", "api/touchstone-cluster.clusters.html"].map(isUnfolded)).toEqual([false, true])
  })

  it("reports a name in a signature that is unresolved, or whose declaration has no entry", () => {
    const open = exported("open", "Runtime", { signature: "const open: Gone | Lost", names: new Map([["Lost", 0]]) })
    expect(api.problems).toEqual([])
    expect(apiReference([{ ...touchstone, name: "touchstone/runtime", exports: [open] }]).problems).toEqual([
      expect.stringContaining("open in touchstone/runtime mentions Gone,"),
      expect.stringContaining("open in touchstone/runtime mentions Lost,"),
    ])
  })

  it("may have a section with the title Results, since the search list has another id", () => {
    const proof = { ...touchstone, name: "touchstone/proof", exports: [exported("ProofResult", "Results")] }
    const html = sitePage(apiReference([proof]).pages.find(({ title }) => title === proof.name)!, [])
    expect(duplicateIds(new Map([["proof.html", html]]))).toEqual([])
    expect(duplicateIds(new Map([["twice.html", `${html}<p id="results">`]])))
      .toEqual(["twice.html has several elements with the id results; rename one"])
  })

  it("is not built without an essential name", () => {
    expect(() => apiReference([{ ...touchstone, exports: touchstone.exports.filter(({ name }) => name !== "fair") }]))
      .toThrow("the essential name fair is not exported")
  })
})
