/**
 * Puts together what typedoc has made and the pages of the specifications, and follows every link from page to page.
 *
 * @module
 */
import { copyFileSync, cpSync, existsSync, globSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join, relative, sep } from "node:path"
import { asSitePage } from "./typedoc-page.ts"

process.chdir(new URL("../..", import.meta.url).pathname)
const site = "docs/site"

copyFileSync("node_modules/mermaid/dist/mermaid.min.js", join(site, "assets/mermaid.min.js"))
cpSync("docs/generated/pages", join(site, "specifications"), { recursive: true })

/** The text of a page; those that typedoc has made become pages of this site. */
const finished = (page: string): string => {
  const text = readFileSync(page, "utf8")
  if (!text.includes("class=\"tsd-page-toolbar\"") || text.includes("<nav class=\"site\"")) return text
  const [folder = ""] = relative(site, page).split(sep)
  const part = folder === "documents" ? "Guides" : folder === "index.html" ? undefined : "Reference"
  const changed = asSitePage(text, `${relative(dirname(page), site) || "."}/`, part)
  writeFileSync(page, changed)
  return changed
}

const pages = globSync(`${site}/**/*.html`)
const texts = new Map(pages.map((page) => [page, finished(page)]))
const anchors = new Map(
  Array.from(texts, ([page, text]) => [page, new Set(Array.from(text.matchAll(/ id="([^"]+)"/g), ([, id]) => id))]),
)

const broken = Array.from(texts).flatMap(([page, text]) =>
  Array.from(text.matchAll(/<a [^>]*?href="([^":]*)"/g)).flatMap(([, href = ""]) => {
    const [path = "", anchor = ""] = href.replace(/\?[^#]*/, "").split("#")
    const target = path === "" ? page : join(dirname(page), decodeURIComponent(path))
    if (!existsSync(target)) return [`${page} leads to ${href}, and there is no such page`]
    // Only to stories: what typedoc calls its headings is its own affair.
    const isStory = target.startsWith(`${site}/specifications/`) && anchor !== ""
    return isStory && anchors.get(target)?.has(anchor) === false
      ? [`${page} leads to ${href}, and there is no such story`]
      : []
  })
)

/** So many bytes may be loaded before a page of a specification is shown, with its style and its script. */
const MOST = 100_000
const sizeOf = (text: string): number => Buffer.byteLength(text)
const shared = ["pages.css", "pages.js"].reduce(
  (sum, file) => sum + sizeOf(readFileSync(join(site, "specifications", file), "utf8")),
  0,
)
const heavy = Array.from(texts).flatMap(([page, text]) => {
  const size = sizeOf(text) + shared
  return page.startsWith(`${site}/specifications/`) && size > MOST
    ? [`${page} needs ${size} bytes, of which there may be ${MOST}: tell shorter stories, or fewer`]
    : []
})
for (const problem of new Set([...broken, ...heavy])) console.error(problem)
console.log(`${pages.length} pages`)
process.exitCode = broken.length + heavy.length === 0 ? 0 : 1
