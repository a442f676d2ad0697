/**
 * The Play button: replays the path or, if there is none, takes random steps without faults.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { part } from "./dom.ts"
import type { PathNavigator } from "./path-navigator.ts"

/** The time for which each state is shown. */
const PLAY_MILLISECONDS = 900

type Mode = "path" | "random" | "paused"

/** A random step that changes the state and is no fault. There is none after a violation, so that the run ends there. */
const randomStep = ({ claims, next }: Scene): string | undefined => {
  if (claims.some(({ verdict }) => verdict === "false")) return undefined
  const steps = next.filter(({ changes, isFault }) => !isFault && changes.length > 0)
  return steps[Math.floor(Math.random() * steps.length)]?.name
}

/** Takes one step after each scene, until it is paused or no step is left. */
export class Autoplay {
  readonly #navigator: PathNavigator
  #mode: Mode = "paused"
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(navigator: PathNavigator) {
    this.#navigator = navigator
  }

  /** Pauses, or plays: from the current step, or from the start if the path is at its end. */
  toggle(): void {
    if (this.#mode !== "paused") return this.pause()
    const { path, undone } = this.#navigator
    // Seeking pauses, so the mode is set after it. Its scene schedules the first step.
    this.#navigator.seek(undone.length === 0 ? 0 : path.length)
    this.#setMode(path.length + undone.length === 0 ? "random" : "path")
  }

  pause(): void {
    this.#setMode("paused")
  }

  /** Schedules the step after a scene that has just been shown. */
  continueFrom(scene: Scene): void {
    if (this.#mode === "paused") return
    const step = this.#mode === "path" ? this.#navigator.undone[0] : randomStep(scene)
    if (step === undefined || scene.lost !== undefined) this.pause()
    else this.#timer = setTimeout(() => this.#navigator.play(step), PLAY_MILLISECONDS)
  }

  #setMode(mode: Mode): void {
    clearTimeout(this.#timer)
    this.#mode = mode
    part("play").textContent = mode === "paused" ? "Play" : "Pause"
  }
}
