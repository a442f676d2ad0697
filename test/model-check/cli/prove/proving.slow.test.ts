import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { IMPORTS, written } from "../../proof/modules.ts"
import { start, touchstone } from "../../touchstone.ts"

/** A module with a trivial proof. `inProver` is code that it runs whenever a prover's thread loads it. */
const moduleOf = (name: string, inProver = ""): string => `${IMPORTS}
if (!import.meta.url.includes("?symbolic") && !process.getBuiltinModule("node:worker_threads").isMainThread) {
  ${inProver}
}
export const ${name} = proof({ name: "${name}", module: import.meta.url }, (any) => {
  const { process: role } = machine({ durable: { on: Schema.Boolean }, messages: Schema.Never })
  const { always } = any.system({ processes: [named("lamp", role({ initial: { on: false } }))] })
  return { off: always("", (v) => !v.state("lamp").on) }
})`

const filesOf = (inProver: { readonly [name: string]: string }): ReadonlyArray<string> => {
  const files = Object.entries(inProver).map(([name, code]) => [`${name}.js`, moduleOf(name, code)] as const)
  const folder = written(Object.fromEntries(files))
  return files.map(([file]) => fileURLToPath(new URL(file, folder)))
}

it("keeps the order of results and errors on several threads, although a thread dies", async () => {
  // The first proof waits until the other thread has reached the last one.
  const [fs, mark] = [`process.getBuiltinModule("node:fs")`, `import.meta.dirname + "/mark"`]
  const files = filesOf({
    first: `while (!${fs}.existsSync(${mark})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)`,
    second: "",
    dying: `${fs}.writeFileSync(${mark}, ""); process.exit(7)`,
  })
  const { status, stdout } = await touchstone("prove", ...files, "--workers", "2", "--json")
  expect([status, JSON.parse(stdout)]).toMatchObject([2, {
    proofs: [{ name: "first", verdict: "proved" }, { name: "second", verdict: "proved" }],
    errors: ["dying: the prover ended with status 7 before it had a verdict"],
  }])
})

it("prints the results that wait for an unfinished proof after Ctrl-C", async () => {
  const endless = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)"
  const announce = `process.getBuiltinModule("node:fs").writeSync(2, "begun")`
  const files = filesOf({ first: endless, second: "", third: `${announce}; ${endless}` })
  const { child, run } = start("prove", ...files, "--workers", "2")
  child.stderr!.on("data", (text: string) => text.includes("begun") && child.kill("SIGINT"))
  expect(await run).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^second\n.*1 of 3 proved; interrupted/s),
  })
})

it("prints the counterexample to induction after Ctrl-C during the search for a real violation", async () => {
  // Only that search gets this deep. Its thread has reported the counterexample before, but the pipe may be faster.
  const folder = written({
    "counter.js": `${IMPORTS}
const { input, next, process: role } = machine({ durable: { n: Schema.Int, m: Schema.Int } })
const counter = role({ initial: { n: 0, m: 0 }, inputs: { up: input((s) => next({ n: s.n + 1, m: s.m + s.n })) } })
const isSymbolic = import.meta.url.includes("?symbolic")
const hang = (n) => {
  if (n !== 400) return true
  const sleep = (time) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time)
  sleep(500)
  process.getBuiltinModule("node:fs").writeSync(2, "searching")
  sleep()
}
export const sum = proof({ name: "sum", module: import.meta.url }, (any) => {
  const { always } = any.system({ processes: [named("a", counter)] })
  return { positive: always("", (v) => v.state("a").m >= 0 && (isSymbolic || hang(v.state("a").n))) }
})`,
  })
  const { child, run } = start("prove", fileURLToPath(new URL("counter.js", folder)))
  child.stderr!.on("data", (text: string) => text.includes("searching") && child.kill("SIGINT"))
  expect(await run).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/positive is false after "a input up".*was interrupted.*0 of 1 proved; interrupted/s),
  })
})
