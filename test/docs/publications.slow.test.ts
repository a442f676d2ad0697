import { describe, expect, it } from "vitest"
import { PUBLICATIONS, sourceMarkup } from "../../docs/generator/publications.ts"
import { suites } from "../../model-check/suites/index.ts"

/** The works for which no address of the author or the publisher is known. */
const WITHOUT_ADDRESS = [
  "Non-Blocking Atomic Commitment (1993)",
  "Two queues in parallel (1958)",
  "The primary-backup approach (1993)",
]

describe("the sources of the suites", () => {
  it("each have a link", () => {
    expect(suites.filter(({ source }) => !sourceMarkup(source).includes("<a href=\"http")).map(({ name }) => name))
      .toEqual([])
  })

  it("link every dated work, except those without a known address", () => {
    const unlinked = suites.flatMap(({ source }) =>
      sourceMarkup(source).replaceAll(/<a .*?<\/a>/g, ";").match(/[^,;]*\b(19|20)\d\d\b\)?/g) ?? []
    )
    expect(unlinked.map((work) => work.trim())).toEqual(WITHOUT_ADDRESS)
  })

  it("cite every listed publication", () => {
    expect(Object.keys(PUBLICATIONS).filter((citation) => !suites.some(({ source }) => source.includes(citation))))
      .toEqual([])
  })
})
