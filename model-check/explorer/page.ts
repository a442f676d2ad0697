/**
 * The explorer's HTML page. The modules of `browser/` fill it in from a model.
 *
 * @module
 */
import { ARROWS, TRACE_STYLE } from "../report/diagram/space-time-drawing.ts"
import { escaped } from "../report/text/markup.ts"

const STYLE = `${TRACE_STYLE}
* { box-sizing: border-box }
main, footer { margin: 0 auto; padding: 1rem; max-width: 110rem }
body { margin: 0; font: 1rem/1.4 system-ui, sans-serif; background: var(--ground); color: var(--ink) }
main > header { display: flex; flex-wrap: wrap; gap: .5rem; align-items: center }
h1 { font-size: 1.35rem; line-height: 1.2; margin: 0 auto 0 0 } h2 { font-size: 1rem; margin: 1.25rem 0 .5rem } h3 { font-size: .9rem; margin: 1rem 0 .5rem }
#parts { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0 2rem }
@media (min-width: 60rem) { #parts { grid-template-columns: minmax(0, 10fr) minmax(0, 6fr) minmax(0, 13fr) } #happened { order: -1 } #way { max-height: 75vh; overflow: auto } }
@media (min-width: 88rem) { #parts { grid-template-columns: minmax(31.5rem, 10fr) minmax(0, 6fr) minmax(0, 13fr) } }
#way .trace { overflow: clip } #way .trace > svg { position: sticky; top: 0; z-index: 1; background: var(--stone) }
ul { list-style: none; margin: 0; padding: 0 }
button, input, select { font: inherit; color: inherit; background: var(--ground); border: 1px solid var(--line); border-radius: 6px; padding: .35rem .75rem }
button { cursor: pointer } button:disabled { opacity: .45; cursor: default } button:hover:enabled { border-color: var(--ink) }
:focus-visible { outline: 3px solid var(--link); outline-offset: 1px }
#chosen { display: flex; flex-wrap: wrap; gap: .5rem; align-items: center; margin-bottom: 1rem; padding-bottom: 1rem; border-bottom: 1px solid var(--line) } #chosen label { margin-right: .5rem; white-space: nowrap } select { max-width: min(22rem, 100%) } #verdict { max-height: 50vh; overflow: auto } #verdict:empty { display: none }
#find { display: flex; flex-wrap: wrap; gap: .5rem; align-items: center; margin-top: .75rem } #wanted { flex: 1 1 14rem; min-width: 0; font-family: ui-monospace, monospace; font-size: .9rem }
#news p { margin: .75rem 0 0; padding: .5rem .75rem; border-left: 4px solid; background: var(--stone); overflow-wrap: anywhere; white-space: pre-wrap }
.choice { display: block; width: 100%; margin-bottom: .5rem; text-align: left; overflow-wrap: anywhere } .choice.fault { border-left: 4px solid var(--bad) }
kbd { float: right; min-width: 1.6rem; margin-left: .5rem; text-align: center; font: .85rem/1.5 ui-monospace, monospace; border: 1px solid var(--line); border-radius: 4px }
small { display: block; font-size: .85rem; color: var(--quiet); overflow-wrap: anywhere } small .bad, .bad { color: var(--bad) } .good { color: var(--good) } .quiet { color: var(--quiet) }
#story { margin: .25rem 0 0; max-width: 60rem } #story:empty { display: none } #chosen a { color: var(--link) }
#state { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); gap: 1rem; align-items: start } #state table:last-child { grid-column: 1 / -1 }
#state table { border-collapse: collapse; width: 100%; font-size: .8rem; line-height: 1.3 } #state caption { text-align: left; font-weight: 650; font-size: .9rem; padding: .2rem .4rem; background: var(--stone) }
#state th, #state td { text-align: left; vertical-align: top; padding: .15rem .4rem; border-bottom: 1px solid var(--line) } #state th { font-weight: 400; width: 1% } #state td { font-family: ui-monospace, monospace; overflow-wrap: anywhere }
#state table:last-child th { white-space: nowrap } #state table:last-child wbr { display: none }
#parts .changed { background: var(--now); font-weight: 650 }
#summary { overflow-x: auto } #summary table { border-collapse: collapse; width: 100%; margin-bottom: .75rem; font-size: .9rem } #summary :is(th, td) { text-align: left; padding: .3rem .4rem; border-bottom: 1px solid var(--line) } #summary td { overflow-wrap: break-word; max-width: 16rem } #summary [scope="col"] { color: var(--quiet) }
#summary:empty + details > summary { display: none } #play { min-width: 4.75rem }
.entries { display: flex; flex-wrap: wrap; gap: 2px; margin: 0; padding: 0; list-style: none } .entries li { padding: .1rem .4rem; border: 1px solid var(--lane); border-radius: 3px }
#claims li { display: flex; gap: .75rem; align-items: baseline; padding: .15rem 0; border-bottom: 1px solid var(--line) } #claims span:first-child { flex: 0 0 5.25rem } #claims span + span { flex: 1; min-width: 0; overflow-wrap: anywhere }
#claims button { padding: 0 .5rem; font-size: .85rem }
@media (max-width: 30rem) { #claims li { display: grid; grid-template-columns: 5.25rem minmax(0, 1fr); gap: .15rem .5rem; padding: .35rem 0 } #claims button { grid-column: 2; justify-self: start; min-height: 24px } }
#near svg { display: block; width: 100%; max-width: 34rem; background: var(--stone); border-radius: 6px } #near g { cursor: pointer }
#near path { fill: none; stroke: var(--lane) } #near path.fault { stroke: var(--bad); stroke-dasharray: 4 3 } #near text { font-size: 11px; fill: var(--ink); paint-order: stroke; stroke: var(--stone); stroke-width: 3px }
#near circle { fill: var(--ground); stroke: var(--ink); stroke-width: 1.5 } #near .here { fill: var(--now) } #near .last { stroke-width: 4 } #near .wrong { fill: var(--bad); stroke: var(--bad) }
pre { user-select: all; margin: .5rem 0; padding: .75rem; background: var(--stone); font-size: .85rem; white-space: pre-wrap; overflow-wrap: anywhere } summary { cursor: pointer }
footer { margin-top: 1.5rem; color: var(--quiet); font-size: .9rem } footer kbd { float: none; margin: 0 .15rem 0 0; padding: 0 .3rem }`

/**
 * Escapes `</script` and `<!--` for an inline script. They can occur only in string literals, where `\x3c` is
 * equivalent.
 */
const inScript = (text: string): string => text.replaceAll(/<(?=\/script|!--)/gi, "\\x3c")

/** The parts of the page. */
export interface PageParts {
  /** Shown until the model has answered. */
  readonly title: string
  /** A module that calls `explore` of `browser/explore.ts`. */
  readonly script: string
  /** The Content Security Policy nonce for the page's script and style, if the server sets one. */
  readonly nonce?: string
  /** Markup to place above the explorer, and its style. */
  readonly setup?: string
  readonly style?: string
  /** The site's header, above the page's own content. */
  readonly banner?: string
  /** The script of a worker, which the page starts itself. */
  readonly worker?: string
}

/** The page. */
export const explorerPage = (
  { banner = "", nonce = "", script, setup = "", style = "", title, worker }: PageParts,
): string =>
  `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style nonce="${nonce}">${STYLE}
${style}</style>
${ARROWS}${banner}
<main>
${setup}
<header>
  <h1 id="model">${escaped(title)}</h1>
  <button id="back" disabled>← Back</button>
  <button id="forward" disabled>Forward →</button>
  <button id="play" title="Replays the path, or takes random steps without faults if there is none">Play</button>
</header>
<p id="story"></p>
<form id="find">
  <label for="wanted">Find the nearest state where</label>
  <input id="wanted" autocomplete="off" autocapitalize="off" spellcheck="false">
  <button>Find</button>
</form>
<div id="news" role="status"></div>
<div id="parts">
  <section><h2>Next steps</h2><div id="next"><p class="quiet">Loading …</p></div></section>
  <section id="happened"><h2>Trace</h2><div id="way"></div><div id="near"></div></section>
  <section>
    <h2>State</h2><div id="summary"></div>
    <details id="variables"><summary>All variables</summary><div id="state"></div></details>
    <h2>Properties</h2><ul id="claims"></ul>
  </section>
</div>
<details><summary>Share this path</summary><p>Run <code>touchstone explore</code> on the same model with this option.</p><pre id="share" tabindex="0"></pre></details>
<details><summary>This path as a test</summary><pre id="test" tabindex="0"></pre></details>
</main>
<footer><kbd>1</kbd>–<kbd>9</kbd> take a step · letters inject faults · <kbd>←</kbd><kbd>→</kbd> back and forward · <kbd>Home</kbd> initial state · <kbd>/</kbd> find a state</footer>
${
    worker === undefined
      ? ""
      : `<script type="text/plain" id="worker">${inScript(worker)}</script>\n`
  }<script type="module" nonce="${nonce}">${inScript(script)}</script>
</html>
`
