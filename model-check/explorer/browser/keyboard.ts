/**
 * The explorer's keyboard shortcuts.
 *
 * @module
 */
import { document, part } from "./dom.ts"
import type { PathNavigator } from "./path-navigator.ts"

/** Moves the focus to the previous or next choice. */
const moveFocus = (by: number): void => {
  const choices = [...document.querySelectorAll(".choice")]
  const at = choices.indexOf(document.activeElement)
  choices[at < 0 ? 0 : Math.min(Math.max(at + by, 0), choices.length - 1)]?.focus()
}

/** Handles the keys of the steps, which `steps-panel.ts` assigns, and the fixed ones. */
export const listenToKeyboard = (navigator: PathNavigator): void => {
  const actions: { readonly [key: string]: () => void } = {
    ArrowLeft: () => part("back").click(),
    Backspace: () => part("back").click(),
    ArrowRight: () => part("forward").click(),
    ArrowDown: () => moveFocus(1),
    ArrowUp: () => moveFocus(-1),
    Home: () => navigator.seek(0),
    "/": () => part("condition").focus(),
  }
  document.addEventListener("keydown", (event: any) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select")) return
    const chosen = () => [...document.querySelectorAll(".choice")].find(({ dataset }) => dataset.key === event.key)
    const mayBeStep = navigator.isLoading ? /^[a-z1-9]$/.test(event.key) : chosen() !== undefined
    const act = mayBeStep ? () => navigator.whenShown(() => chosen()?.click()) : actions[event.key]
    if (act === undefined) return
    event.preventDefault()
    act()
  })
}
