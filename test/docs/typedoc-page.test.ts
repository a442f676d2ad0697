import { expect, it } from "vitest"
import { asSitePage } from "../../docs/generator/typedoc-page.ts"

const PAGE = `<header class="tsd-page-toolbar">
<div class="tsd-toolbar-contents container"><a href="../index.html" class="title">Touchstone - v1</a>
<div id="tsd-toolbar-links"></div><button>Search</button></div></header>
<div class="col-content"><h1>Function check</h1><h4>Parameters</h4><h5>options</h5><h4>Returns</h4>
<details><summary><h2 id="a">Others<a href="#a" class="tsd-anchor-icon"><svg></svg></a></h2></summary><a href="#b" class="tsd-anchor-icon">b</a></details>
</div><div class="page-menu"></div>`

it("a page of typedoc's has the header of the site, landmarks, and headings that leave out no level", () => {
  const page = asSitePage(PAGE, "../", "Reference")
  expect(page).toContain(`<a href="../modules.html" aria-current="true">Reference</a></nav><button>Search</button>`)
  expect(page).toContain(`<div class="col-content" role="main">`)
  const levels = Array.from(page.matchAll(/<h(\d)[^>]*?(?:aria-level="(\d)")?>/g), ([, size, level]) => level ?? size)
  expect(levels).toEqual(["1", "2", "3", "2", "2"])
  // What unfolds something is no link too.
  expect(page.match(/tsd-anchor-icon/g)).toHaveLength(1)
  expect(() => asSitePage("<html>", "")).toThrow("typedoc makes its pages otherwise than it did")
})
