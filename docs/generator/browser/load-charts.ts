/**
 * The load charts in the page: reads the controls, runs the simulation, and draws a chart per algorithm.
 *
 * @module
 */
import { ALGORITHMS, INCIDENT, type Run, type Scenario, simulate, TICKS } from "./load-simulation.ts"

// The project is type-checked without the DOM's types.
const { addEventListener, document } = globalThis as any

/** The size of a chart, and the margins for its axes. */
const [WIDTH, HEIGHT, LEFT, BOTTOM, TOP] = [320, 170, 30, 18, 8]

/** Each plotted point is the mean of this many ticks. */
const WINDOW = 5

const mean = (values: ReadonlyArray<number>): number =>
  values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length)

/** The vertical scale is a square root, so that short queues stay visible beside one that grows without bound. */
const chart = (
  name: string,
  { failed, latencies, load }: Run,
  top: number,
  { incident, weights }: Scenario,
): string => {
  const [title, { ignoresWeights }] = ALGORITHMS[name]
  const x = (tick: number): string => (LEFT + tick / TICKS * (WIDTH - LEFT)).toFixed(1)
  const y = (value: number): string => (TOP + (1 - Math.sqrt(value / top)) * (HEIGHT - BOTTOM - TOP)).toFixed(1)
  const lines = load.map((values, backend) => {
    const points = Array.from(
      { length: TICKS / WINDOW },
      (_, at) => `${x((at + 0.5) * WINDOW)},${y(mean(values.slice(at * WINDOW, (at + 1) * WINDOW)))}`,
    )
    return `<polyline class="b${backend + 1}" points="${points.join(" ")}"/>`
  })
  const grid = [0, 1 / 16, 1 / 4, 1].map((part) =>
    `<path d="M${LEFT} ${y(part * top)}H${WIDTH}"/><text x="${LEFT - 4}" y="${y(part * top)}" dy=".35em">${
      part * top
    }</text>`
  )
  const shaded = incident === "none"
    ? ""
    : `<rect x="${x(INCIDENT[0])}" y="${TOP}" width="${(INCIDENT[1] - INCIDENT[0]) / TICKS * (WIDTH - LEFT)}" height="${
      HEIGHT - BOTTOM - TOP
    }"/><text x="${x(INCIDENT[1])}" y="${HEIGHT - 4}">b1 ${incident}</text>`
  const peaks = load.map((values, backend) => `b${backend + 1}: ${Math.max(...values)}`).join(", ")
  const p99 = latencies[Math.floor(latencies.length * 0.99)] ?? 0
  return `<figure><figcaption>${title}${
    ignoresWeights && new Set(weights).size > 1 ? ` <span class="quiet">ignores weights</span>` : ""
  }</figcaption>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="Peak requests in flight. ${peaks}">${shaded}${
  grid.join("")
}${lines.toReversed().join("")}<text x="${WIDTH}" y="${HEIGHT - 4}">${TICKS} ticks</text></svg>
<p class="quiet">Latency: mean <b>${
  mean(latencies).toFixed(1)
}</b>, p99 <b>${p99}</b>. Failed: <b>${failed}</b></p></figure>`
}

const form = document.querySelector(".load-charts form")

const draw = (): void => {
  const { backends, incident, seed, utilisation } = form.elements
  const inputs = [...form.querySelectorAll("[name=weight]")]
  inputs.forEach((input, index) => input.parentElement.hidden = index >= Number(backends.value))
  for (const range of [backends, utilisation]) range.nextElementSibling.textContent = range.value
  const used = inputs.slice(0, Number(backends.value))
  const charts = document.querySelector(".charts")
  if (!used.every((input) => input.validity.valid)) {
    charts.innerHTML = `<p class="wrong" role="alert">Each weight must be an integer from 1 to 10.</p>`
    return
  }
  const weights = used.map(({ value }) => Number(value))
  const scenario: Scenario = {
    weights,
    utilisation: utilisation.value / 100,
    incident: incident.value,
    seed: seed.valueAsNumber,
  }
  const names: ReadonlyArray<string> = [...form.querySelectorAll("[name=algorithm]:checked")].map(({ value }) => value)
  const runs = names.map((name) => simulate(ALGORITHMS[name][1], scenario))
  const peak = Math.max(1, ...runs.flatMap(({ load }) => load.map((values) => Math.max(...values))))
  const top = Math.ceil(peak / 16) * 16
  charts.innerHTML = runs.map((run, index) => chart(names[index], run, top, scenario)).join("") ||
    "<p>Select an algorithm.</p>"
}

form.addEventListener("input", draw)
form.addEventListener("submit", (event: any) => event.preventDefault())
form.elements.reseed.addEventListener("click", () => {
  form.elements.seed.stepUp()
  draw()
})
// After Back, the browser restores the controls later than this script runs, and without an input event.
addEventListener("pageshow", draw)
draw()
