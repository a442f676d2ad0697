/**
 * The styles and the script of the site: what draws traces, what all pages have in common, and then what is about some.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { TRACE_SCRIPT, TRACE_STYLE } from "../../model-check/report/space-time-drawing.ts"
import { COLOURS } from "../../model-check/report/theme.ts"

const own = (file: string): string => readFileSync(new URL(file, import.meta.url), "utf8")

/** The style of the pages that typedoc makes: readers of those may choose between light and dark. */
export const typedocStyle = (): string =>
  [
    TRACE_STYLE,
    ...Object.entries(COLOURS).map(([theme, colours]) => `:root[data-theme="${theme}"] { ${colours} }`),
    own("header.css"),
    own("site.css"),
  ].join("\n")

/** The files beside the pages, by their names. */
export const beside = (): { readonly [file: string]: string } => ({
  "pages.css": [TRACE_STYLE, own("header.css"), own("pages.css")].join("\n"),
  "pages.js": `${TRACE_SCRIPT}\n${own("pages.js")}`,
})
