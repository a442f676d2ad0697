/**
 * The CSS of the explorer's page, in the order of its parts.
 *
 * @module
 */
import { TRACE_STYLE } from "../report/diagram/space-time-drawing.ts"

const BASE = `
* { box-sizing: border-box }
body { margin: 0; font: 1rem/1.4 system-ui, sans-serif; background: var(--ground); color: var(--ink) }
main, footer { margin: 0 auto; padding: 1rem; max-width: 110rem }
h1 { font-size: 1.35rem; line-height: 1.2; margin: 0 auto 0 0 }
h2 { font-size: 1rem; margin: 1.25rem 0 .5rem }
h3 { font-size: .9rem; margin: 1rem 0 .5rem }
ul { list-style: none; margin: 0; padding: 0 }
button, input, select {
  padding: .35rem .75rem; border: 1px solid var(--line); border-radius: 6px;
  font: inherit; color: inherit; background: var(--ground);
}
button, summary { cursor: pointer; touch-action: manipulation }
main > details { margin-top: .75rem }
button:disabled { opacity: .45; cursor: default }
button:hover:enabled { border-color: var(--ink) }
select { max-width: min(22rem, 100%) }
:focus-visible { outline: 3px solid var(--link); outline-offset: 1px }
small { display: block; font-size: .85rem; color: var(--quiet); overflow-wrap: anywhere }
kbd {
  float: right; min-width: 1.6rem; margin-left: .5rem; border: 1px solid var(--line); border-radius: 4px;
  font: .85rem/1.5 ui-monospace, monospace; text-align: center;
}
pre {
  margin: .5rem 0; padding: .75rem; background: var(--stone);
  font-size: .85rem; white-space: pre-wrap; overflow-wrap: anywhere; user-select: all;
}
.good { color: var(--good) }
.bad, small .bad, .trace li small.bad { color: var(--bad) }
.quiet { color: var(--quiet) }
footer { margin-top: 1.5rem; color: var(--quiet); font-size: .9rem }
footer kbd { float: none; margin: 0 .15rem 0 0; padding: 0 .3rem }`

const CONTROLS = `
main > header, #transport, #setup, #find { display: flex; flex-wrap: wrap; gap: .5rem; align-items: center }
#setup { margin-bottom: 1rem; padding-bottom: 1rem; border-bottom: 1px solid var(--line) }
#setup label { margin-right: .5rem; white-space: nowrap }
#constants { display: contents }
#constants input { padding-inline: .4rem; field-sizing: content; min-width: 2.25rem }
#setup a { color: var(--link) }
#verdict { max-height: 50vh; overflow: auto }
#verdict:empty, #story:empty { display: none }
#play { min-width: 4.75rem }
#copy { min-width: 6.5rem }
.leaving > :not(#setup), .leaving #setup > :not(select) { visibility: hidden }
#story { margin: .25rem 0 0; max-width: 60rem }
#find { margin-top: .75rem }
#condition { flex: 1 1 14rem; min-width: 0; font-family: ui-monospace, monospace; font-size: .9rem }
#notices { scroll-margin-top: 1rem }
#notices p {
  margin: .75rem 0 0; padding: .5rem .75rem; border-left: 4px solid; background: var(--stone);
  overflow-wrap: anywhere; white-space: pre-wrap;
}`

/**
 * `--top` is the distance of the trace from the top of the page, so the trace ends within the window. In one column, the
 * trace has a fixed height, so that the steps below it stay in place, and the buttons that move along it stay in view.
 */
const PANELS = `
#panels { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0 2rem }
#panels .changed { background: var(--now); font-weight: 650 }
@media (max-width: 59.99rem) {
  html { scroll-padding-bottom: 4.5rem }
  body { padding-bottom: 4rem }
  #transport { position: fixed; inset: auto 0 0; z-index: 2; padding: .5rem 1rem; background: var(--ground) }
  #transport { border-top: 1px solid var(--line) }
  #transport button { flex: 1 1 auto; min-height: 2.75rem }
  #trace-panel { display: contents }
  #trace-panel > * { order: -1 }
  #trace-panel > #neighbourhood { order: 1 }
  #trace { height: 40svh; overflow: auto; background: var(--stone); border-radius: 6px }
}
@media (min-width: 60rem) {
  #panels { grid-template-columns: minmax(0, 10fr) minmax(0, 6fr) minmax(0, 13fr) }
  #trace-panel { order: -1 }
  #trace { max-height: max(10rem, 100vh - var(--top) - 1rem); overflow: auto }
}
@media (min-width: 88rem) {
  #panels { grid-template-columns: minmax(31.5rem, 10fr) minmax(0, 6fr) minmax(0, 13fr) }
}
#trace .trace { overflow: clip }
#trace .trace > svg { position: sticky; top: 0; z-index: 1; background: var(--stone) }
.choice { display: block; width: 100%; margin-bottom: .5rem; text-align: left; overflow-wrap: anywhere }
.choice.fault { border-left: 4px solid var(--bad) }
.limit { margin-left: 1rem; list-style: disc; font-size: .9rem }`

const STATE = `
#summary { overflow-x: auto }
#summary:empty, #summary:empty + details > summary { display: none }
#summary table { border-collapse: collapse; width: 100%; margin-bottom: .75rem; font-size: .9rem }
#summary :is(th, td) { text-align: left; padding: .3rem .4rem; border-bottom: 1px solid var(--line) }
#summary td { overflow-wrap: break-word; max-width: 16rem }
#summary [scope="col"] { color: var(--quiet) }
#state { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); gap: 1rem; align-items: start }
#state table { border-collapse: collapse; width: 100%; font-size: .8rem; line-height: 1.3 }
#state caption { text-align: left; font-weight: 650; font-size: .9rem; padding: .2rem .4rem; background: var(--stone) }
#state :is(th, td) { text-align: left; vertical-align: top; padding: .15rem .4rem; border-bottom: 1px solid var(--line) }
#state th { font-weight: 400; width: 1% }
#state td { font-family: ui-monospace, monospace; overflow-wrap: anywhere }
#state table:last-child { grid-column: 1 / -1 }
#state table:last-child th { white-space: nowrap }
#state table:last-child wbr { display: none }
.entries { display: flex; flex-wrap: wrap; gap: 2px; margin: 0; padding: 0; list-style: none }
.entries li { padding: .1rem .4rem; border: 1px solid var(--lane); border-radius: 3px }`

const PROPERTIES = `
#properties li { display: flex; gap: .75rem; align-items: baseline; padding: .15rem 0 }
#properties li { border-bottom: 1px solid var(--line) }
#properties span:first-child { flex: 0 0 5.25rem }
#properties span + span { flex: 1; min-width: 0; overflow-wrap: anywhere }
#properties button { padding: 0 .5rem; font-size: .85rem }
@media (max-width: 30rem) {
  #properties li { display: grid; grid-template-columns: 5.25rem minmax(0, 1fr); gap: .15rem .5rem; padding: .35rem 0 }
  #properties button { grid-column: 2; justify-self: start; min-height: 24px }
}`

const NEIGHBOURHOOD = `
#neighbourhood svg { display: block; width: 100%; max-width: 34rem; background: var(--stone); border-radius: 6px }
#neighbourhood g { cursor: pointer }
#neighbourhood path { fill: none; stroke: var(--lane) }
#neighbourhood path.fault { stroke: var(--bad); stroke-dasharray: 4 3 }
#neighbourhood text { font-size: 11px; fill: var(--ink); paint-order: stroke; stroke: var(--stone); stroke-width: 3px }
#neighbourhood circle { fill: var(--ground); stroke: var(--ink); stroke-width: 1.5 }
#neighbourhood .here { fill: var(--now) }
#neighbourhood .last { stroke-width: 4 }
#neighbourhood .wrong { fill: var(--bad); stroke: var(--bad) }`

/** The style of the whole page. */
export const STYLE: string = [TRACE_STYLE, BASE, CONTROLS, PANELS, STATE, PROPERTIES, NEIGHBOURHOOD].join("")
