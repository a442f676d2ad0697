import { createContext, runInContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { suites } from "../../model-check/suites/index.ts"
import { bundle } from "./bundle.ts"
import { entryPointSources } from "./entry-points.ts"

/** The globals available in browsers and web workers, which exclude `process` and `require`. */
const WEB = {
  AbortController,
  clearTimeout,
  console,
  performance,
  queueMicrotask,
  setTimeout,
  TextDecoder,
  TextEncoder,
  URL,
}

describe("bundled for a browser", () => {
  it("the library checks suites", { timeout: 120_000 }, async () => {
    const names = ["tla/transaction-commit", "stateright/increment"]
    const script = await bundle(`
      import { Effect } from "effect"
      import { suites } from "touchstone/model-check"
      import { checkSuite } from "touchstone/testing"

      const wanted = suites.filter(({ name }) => ${JSON.stringify(names)}.includes(name))
      export const outcomes = Effect.runPromise(Effect.forEach(wanted, (suite) => checkSuite(suite)))
    `)
    const context = createContext({ ...WEB })
    const found = await runInContext(`${script}\nbundled.outcomes`, context) as ReadonlyArray<ReadonlyArray<unknown>>
    const wanted = suites.filter(({ name }) => names.includes(name))
    expect(found.map(({ length }) => length)).toEqual(wanted.map(({ configurations }) => configurations.length))
  })

  it("every browser-compatible entry point loads", async () => {
    // These entry points need Vitest, or Node's network and file system.
    const nodeOnly = new Set([
      "touchstone/vitest",
      "touchstone/runtime",
      "touchstone/experiment",
      "touchstone/simulation",
      "touchstone/conformance",
      "touchstone/cluster",
      "touchstone/proof",
    ])
    const open = [...entryPointSources.keys()].filter((entryPoint) => !nodeOnly.has(entryPoint))
    const script = await bundle(
      open.map((entryPoint, index) => `export * as door${index} from "${entryPoint}"`).join("\n"),
    )
    const names = runInContext(
      `${script}\nObject.values(bundled).map((door) => Object.keys(door).length)`,
      createContext({ ...WEB }),
    ) as ReadonlyArray<number>
    expect(names).toHaveLength(open.length)
    expect(Math.min(...names)).toBeGreaterThan(0)
  })

  it("a single imported function tree-shakes to a small bundle", async () => {
    const script = await bundle(`export { majority } from "touchstone/consensus"`)
    expect(script.length).toBeLessThan(30_000)
  })
})
