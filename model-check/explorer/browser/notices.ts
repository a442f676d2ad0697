/**
 * The notices above the panels: violations, errors, and the results of a search.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { element, part } from "./dom.ts"

/** A notice above the panels, its CSS class, and a line of detail. */
export type Notice = readonly [text: string, look?: string, detail?: string | undefined]

/** The notices of a scene. */
export const noticesOf = (
  { again, claims, corrections = [], isOutside, lost, release, violations }: Scene,
): ReadonlyArray<Notice> => {
  const notices: Array<Notice> = []
  if (lost !== undefined) {
    notices.push([`${lost.step === 0 ? "" : `Step ${lost.step}: `}${lost.reason}. The path ends here.`, "bad"])
  }
  for (const { after, description } of corrections) {
    notices.push([`A path from Touchstone ${after} or earlier may have a step that was corrected: ${description}.`])
  }
  if (release !== undefined) {
    notices.push([`This path needs the settings of Touchstone ${release}, so it is shown with them.`])
  }
  for (const { mark, meaning, name, reason, verdict } of claims) {
    const violated = `${mark ? `the ${mark} ` : ""}${name}${meaning ? ` (${meaning})` : ""}`
    const earlier = violations.find(({ property }) => property === name)
    if (verdict === "false") notices.push([`Violated: ${violated}`, "bad", reason])
    else if (earlier !== undefined) notices.push([`Violated at step ${earlier.step}: ${violated}`, "bad"])
  }
  if (again !== undefined) {
    notices.push([`The path has returned to the ${again === 0 ? "initial state" : `state after step ${again}`}.`])
  }
  if (isOutside) {
    notices.push(["This state is outside the model's constraint, so a check does not explore its successors."])
  }
  return notices
}

/** Replaces the notices on the page. */
export const showNotices = (...notices: ReadonlyArray<Notice>): void =>
  part("notices").replaceChildren(
    ...notices.map(([text, look = "", detail]) =>
      element("p", { class: look }, text, ...(detail === undefined ? [] : [element("small", {}, detail)]))
    ),
  )

/** Scrolls the notices into view, and with them the trace below. If they do not all fit, the last one is shown. */
export const revealNotices = (): void => {
  for (const shown of [part("notices"), part("notices").lastElementChild]) shown?.scrollIntoView({ block: "nearest" })
}
