/**
 * `npm run docs:screenshot`: takes the README's picture, `docs/site.png`, from the built site.
 *
 * @module
 */
import { existsSync, writeFileSync } from "node:fs"
import { inBrowser } from "../../test/support/browser.ts"
import { pathOf } from "./subject.ts"

const page = new URL(`../site/${pathOf({ name: "commit/two-phase-commit" })}`, import.meta.url)
if (!existsSync(page)) throw new Error("the site is not built; run npm run docs first")

await inBrowser(async ({ open, picture, resize, showAs, value }) => {
  await resize(1_400, 672)
  await showAs("light")
  await open(page.href)
  await value(`for (const element of document.querySelectorAll("*")) element.style.scrollbarWidth = "none"`)
  writeFileSync(new URL("../site.png", import.meta.url), await picture(false))
})
