/**
 * Lets tests change the engine's thresholds. `globals.ts` loads this before the engine, and restores the usual values after
 * each file. Other threads and processes, and files that use `vi.mock`, keep the usual values.
 *
 * The constants become variables while their module is loaded. `vi.mock` could replace it too, but needs Vite and a second
 * copy of the engine, which is several times slower.
 *
 * @module
 */
import { registerHooks } from "node:module"

const hooks = registerHooks({
  load: (url, context, next) => {
    const loaded = next(url, context)
    if (!url.endsWith("/engine/thresholds.ts")) return loaded
    const source = String(loaded.source).replaceAll("export const ", "export let ")
    const names = source.match(/(?<=export let )\w+/g)!.join()
    return { ...loaded, source: `${source}\nexport const assign = (values) => void ({ ${names} } = values)` }
  },
})
const usual = { ...await import("../../model-check/engine/thresholds.ts") }
hooks.deregister()
const assign = Reflect.get(usual, "assign") as ((values: object) => void) | undefined

/** Values for some thresholds. */
export type Thresholds = { readonly [name in keyof typeof usual]?: number | undefined }

/** Sets some thresholds, and gives the others their usual values. */
export const lower = (values: Thresholds): void => {
  const given = Object.entries(values).filter(([, value]) => value !== undefined)
  if (assign !== undefined) assign({ ...usual, ...Object.fromEntries(given) })
  else if (given.length > 0) throw new Error("the thresholds cannot be changed in a file that runs under Vite")
}
