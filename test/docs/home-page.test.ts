import { describe, expect, it } from "vitest"
import { homePage } from "../../docs/generator/home-page.ts"
import { movedDocument } from "../../docs/generator/moved-document.ts"
import { subjectOf } from "./subjects.ts"

describe("the first page of the site", () => {
  it("shows a counterexample", async () => {
    const page = homePage([await subjectOf("lock/replicated-lock", ["lost-in-failover-2"])])
    expect(page).toMatch(/c1 holds the lock\.[^]*c2 holds the lock\./)
    // In Markdown, HTML ends at the first empty line.
    expect(page).toMatch(/<svg [^]*<li>(?:(?!\n\n)[^])*<\/ol><\/div>\n\n/)
  })

  it("is not written without its picture", async () => {
    const nothing = await subjectOf("lock/replicated-lock", [])
    expect(() => homePage([nothing])).toThrow("the first page shows the counterexample of lock/replicated-lock/")
  })
})

describe("a document that is moved to the site", () => {
  const pages = new Map([["src/lock/redlock.ts", "lock-redlock.md"], ["docs/limits.md", "limits.md"]])
  const moved = (text: string, path: string) => movedDocument(text, path, "docs/generated", pages)

  it("leads to the pages of what it named", () => {
    expect(moved("[a lock](src/lock/redlock.ts), [limits](docs/limits.md#speed)", "README.md"))
      .toBe("[a lock](./lock-redlock.md), [limits](./limits.md#speed)")
    expect(moved("[a lock](../src/lock/redlock.ts), [limits](limits.md)", "docs/tutorial.md"))
      .toBe("[a lock](./lock-redlock.md), [limits](./limits.md)")
  })

  it("leads to the other files where they are, and changes no other link", () => {
    expect(moved("[MIT](LICENSE)", "README.md")).toBe("[MIT](../../LICENSE)")
    const others = "[here](#here) [there](https://example.org/a.md)"
    expect(moved(others, "README.md")).toBe(others)
  })
})
