/**
 * The script of the home page: draws a {@link LiveCommit} into the figure of `home-page.ts`, and connects its buttons.
 *
 * @module
 */
import { type Flight, LiveCommit, phaseOf } from "./live-commit.ts"

// The project is type-checked without the DOM's types.
const { document, matchMedia } = globalThis as any

const ROUND_MILLISECONDS = 1_600

/** Where the links of each process end, in percent of the drawing. They match the lines in `home-page.ts`. */
const ENDS: { readonly [process: string]: readonly [x: number, y: number] } = {
  coordinator: [50, 0],
  p1: [14, 86],
  p2: [86, 86],
}

const figure = document.getElementById("live")
const part = (selector: string) => figure.querySelector(selector)
const live = new LiveCommit()
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)")
let timer: ReturnType<typeof setInterval> | undefined

/** The position at a fraction of a message's route. */
const positionOn = ({ from, to }: Flight, fraction: number): object => {
  const [left, top] = ENDS[from].map((start, axis) => `${start + (ENDS[to][axis] - start) * fraction}%`)
  return { left, top }
}

/** One label for each direction of a link. At rest it is near its sender, so that opposite ones do not overlap. */
const drawMessages = (): void => {
  const links = Map.groupBy(live.inFlight, ({ from, to }) => `${from} ${to}`)
  const labels = Array.from(links.values(), (flights) => {
    const label = document.createElement("span")
    label.textContent = flights.map(({ message }) => message._tag.replace("DecisionRequest", "Decision?")).join(", ")
    const isLost = !live.arrives(flights[0])
    label.className = isLost ? "lost" : ""
    Object.assign(label.style, positionOn(flights[0], 0.3))
    if (timer !== undefined && !reducedMotion.matches) {
      const route = [positionOn(flights[0], 0.1), { ...positionOn(flights[0], isLost ? 0.5 : 0.9), opacity: +!isLost }]
      label.animate(route, { duration: ROUND_MILLISECONDS, fill: "forwards" })
    }
    return label
  })
  part(".messages").replaceChildren(...labels)
}

/** Leaves unchanged text alone, which a screen reader would otherwise announce again. */
const setText = (element: any, text: string): void => {
  if (element.textContent !== text) element.textContent = text
}

const draw = (): void => {
  for (const node of live.nodes) {
    const { isCrashed, isPartitioned, name } = node
    const card = part(`[data-node="${name}"]`)
    card.dataset.phase = isCrashed ? "crashed" : phaseOf(node)
    setText(card.querySelector(".phase"), card.dataset.phase)
    setText(card.querySelector(".crash span"), isCrashed ? "Restart" : "Crash")
    setText(card.querySelector(".partition span"), isPartitioned ? "Heal" : "Partition")
  }
  for (const line of figure.querySelectorAll("line")) {
    line.classList.toggle(
      "cut",
      live.nodes.some(({ isPartitioned, name }) => isPartitioned && line.matches(`.${name}`)),
    )
  }
  setText(part(".transaction"), `Transaction ${live.transaction}`)
  setText(part(".status"), live.status)
  drawMessages()
}

const step = (): void => {
  live.step()
  draw()
}

const setPlaying = (isPlaying: boolean): void => {
  clearInterval(timer)
  timer = isPlaying ? setInterval(step, ROUND_MILLISECONDS) : undefined
  part(".play").textContent = isPlaying ? "Pause" : "Play"
  draw()
}

const onClick = (button: any, act: () => void): void =>
  button.addEventListener("click", () => {
    act()
    // Restarts the round, so that it is as long as the animation of its messages.
    setPlaying(timer !== undefined)
  })

for (const { name } of live.nodes) {
  onClick(part(`[data-node="${name}"] .crash`), () => live.toggleCrash(name))
  onClick(part(`[data-node="${name}"] .partition`), () => live.togglePartition(name))
}
part(".play").addEventListener("click", () => setPlaying(timer === undefined))
part(".step").addEventListener("click", () => {
  live.step()
  setPlaying(false)
})
// A screen reader announces the status only while the reader is in the figure, since it changes every round.
figure.addEventListener("focusin", () => part(".status").ariaLive = "polite")
figure.addEventListener("focusout", () => part(".status").ariaLive = "off")
reducedMotion.addEventListener("change", () => reducedMotion.matches && setPlaying(false))

for (const button of figure.querySelectorAll("button")) button.disabled = false
setPlaying(!reducedMotion.matches)
