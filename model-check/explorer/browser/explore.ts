/**
 * The explorer's user interface: shows a scene in the panels, and requests the next one when the user picks a step.
 *
 * `touchstone explore` serves the modules of this folder without bundling them, so from outside it they import only
 * types.
 *
 * @module
 */
import type { Scene, StartingPoint } from "../explorer.ts"
import type { SendRequest } from "../request.ts"
import { Autoplay } from "./autoplay.ts"
import { copyOnClick } from "./copy-button.ts"
import { addEventListener, document, part } from "./dom.ts"
import { listenToKeyboard } from "./keyboard.ts"
import { showNeighbourhood } from "./neighbourhood-graph.ts"
import { fragmentOf, PathNavigator } from "./path-navigator.ts"
import { showProperties } from "./properties-panel.ts"
import { onSearch, showExample } from "./search-form.ts"
import { showState } from "./state-panel.ts"
import { showSteps } from "./steps-panel.ts"
import { keepLatestStepInView, showTrace } from "./trace-panel.ts"

/** The way in which the user passes a path on. */
interface Sharing {
  readonly hint: string
  /** The label of the button that copies the text. */
  readonly copy: string
  readonly text: (fragment: string) => string
}

/** A local server's URL contains a secret that allows running code, so it is not shared. Step names contain no `'`. */
const AS_OPTION: Sharing = {
  hint: "Run touchstone explore on the same model, with the same --set options and this one.",
  copy: "Copy --path",
  text: (fragment) => `--path '${fragment}'`,
}

/** Holds responses back while a step is pressed: a browser drops the click if its button is replaced meanwhile. */
const betweenClicks = (send: SendRequest): SendRequest => {
  let press: PromiseWithResolvers<void> | undefined
  part("next-steps").addEventListener("pointerdown", ({ button }: { readonly button: number }) => {
    if (button === 0) press ??= Promise.withResolvers()
  })
  // The click follows the release, in the same task.
  const release = (): void => {
    if (press !== undefined) setTimeout(press.resolve)
    press = undefined
  }
  for (const event of ["pointerup", "pointercancel", "contextmenu", "blur"]) addEventListener(event, release)
  return (request: any): Promise<any> => send(request).finally(() => press?.promise)
}

const showScene = (scene: Scene, navigator: PathNavigator, sharing: Sharing): void => {
  const { model, reached, steps, story, test } = scene
  document.title = `${model} · step ${steps}`
  part("model").textContent = story?.title ?? model
  part("story").textContent = story?.why.replaceAll(/`|\[|\]\([^)]*\)/g, "") ?? ""
  showSteps(scene, navigator)
  showTrace(scene, (length) => navigator.seek(length))
  showProperties(scene, (property) => navigator.find({ property }))
  showState(scene)
  showExample(scene)
  showNeighbourhood(scene, (steps) => navigator.take(steps, reached))
  part("test").textContent = test
  part("share-hint").textContent = sharing.hint
  part("share").textContent = sharing.text(fragmentOf(reached))
}

/**
 * Renders the explorer at the path in the URL, or else at the starting point.
 *
 * @param send - sends a request to the model's host.
 * @returns a function that refreshes the page after the model has changed.
 */
export const explore = (send: SendRequest, start: StartingPoint, sharing: Sharing = AS_OPTION): () => void => {
  const navigator: PathNavigator = new PathNavigator(betweenClicks(send), {
    onScene: (scene) => {
      showScene(scene, navigator, sharing)
      autoplay.continueFrom(scene)
    },
    onMove: () => {
      part("back").disabled = navigator.path.length === 0
      part("forward").disabled = navigator.undone.length === 0
    },
    onUserAction: () => autoplay.pause(),
  })
  const autoplay = new Autoplay(navigator)
  part("back").addEventListener("click", () => navigator.move(-1))
  part("forward").addEventListener("click", () => navigator.move(1))
  part("play").addEventListener("click", () => autoplay.toggle())
  // On a phone, these buttons stay in view while the trace scrolls away.
  part("transport").addEventListener("click", () => part("trace").scrollIntoView({ block: "nearest" }))
  part("copy").textContent = sharing.copy
  copyOnClick(part("copy"), part("share"))
  copyOnClick(part("copy-test"), part("test"))
  for (const id of ["play", "copy", "find-button"]) part(id).disabled = false
  onSearch((expression) => navigator.find({ expression }))
  listenToKeyboard(navigator)
  keepLatestStepInView()
  addEventListener("popstate", () => navigator.reload())
  navigator.open(start)
  return () => navigator.reload()
}
