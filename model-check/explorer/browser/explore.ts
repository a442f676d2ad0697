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
  readonly text: (fragment: string) => string
}

/** A local server's URL contains a secret that allows running code, so it is not shared. Step names contain no `'`. */
const AS_OPTION: Sharing = {
  hint: "Run touchstone explore on the same model, with the same --set options and this one.",
  text: (fragment) => `--path '${fragment}'`,
}

/** The first click of a double click replaces the panels, so the second would hit a step that the user never saw. */
const ignoreRepeatedClick = (event: any): void => {
  if (event.detail > 1) event.stopPropagation()
}

const showScene = (scene: Scene, navigator: PathNavigator, sharing: Sharing): void => {
  const { model, reached, steps, story, test } = scene
  document.title = `${model} · step ${steps}`
  part("model").textContent = story?.title ?? model
  part("story").textContent = story?.why.replaceAll(/`|\[|\]\([^)]*\)/g, "") ?? ""
  showSteps(scene, (step) => navigator.take([step]))
  showTrace(scene, (length) => navigator.seek(length))
  showProperties(scene, (property) => navigator.find({ property }))
  showState(scene)
  showExample(scene)
  showNeighbourhood(scene, (steps) => navigator.take(steps))
  part("test").textContent = test
  part("share-hint").textContent = sharing.hint
  part("share").textContent = sharing.text(fragmentOf(reached))
  part("back").disabled = reached.length === 0
  part("forward").disabled = navigator.undone.length === 0
}

/**
 * Renders the explorer at the path in the URL, or else at the starting point.
 *
 * @param send - sends a request to the model's host.
 * @returns a function that refreshes the page after the model has changed.
 */
export const explore = (send: SendRequest, start: StartingPoint, sharing: Sharing = AS_OPTION): () => void => {
  const navigator: PathNavigator = new PathNavigator(send, {
    onScene: (scene) => {
      showScene(scene, navigator, sharing)
      autoplay.continueFrom(scene)
    },
    onUserAction: () => autoplay.pause(),
  })
  const autoplay = new Autoplay(navigator)
  part("back").addEventListener("click", () => navigator.seek(navigator.path.length - 1))
  part("forward").addEventListener("click", () => navigator.seek(navigator.path.length + 1))
  part("play").addEventListener("click", () => autoplay.toggle())
  part("panels").addEventListener("click", ignoreRepeatedClick, { capture: true })
  onSearch((expression) => navigator.find({ expression }))
  listenToKeyboard(navigator)
  keepLatestStepInView()
  addEventListener("popstate", () => navigator.reload())
  navigator.open(start)
  return () => navigator.reload()
}
