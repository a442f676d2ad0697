import { describe, expect, it } from "vitest"
import { PUBLICATIONS, sourceMarkdown } from "../../docs/generator/publications.ts"
import { suites } from "../../model-check/suites/index.ts"

/** The works for which no address of the author or the publisher is known. */
const WITHOUT_ADDRESS = [
  "Non-Blocking Atomic Commitment (1993)",
  "Two queues in parallel (1958)",
  "The primary-backup approach (1993)",
]

describe("the sources of the suites", () => {
  it("each have a link", () => {
    const unlinked = suites.filter(({ source }) => source !== "" && !sourceMarkdown(source).includes("](http"))
    expect(unlinked.map(({ name }) => name), "add the address to docs/generator/publications.ts").toEqual([])
  })

  it("link every dated work, except those without a known address", () => {
    const unlinked = suites.flatMap(({ source }) =>
      sourceMarkdown(source).replaceAll(/\[.*?\]\(\S+\)/g, ";").match(/[^,;]*\b(19|20)\d\d\b\)?/g) ?? []
    )
    expect(
      unlinked.map((work) => work.trim()),
      "add the address to docs/generator/publications.ts, or the work to WITHOUT_ADDRESS in this file",
    ).toEqual(WITHOUT_ADDRESS)
  })

  it("cite every listed publication", () => {
    const uncited = Object.keys(PUBLICATIONS).filter((citation) =>
      !suites.some(({ source }) => source.includes(citation))
    )
    expect(uncited, "remove these from docs/generator/publications.ts").toEqual([])
  })
})
