import { describe, expect, it } from "vitest"
import { deadLinks } from "../../docs/generator/dead-links.ts"
import { guidePage } from "../../docs/generator/guide-page.ts"
import { codeMarkup } from "../../docs/generator/markup.ts"

const pages = new Map([
  ["src/lock/redlock.ts", "specifications/redlock.html"],
  ["docs/limits.md", "guides/limits.html"],
])
const pageOf = (file: string, markdown: string) =>
  guidePage({ file, label: "A guide", keywords: [] }, markdown, (file) => pages.get(file))
const urls = (file: string, markdown: string) =>
  Array.from(pageOf(file, markdown).body.matchAll(/href="(.*?)"/g), ([, url]) => url)

describe("a guide", () => {
  it("links to the pages of the files that it names", () => {
    const expected = ["../specifications/redlock.html", "../guides/limits.html#speed"]
    expect(urls("README.md", "[a lock](src/lock/redlock.ts#L3), [limits](docs/limits.md#speed)")).toEqual(expected)
    expect(urls("docs/tutorial.md", "[a lock](../src/lock/redlock.ts), [limits](limits.md#speed)")).toEqual(expected)
  })

  it("keeps other links, and does not link to a directory", () => {
    expect(urls("README.md", "[here](#here) [there](https://example.org/a.md) [sources](src)"))
      .toEqual(["#here", "https://example.org/a.md"])
  })

  it("has GitHub's anchors, and a search entry per section", () => {
    const { outline, search } = pageOf(
      "docs/a.md",
      "---\ntitle: A\n---\n\n# A\n\nIntro.\n\n## `--set`, and TLA+\n\nOne.\n\n## Limits\n\n## Limits\n\nTwo & more.",
    )
    expect(outline?.map(({ id }) => id)).toEqual(["--set-and-tla", "limits", "limits-1"])
    expect(search?.map(({ text, url }) => [url, text])).toEqual([
      ["guides/a.html", "Intro."],
      ["guides/a.html#--set-and-tla", "One."],
      ["guides/a.html#limits", ""],
      ["guides/a.html#limits-1", "Two & more."],
    ])
  })
})

it("highlighting changes no code", () => {
  const code = "const a = `<b>${1 < 2}</b>` // \"&\"\n/* x */ f(/[/]/, 'y')"
  const markup = codeMarkup(code)
  expect(markup).toContain(`<i>const</i>`)
  const text = markup.replaceAll(/<[^>]+>/g, "").replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll(
    "&quot;",
    "\"",
  )
  expect(text.replaceAll("&amp;", "&")).toBe(code)
})

it("a link to a missing page, anchor or script is dead", () => {
  const links = ["b.html#here", "../explore.html?a/b#/step", "https://example.org", "#top", "b.html#there", "c.html"]
  expect(deadLinks(
    new Map([
      ["explore.html", `<script>a = '<a href="nowhere">'</script>`],
      ["guides/a.html", `<h1 id="top">${links.map((url) => `<a href="${url}">`).join("")}<script src="a.js"></script>`],
      ["guides/b.html", `<h2 id="here">`],
    ]),
  )).toEqual([
    "guides/a.html links to b.html#there, but that page has no such anchor",
    "guides/a.html links to c.html, which does not exist",
    "guides/a.html links to a.js, which does not exist",
  ])
})
