import { Window } from "happy-dom"
import { describe, expect, it } from "vitest"
import { specificationIndex, TROUBLES } from "../../docs/generator/specification-index.ts"
import { specificationPage } from "../../docs/generator/specification-page.ts"
import { linked } from "../../docs/generator/subject.ts"
import { suites } from "../../model-check/suites/index.ts"
import { links, subjectOf } from "./subjects.ts"

const documentOf = (html: string) => {
  const { document } = new Window()
  document.write(html)
  return document
}

const pageOf = async (name: string, ...configurations: ReadonlyArray<string>) =>
  documentOf(specificationPage(await subjectOf(name, configurations), links))

const words = (text: string): number => text.split(/\s+/).filter((word) => word !== "").length

/** What is on a page before anything is unfolded, without what only a script shows. */
const shown = (document: ReturnType<typeof documentOf>): string => {
  for (const hidden of document.querySelectorAll("details:not([open]) > :not(summary), [hidden], svg, nav")) {
    hidden.remove()
  }
  return [...document.querySelectorAll("main, footer")].map(({ textContent }) => textContent).join(" ")
}

describe("the page of a specification", () => {
  it("shows along a trace what the suite can show, where it has no words of its own", async () => {
    const subject = await subjectOf("tla/paxos", ["sabotage-two-values"])
    const { page: _, ...untold } = subject.suite!
    const page = documentOf(specificationPage({ ...subject, suite: untold }, links))
    const steps = [...page.querySelectorAll(".trace li")].map(({ textContent }) => textContent)
    expect(steps.at(-1)).toContain("phase2b(acc: a2, bal: 0, val: v2)")
    expect(steps.at(-1)).toContain("» votes = {0: {v1: [a1, a2], v2: [a1, a2]}}")
  })

  it("says of a sabotaged variant what was changed, as its row in the suite does", async () => {
    const page = await pageOf("commit/two-phase-commit", "sabotage-impatient-abort")
    const story = page.querySelector("#one-aborts-one-commits")
    expect(story?.querySelector("pre")?.textContent).toContain(`broken("sabotage-impatient-abort"`)
  })

  it("says why a behaviour that goes on for ever is fair", async () => {
    const page = await pageOf("tla/simple-allocator", "weakly-fair-2")
    expect(page.body.textContent).toMatch(/Steps \d to \d repeat forever/)
    expect(page.body.textContent).toMatch(/Allocate\(c: c\d\) is only weakly fair, and not enabled after/)
  })

  it("lists the assumptions of every configuration", async () => {
    const page = await pageOf("consensus/single-decree-paxos", "undisturbed")
    const rows = [...page.querySelectorAll("[aria-label='Assumptions of the checks'] tbody tr")]
      .map(({ children }) => [...children].map(({ textContent }) => textContent))
    expect(new Set(rows.map(([, kind]) => kind))).toEqual(new Set(["fairness", "guard", "view", "bound"]))
    expect(rows).toContainEqual([
      "a proposer times out only when it has been preempted, or no message is in flight",
      "guard",
      "undisturbed, outbid-forever, sabotage-retry-forgotten",
    ])
  })

  it("tells a story in rounds, with the fault as late as possible", async () => {
    const page = await pageOf("commit/two-phase-commit", "blocked-2")
    const steps = [...page.querySelectorAll("#everybody-waits .trace .says")].map(({ textContent }) => textContent)
    expect(steps.slice(0, 6)).toEqual([
      "The coordinator asks all to vote.",
      "p1 is asked.",
      "p2 is asked.",
      "p1 votes yes. Now it must wait.",
      "p2 votes yes. Now it must wait.",
      "The coordinator stops for ever.",
    ])
  })

  it.each(["commit/two-phase-commit", "lock/replicated-lock", "balance/round-robin"])(
    "of %s has at most 700 words before anything is unfolded",
    async (name) => {
      const { configurations = [] } = suites.find((suite) => suite.name === name) ?? {}
      const small = configurations.filter(({ expected }) =>
        !("distinct" in expected) || (expected.distinct ?? 0) < 10_000
      )
      const page = await pageOf(name, ...small.map(({ name }) => name))
      expect(words(shown(page))).toBeLessThanOrEqual(700)
    },
  )
})

describe("what suites say of their protocols", () => {
  const pages = suites.flatMap(({ name, page }) => page === undefined ? [] : [[name, page] as const])

  it.each(pages)("%s is short", (_, page) => {
    const { assumes, configurations, costs = "", doesNotPromise, promises, purpose, surprise } = page
    expect(words(purpose)).toBeLessThanOrEqual(30)
    expect(words(surprise)).toBeLessThanOrEqual(25)
    for (const said of [promises, assumes, doesNotPromise, costs]) expect(words(said)).toBeLessThanOrEqual(50)
    const stories = Object.values(configurations).flatMap(({ story }) => story ?? [])
    expect(stories.length).toBeGreaterThan(0)
    expect(stories.filter(({ title }) => words(title) > 10)).toEqual([])
    expect(stories.filter(({ why }) => words(why) > 35)).toEqual([])
    expect(new Set(stories.map(({ id }) => id)).size).toBe(stories.length)
  })

  it.each(pages)("%s is about configurations that exist", (name, { configurations, good }) => {
    const all = suites.find((suite) => suite.name === name)?.configurations.map(({ name }) => name) ?? []
    const told = [...Object.keys(configurations), ...good === undefined ? [] : [good.configuration]]
    expect(told.filter((name) => !all.includes(name))).toEqual([])
  })

  it.each(pages)("%s says in words what may happen in each configuration that holds", (name, { configurations }) => {
    const holding = suites.find((suite) => suite.name === name)?.configurations
      .filter(({ expected }) => expected.verdict === "holds") ?? []
    expect(holding.flatMap(({ name }) => configurations[name]?.fails === undefined ? [name] : [])).toEqual([])
  })

  it("is said of all", () => {
    expect(suites.filter(({ page }) => page === undefined).map(({ name }) => name)).toEqual([])
  })

  it("calls each trouble as the index does", () => {
    const troubles = pages.flatMap(([, { configurations }]) =>
      Object.values(configurations).flatMap(({ story }) => story?.troubles ?? [])
    )
    expect(troubles.filter((trouble) => !Object.hasOwn(TROUBLES, trouble))).toEqual([])
  })
})

it("a link to something that has no page is its name, whatever module that is in", () => {
  const types = "{@link touchstone!InvalidDefinition | InvalidDefinition} {@link touchstone/balance!EnvoyHealthCheck}"
  expect(linked(types, links)).toBe("InvalidDefinition `EnvoyHealthCheck`")
})

it("the index begins with troubles, and leads to stories, first to those of protocols that are known for it", async () => {
  const subjects = await Promise.all(
    ["tla/peterson", "commit/three-phase-commit", "lock/leader-election"].map((name) => subjectOf(name, [])),
  )
  const index = documentOf(specificationIndex(subjects))
  const [first] = index.querySelectorAll(".troubles li")
  expect(first?.textContent).toContain("split brain")
  expect([...first!.querySelectorAll("a")].map((link) => link.getAttribute("href"))).toEqual([
    "lock-leader-election.html#split-brain",
    expect.stringContaining("commit-three-phase-commit.html#"),
  ])
})
