/**
 * The lines in which a scenario is written. They belong to the test, whereas the rest of its file may hold the
 * application.
 *
 * @module
 */
import { callSites, isOurSite, isProjectSite } from "./source-place.ts"

/** Knows where the scenario of a search is. */
export class ScenarioSource {
  /** The user's function. */
  scenario: Function | undefined
  #start: NodeJS.CallSite | null | undefined

  /** Is called while the setup runs. Only a stack says where a function starts. */
  locate(): void {
    if (this.#start !== undefined) return
    const sites = callSites()
    const callers = sites.slice(sites.findIndex((site) => !isOurSite(site)))
    const end = callers.findIndex(isOurSite)
    this.#start = callers.slice(0, end < 0 ? undefined : end).findLast(isProjectSite) ?? null
  }

  /** Whether the innermost frame of the user's code is in those lines. */
  get isRunning(): boolean {
    const site = callSites().find((one) => !isOurSite(one) && one.getFileName()?.startsWith("node:") === false)
    if (!this.#start || site?.getFileName() !== this.#start.getFileName()) return false
    const line = site.getLineNumber()! - this.#start.getEnclosingLineNumber()!
    return line >= 0 && line < String(this.scenario).split("\n").length
  }
}
