import { expect, it } from "vitest"
import { inBrowser } from "../support/browser.ts"
import { bundle } from "./bundle.ts"

it("the bundled library checks a suite in a web worker", async () => {
  const script = await bundle(`
    import { Effect } from "effect"
    import { suites } from "touchstone/model-check"
    import { checkSuite } from "touchstone/testing"

    const suite = suites.find(({ name }) => name === "tla/transaction-commit")
    Effect.runPromise(checkSuite(suite)).then(({ length }) => postMessage(length + " as expected"), postMessage)
  `)
  const message = await inBrowser(async ({ open, value }) => {
    await open("data:text/html,")
    return value(`new Promise((resolve) => {
      const worker = new Worker(URL.createObjectURL(new Blob([${JSON.stringify(script)}])))
      worker.onmessage = ({ data }) => resolve(data)
      worker.onerror = ({ message }) => resolve(message)
    })`)
  })
  expect(message).toBe("8 as expected")
})
