/** The text that the site and the terminal need for each suite. */
import { describe, expect, it } from "vitest"
import { citationsOf } from "../../docs/generator/citations.ts"
import { readReplays } from "../../docs/generator/story-replays.ts"
import { storyConfigurations } from "../../docs/generator/story.ts"
import { SYMPTOMS } from "../../docs/generator/symptoms.ts"
import { CORE_PROTOCOLS } from "../../model-check/suites/core-protocols.ts"
import { suites } from "../../model-check/suites/index.ts"

const words = (text: string): number => text.split(/\s+/).filter((word) => word !== "").length

it("every suite has a page", () => {
  const lacking = suites.filter(({ page }) => page === undefined).map(({ name }) => name)
  expect(lacking, "write NAME.page.ts beside the suite, and pass it as the suite's `page`").toEqual([])
})

// Only the site's build finds a stale replay, because that needs the checker.
it("every trace that a page draws has a replay", () => {
  const replays = readReplays()
  const drawn = suites.flatMap((suite) => [
    ...suite.page?.good === undefined ? [] : [suite.name],
    ...storyConfigurations(suite).map(({ name }) => `${suite.name}/${name}`),
  ])
  expect(drawn.filter((name) => !replays.has(name)), "run npm run counts -- --missing").toEqual([])
})

const pages = suites.flatMap(({ configurations, name, page }) =>
  page === undefined ? [] : [[name, page, configurations] as const]
)

describe.each(pages)("model-check/suites/%s.page.ts", (_, page, rows) => {
  const stories = Object.values(page.configurations).flatMap(({ story }) => story ?? [])

  it("is short", () => {
    const { assumes, costs = "", doesNotPromise, promises, purpose, surprise } = page
    const limits = [
      [30, [purpose]],
      [25, [surprise]],
      [50, [promises, assumes, doesNotPromise, costs]],
      [10, stories.map(({ title }) => title)],
      [35, stories.map(({ why }) => why)],
    ] as const
    for (const [limit, texts] of limits) {
      expect.soft(texts.filter((text) => words(text) > limit), `shorten these to ${limit} words`).toEqual([])
    }
  })

  it("has failure stories", () => {
    const ids = stories.map(({ id }) => id)
    expect(ids, "give a violating row a `story` under `configurations`").not.toEqual([])
    expect(ids, "give each story its own `id`").toEqual([...new Set(ids)])
  })

  it("refers only to existing configurations", () => {
    const mentioned = [
      ...Object.keys(page.configurations),
      ...[page.good, page.explorer].flatMap((run) => run?.configuration ?? []),
    ]
    const unknown = mentioned.filter((name) => !rows.some((row) => row.name === name))
    expect(unknown, "rename or remove these under `configurations`, `good` and `explorer`").toEqual([])
  })

  it("describes the scenario of each passing configuration", () => {
    const lacking = rows.filter(({ expected, name }) =>
      expected.verdict === "holds" && page.configurations[name]?.fails === undefined
    )
    expect(lacking.map(({ name }) => name), "give each row a description after its name, in the suite").toEqual([])
  })

  it("defines ballot and term where it first uses them", () => {
    const { idea, purpose, ...rest } = page
    const text = JSON.stringify([purpose, idea, rest])
    const firstUses = ["ballot", "term"].flatMap((word) => new RegExp(`[ *]${word}s?\\b`).exec(text) ?? [])
    expect(firstUses.filter((use) => !use.startsWith("*")), "define the word at its first use, in *italics*").toEqual(
      [],
    )
  })

  it("uses only symptoms that the index lists", () => {
    const unlisted = stories.flatMap(({ troubles = [] }) => troubles).filter((symptom) =>
      !Object.hasOwn(SYMPTOMS, symptom)
    )
    expect(unlisted, "add these to docs/generator/symptoms.ts").toEqual([])
  })
})

it.each(pages.filter(([suite]) => suite in CORE_PROTOCOLS))(
  "model-check/suites/%s.page.ts explains every property that a row violates",
  (_, { claims = {} }, rows) => {
    const violated = rows.flatMap(({ expected }) => expected.verdict === "violated" ? expected.property : [])
    expect(violated.filter((property) => claims[property] === undefined), "add these to `claims`").toEqual([])
  },
)

it.each(suites.filter(({ name, page }) => name in CORE_PROTOCOLS || page?.whyItWorks !== undefined))(
  "the page of $name says why the protocol works, and cites only properties, lemmas and bugs that exist",
  (suite) => {
    const { whyItWorks = [] } = suite.page!
    const { bugs, properties } = citationsOf(suite)
    expect(words(whyItWorks.join(" ")), "shorten `whyItWorks`").toBeLessThanOrEqual(400)
    expect(whyItWorks.filter((paragraph) => words(paragraph) > 80), "split these paragraphs").toEqual([])
    expect(properties, "cite a property or a lemma as [[NAME]]").not.toEqual([])
    expect(bugs, "cite a seeded bug as [words](bug:NAME)").not.toEqual([])
  },
)

it.each([
  ["[[agreements]]", "cites agreements, which no passing configuration checks"],
  ["[a bug](bug:sabotage-unknown)", "cites the bug sabotage-unknown"],
  ["[a passing configuration](bug:lossy)", "cites the bug lossy"],
])("an argument that cites %s is rejected", (citation, message) => {
  const paxos = suites.find(({ name }) => name === "consensus/single-decree-paxos")!
  expect(() => citationsOf({ ...paxos, page: { ...paxos.page!, whyItWorks: [citation] } })).toThrow(message)
})

it("the arrows on a core protocol's page have the names of its rules' messages", () => {
  const renaming = pages.filter(([name, { labels }]) => name in CORE_PROTOCOLS && labels !== undefined)
  expect(renaming.map(([name]) => name), "remove `labels` from these pages").toEqual([])
})
