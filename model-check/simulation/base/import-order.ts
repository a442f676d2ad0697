/**
 * Whether a module may have saved a clock before Touchstone could replace it. Node does not tell which modules it has
 * evaluated, so this reads the imports of the first file.
 *
 * @module
 */
import { sourceOf } from "./source-place.ts"

const VALUE_IMPORT = /^import\s+(?!type\s)[^"'()]*["']([^"']+)["']/gm

/** The entry points that replace the clocks. */
const SIMULATION = /^touchstone\/(?:simulation|conformance)$/

/** The modules that save no clock for an application. */
const HARMLESS = /^(?:node:|(?:@effect\/)?vitest$|(?:effect|touchstone)(?:\/|$))/

interface Vitest {
  readonly __vitest_worker__?: {
    readonly filepath?: string
    readonly config?: { readonly setupFiles?: ReadonlyArray<string> }
  }
}

/** Whether a file's static imports load the simulation before any other code that matters. */
export const importsSimulationFirst = (source: string): boolean => {
  const specifiers = source.matchAll(VALUE_IMPORT).map(([, specifier]) => specifier)
  return SIMULATION.test(specifiers.find((one) => SIMULATION.test(one) || !HARMLESS.test(one)) ?? "")
}

/** Whether the program is known to have loaded the simulation first. Under Jest, the first file is Jest's own. */
export const isLoadedFirst = (): boolean => {
  const { __vitest_worker__: worker } = globalThis as Vitest
  return importsSimulationFirst(sourceOf(worker?.config?.setupFiles?.[0] ?? worker?.filepath ?? process.argv[1]))
}
