/**
 * fast-check, an optional peer, for the searches that sample.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { invalid } from "../simulation-error.ts"

/** @throws {@link SimulationError} if the package is not installed. */
export const loadFastCheck = (search: string): Promise<typeof FastCheck> =>
  import("fast-check").catch((error: { readonly code?: string }) => {
    if (error.code !== "ERR_MODULE_NOT_FOUND") throw error
    throw invalid(`{ search: "${search}" } needs fast-check; run npm install --save-dev fast-check`)
  })

/** The global configuration is meant for the user's own properties. Its timeouts would abandon a running execution. */
export const withoutGlobals = (fc: typeof FastCheck): object =>
  Object.fromEntries(Object.keys(fc.readConfigureGlobal()).map((key) => [key, undefined]))
