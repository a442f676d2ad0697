import { build } from "esbuild"
import { spawn, spawnSync } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { createContext, runInContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { suites } from "../../model-check/suites/index.ts"
import { entryPointSources } from "./entry-points.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))

/** Bundles a module for browsers, as a user's bundler would. Importing a Node module is an error. */
const bundle = async (contents: string): Promise<string> => {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: root },
    alias: Object.fromEntries(Array.from(entryPointSources, ([name, file]) => [name, join(root, file)])),
    bundle: true,
    format: "iife",
    globalName: "bundled",
    logLevel: "silent",
    minify: true,
    platform: "browser",
    write: false,
  })
  return outputFiles[0]?.text ?? ""
}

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

/** The installed browser, if any. */
const browser = ["chromium", "chromium-browser", "google-chrome"]
  .find((name) => spawnSync(name, ["--version"]).status === 0)

/** Runs a script in a worker of the browser, and returns the first message that it posts. */
const inWorker = async (name: string, script: string): Promise<string> => {
  const page = `<script>
    const tell = (said) => fetch("/told", { method: "POST", body: said })
    const worker = new Worker("/worker.js")
    worker.onmessage = ({ data }) => tell(data)
    worker.onerror = ({ message }) => tell(message)
  </script>`
  const profile = mkdtempSync(join(tmpdir(), "touchstone-browser-"))
  const { promise, resolve } = Promise.withResolvers<string>()
  const server = createServer((request, response) => {
    if (request.url === "/told") request.on("data", (body: Buffer) => resolve(body.toString()))
    const isScript = request.url === "/worker.js"
    response.setHeader("content-type", isScript ? "text/javascript" : "text/html").end(isScript ? script : page)
  })
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening))
  const { port } = server.address() as AddressInfo
  const options = ["--headless=new", "--no-sandbox", "--disable-gpu", `--user-data-dir=${profile}`]
  const running = spawn(name, [...options, `http://127.0.0.1:${port}/`], { stdio: "ignore" })
  try {
    return await promise
  } finally {
    running.kill()
    server.closeAllConnections()
    server.close()
  }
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

  // The test above emulates a worker's globals in Node; this one uses a real worker.
  it.runIf(browser !== undefined)("the library checks a suite in a worker of Chromium", async () => {
    const script = await bundle(`
      import { Effect } from "effect"
      import { suites } from "touchstone/model-check"
      import { checkSuite } from "touchstone/testing"

      const suite = suites.find(({ name }) => name === "tla/transaction-commit")
      Effect.runPromise(checkSuite(suite)).then(({ length }) => postMessage(length + " as expected"), postMessage)
    `)
    expect(await inWorker(browser ?? "", script)).toBe("8 as expected")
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
