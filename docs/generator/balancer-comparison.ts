/**
 * The controls of the load charts, for a balancer's page and for the page that compares all algorithms.
 * `browser/load-charts.ts` draws the charts.
 *
 * @module
 */
import { ALGORITHMS, type Scenario } from "./browser/load-simulation.ts"
import { type Section, section } from "./markup.ts"
import type { Page } from "./site-page.ts"

const MAX_BACKENDS = 8

const INCIDENTS: { readonly [incident in Scenario["incident"]]: string } = {
  none: "stays healthy",
  slow: "slows to a quarter",
  failed: "fails every request",
}

const EXPLANATION = `<p class="quiet">Requests in flight per backend over time, on a shared square-root scale. The page
runs the functions of <code>touchstone/balance</code> on the same random requests. Each backend is a queue whose capacity
is its weight; a health check probes it every 10 ticks and ejects it after 3 failures. Latency is in ticks.</p>`

/** The seed is a control too, so that a browser restores it after Back with the others. */
const controls = (
  selected: ReadonlyArray<string>,
  incident: Scenario["incident"],
  weights: ReadonlyArray<number>,
): string => `<div class="load-charts"><form>
<div><label>Backends <input type="range" name="backends" min="2" max="${MAX_BACKENDS}" value="4"><output></output></label>
<label>Load, % of capacity <input type="range" name="utilisation" min="30" max="95" step="5" value="70"><output></output></label>
<label>b1 <select name="incident">${
  Object.entries(INCIDENTS).map(([value, text]) =>
    `<option value="${value}"${value === incident ? " selected" : ""}>${text}</option>`
  ).join("")
}</select></label>
<button type="button" name="reseed">New requests</button><input type="number" name="seed" value="1" hidden></div>
<div role="group" aria-label="Weights">Weights ${
  Array.from(
    { length: MAX_BACKENDS },
    (_, index) =>
      `<label><span class="swatch b${index + 1}"></span>b${
        index + 1
      } <input type="number" name="weight" min="1" max="10" required value="${weights[index] ?? 1}"></label>`,
  ).join("")
}</div>
<details class="change"><summary>Algorithms</summary><div>${
  Object.entries(ALGORITHMS).map(([name, [title]]) =>
    `<label><input type="checkbox" name="algorithm" value="${name}"${
      selected.includes(name) ? " checked" : ""
    }>${title}</label>`
  ).join("")
}</div></details>
</form><div class="charts"><noscript>The charts need JavaScript.</noscript></div></div>`

/** The path of the page with all algorithms. */
export const COMPARISON = "specifications/load-balancer-comparison.html"

/** The load charts on the page of `balance/name`: its algorithm beside the usual alternatives. */
export const loadSection = (name: string): Section => {
  const own = Object.hasOwn(ALGORITHMS, name) ? [name] : []
  const rivals = name === "consistent-hashing" ? ["bounded-loads"] : []
  const selected = [...new Set([...own, ...rivals, "round-robin", "least-connections", "power-of-two-choices"])].slice(
    0,
    3,
  )
  const incident = /health|fail|retry|eject|panic/.test(name) ? "failed" : "slow"
  return section(
    "load",
    "Load per backend",
    EXPLANATION,
    /weighted|haproxy/.test(name) ? controls(selected, "none", [3, 2]) : controls(selected, incident, []),
    `<p><a href="../${COMPARISON}">Compare all algorithms</a></p>`,
  )
}

/** The comparison's first settings. With equal weights, weighted and unweighted algorithms draw the same chart. */
export const COMPARED = { incident: "slow", weights: [3, 5, 3, 2] } as const

/** The page with all algorithms side by side. */
export const comparisonPage = (): Page => {
  const title = "Load balancer comparison"
  const description = "Load-balancing algorithms side by side, with a slow or failed backend."
  return {
    path: COMPARISON,
    title,
    description,
    body: `<h1>${title}</h1>\n<p class="lead">${description}</p>\n${EXPLANATION}\n${
      controls(Object.keys(ALGORITHMS), COMPARED.incident, COMPARED.weights)
    }`,
    scripts: ["load-charts.js"],
    search: [{
      kind: "specification",
      title,
      context: "Specifications",
      url: COMPARISON,
      keywords: ["load balancing", "load balancer"],
      text: description,
    }],
  }
}
