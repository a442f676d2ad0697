import { expect, it } from "vitest"
import { rawMarkdown } from "../../docs/generator/raw-markdown.ts"

it("reports backticks in a page's prose, but not in its code", () => {
  const files = new Map([
    ["raw.html", "<code>a</code><dd>before `next`</dd><code>b</code>"],
    ["code.html", "<pre tabindex=\"0\">`a`</pre><p><code>`b`</code></p><script>`c`</script>"],
    ["site.js", "`d`"],
  ])
  expect(rawMarkdown(files)).toEqual([expect.stringMatching(/^raw\.html .*: before `next`$/)])
})
