/**
 * The search over the real guides and specifications, and the API reference.
 */
import { describe, expect, it } from "vitest"
import type { ApiExport, ApiModule } from "../../docs/generator/api-model.ts"
import { apiReference, ESSENTIALS } from "../../docs/generator/api-pages.ts"
import { searcher, searchIndex } from "../../docs/generator/browser/search.ts"
import { deadLinks } from "../../docs/generator/dead-links.ts"
import { guidePages } from "../../docs/generator/guides.ts"
import { specificationIndex } from "../../docs/generator/specification-index.ts"
import { searchEntries } from "../../docs/generator/specification-page.ts"
import { readSubjects } from "../../docs/generator/subjects.ts"

let id = 0
const exported = (name: string, category: string | undefined, more: Partial<ApiExport> = {}): ApiExport => ({
  id: ++id,
  name,
  signature: `const ${name}: Liveness`,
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
    ...ESSENTIALS.filter((name) => !MEMBERS.has(name)).toSorted().map((name) => exported(name, "Checking")),
  ],
  reexports: [],
}
const api = apiReference([touchstone])

describe("the search", () => {
  const subjects = readSubjects()
  const pages = [...guidePages(subjects), specificationIndex(subjects), ...api.pages]
  const search = searcher(
    searchIndex([...pages.flatMap(({ search = [] }) => search), ...subjects.flatMap(searchEntries)]),
  )

  it.each([
    ["liveness", "guides/liveness.html"],
    ["livelock", "guides/liveness.html"],
    ["linearizability", "guides/linearizability.html"],
    ["linearisability", "guides/linearizability.html"],
    ["checkpoint", "guides/state-explosion.html"],
    ["2pc", "specifications/commit-two-phase-commit.html"],
    ["two phase commit", "specifications/commit-two-phase-commit.html"],
    ["dual write", "specifications/service-transactional-outbox.html"],
    ["paxos", "specifications/consensus-single-decree-paxos.html"],
    ["Raft", "specifications/replication-raft-cluster.html"],
    ["redlo", "specifications/lock-redlock.html"],
    ["data loss", "specifications/index.html#acknowledged-writes-are-lost"],
    ["always", "api/touchstone.properties.html#variables.always"],
    ["leadsTo", "api/touchstone.checking.html#leadsTo"],
  ])("for %s gives %s first", (query, url) => {
    expect(search(query)[0]?.url).toBe(url)
  })

  it.each(["", "   ", "the", "zzzzqqq", "(*"])("for %j gives nothing", (query) => {
    expect(search(query)).toEqual([])
  })
})

describe("the API reference", () => {
  const index = api.pages.find(({ path }) => path === "api/touchstone.html")!

  it("lists the twenty essential names first, then the categories, with errors last", () => {
    expect(index.outline?.map(({ title }) => title)).toEqual([
      "Essentials",
      "Properties",
      "Models",
      "Checking",
      "Errors",
    ])
    const names = Array.from(index.body.matchAll(/<li><a [^>]*><code>(\w+)/g), ([, name]) => name)
    expect(names.slice(0, 20)).toEqual(ESSENTIALS)
  })

  it("gives the members of variables(…) their own entries, and links to them", () => {
    const { body } = api.pages.find(({ path }) => path === "api/touchstone.properties.html")!
    expect(body).toContain(`<h2 id="variables.always">`)
    expect(body).toContain(`See <a href="../api/touchstone.properties.html#variables.always">`)
    expect(deadLinks(new Map(api.pages.map(({ body, path }) => [path, body])))).toEqual([])
  })

  it("is not built without an essential name", () => {
    expect(() => apiReference([{ ...touchstone, exports: touchstone.exports.filter(({ name }) => name !== "fair") }]))
      .toThrow("the essential name fair is not exported")
  })
})
