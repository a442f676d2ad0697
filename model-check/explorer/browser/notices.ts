/**
 * The notices above the panels: violations, errors, and the results of a search.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { element, part } from "./dom.ts"

/** A notice above the panels, its CSS class, and a line of detail. */
type Notice = readonly [text: string, look?: string, detail?: string | undefined]

/**
 * The notices of a scene.
 *
 * @param forever - describes the cycle, if the path is a lasso.
 */
export const noticesOf = (
  { again, claims, corrections = [], isOutside, lost, release }: Scene,
  forever?: string,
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
  for (const { meaning, name, reason, verdict } of claims) {
    if (verdict === "false") notices.push([`Violated: ${name}${meaning ? ` (${meaning})` : ""}`, "bad", reason])
  }
  if (forever !== undefined) notices.push([`${forever[0]?.toUpperCase()}${forever.slice(1)}.`, "bad"])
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
  part("news").replaceChildren(
    ...notices.map(([text, look = "", detail]) =>
      element("p", { class: look }, text, ...(detail === undefined ? [] : [element("small", {}, detail)]))
    ),
  )
