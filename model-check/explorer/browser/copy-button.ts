/**
 * The buttons that copy a text of the page to the clipboard.
 *
 * @module
 */
import { document, type Element, navigator } from "./dom.ts"

/** The time for which a button shows its result. */
const RESULT_MILLISECONDS = 2_000

/** Makes a button copy the text of an element. If the browser denies that, the text is shown and selected instead. */
export const copyOnClick = (button: Element, source: Element): void => {
  const label = button.textContent
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(source.textContent)
      button.textContent = "Copied"
    } catch {
      source.closest("details").open = true
      source.scrollIntoView({ block: "nearest" })
      document.getSelection().selectAllChildren(source)
      button.textContent = "Copy the selection"
    }
    setTimeout(() => button.textContent = label, RESULT_MILLISECONDS)
  })
}
