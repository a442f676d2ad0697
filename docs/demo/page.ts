/**
 * The demo's web page: the processes, the faults, and the verdict on the history.
 *
 * @module
 */
import { explain, timeLine } from "../../model-check/oracle/index.ts"
import { THEME } from "../../model-check/report/diagram/theme.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import type { Deployment } from "./deployment.ts"
import type { Fault } from "./nemesis.ts"
import type { Observed } from "./observed.ts"

/** The state that the page shows. */
export interface PageState {
  readonly deployment: Deployment
  /** The start time in milliseconds. */
  readonly startedAt: number
  /** The end time, once the run has ended. */
  readonly ended?: number
  readonly faults: ReadonlyArray<Fault & { readonly at: number }>
  readonly observed: Observed | undefined
  /** The number of earlier runs, and of their completed operations. */
  readonly before: { readonly runs: number; readonly answered: number }
}

/** The number of operations drawn while the history is consistent, and the number of faults listed. */
const [DRAWN, LISTED] = [24, 12]

const STYLE = `${THEME}
:root { color-scheme: light dark }
body { margin: 0 auto; padding: 1rem 1rem 3rem; max-width: 80rem; font: 1rem/1.5 system-ui, sans-serif; background: var(--ground); color: var(--ink) }
h1 { font-size: 1.35rem; margin: 0 0 .5rem } h2 { font-size: 1rem; margin: 1.5rem 0 .5rem }
ul { list-style: none; margin: 0; padding: 0 } #processes li { display: inline-block; margin: 0 .5rem .5rem 0; padding: .25rem .75rem; border: 1px solid var(--line); border-radius: 6px }
#processes .bad { border-color: var(--bad) } .bad { color: var(--bad) } .good { color: var(--good) } .quiet { color: var(--quiet) }
#verdict { font-size: 1.15rem; font-weight: 600 } #picture { overflow-x: auto; border: 1px solid var(--line); border-radius: 6px } svg { display: block }
pre { font: .85rem/1.5 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere }`

const SCRIPT = `const news = new EventSource("news")
news.addEventListener("message", ({ data }) => {
  for (const [id, html] of Object.entries(JSON.parse(data))) document.getElementById(id).innerHTML = html
  document.querySelector("#picture .core")?.scrollIntoView({ block: "nearest", inline: "center" })
})
news.addEventListener("error", () => { document.getElementById("over").hidden = false })
news.addEventListener("open", () => { document.getElementById("over").hidden = true })`

/** The page's skeleton. Server-sent events fill in its parts. */
export const page = (title: string): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style>${STYLE}</style>
<main>
<h1>${escaped(title)}</h1>
<p id="over" class="quiet" hidden>The demo has stopped.</p>
<p id="verdict" role="status">Starting…</p>
<p id="load" class="quiet"></p>
<ul id="processes" aria-label="Processes"></ul>
<h2>Latest operations</h2>
<div id="picture" role="region" aria-label="Operations" tabindex="0"></div>
<pre id="reason"></pre>
<h2>Injected faults</h2>
<ul id="faults"></ul>
</main>
<script>${SCRIPT}</script>
</html>
`

const seconds = (milliseconds: number): string => `${Math.floor(milliseconds / 1_000)} s`

const verdictMarkup = ({ answered, verdict: { verdict } }: Observed): string => {
  if (verdict === "unknown") return "No verdict: the linearizability check reached its limit."
  return verdict === "consistent"
    ? `<span class="good">Linearizable: all ${answered} results are consistent with a single copy of the object.</span>`
    : `<span class="bad">Not linearizable: no order of the operations explains these results.</span>`
}

/** The HTML of the page's parts, by element ID. */
export const parts = (
  { before, startedAt, observed, faults, deployment }: PageState,
  now: number,
): { readonly [id: string]: string } => {
  const current = (name: string) =>
    faults.findLast(({ at, milliseconds, process }) => process === name && now < at + milliseconds)
  const statuses = [...deployment.servers, ...deployment.clients].map((name) => {
    const fault = current(name)
    return `<li${fault ? " class=\"bad\"" : ""}>${escaped(name)}: ${fault?.kind ?? "running"}</li>`
  })
  const listed = faults.slice(-LISTED).toReversed().map(({ at, milliseconds, kind, process }) =>
    `<li>after ${seconds(at - startedAt)}: ${escaped(process)} is ${kind} for ${
      (milliseconds / 1_000).toFixed(1)
    } s</li>`
  )
  const lists = { processes: statuses.join(""), faults: listed.join("") }
  if (observed === undefined) return lists
  const { answered, operations, verdict } = observed
  const isConsistent = verdict.verdict === "consistent"
  const earlier = before.runs === 0 ? "" : `; ${before.answered} more in ${before.runs} earlier runs, all linearizable`
  return {
    ...lists,
    verdict: verdictMarkup(observed),
    load: `${answered} operations completed in ${seconds(now - startedAt)}${earlier}.`,
    picture: isConsistent
      ? timeLine(operations.slice(-DRAWN), { verdict: "unknown", reached: "end" } as never)
      : timeLine(operations, verdict),
    reason: isConsistent ? "" : escaped(explain(verdict)),
  }
}
