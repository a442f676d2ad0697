/** TypeScript that needs code generation, in each place that loads a user's file. Search threads have their own test. */
import { Effect } from "effect"
import { writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { startClient } from "../../../model-check/experiment/client-start.ts"
import { compiled } from "../../../model-check/project/type-stripping.ts"
import { startProver } from "../../../model-check/proof/prove.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { project, resultsOf } from "../simulation/project.ts"
import { touchstone } from "../touchstone.ts"

const ROOT = new URL("../../../", import.meta.url)

/** The compiler turns this one line into several. */
const PRELUDE = "enum Size { One = 1, Two }; class Box { constructor(readonly size: Size) {} }"

it("locates a syntax error in a file that needs code generation", () => {
  expect(() => compiled("/old.ts", `${PRELUDE}\n  module Old { export const one = 1 }`))
    .toThrow(/^\/old\.ts:2:3: .*namespace/)
})

it("the command names the line of the source", async () => {
  const url = project({ "model.ts": `${PRELUDE}\nthrow new Error(\`size \${new Box(Size.Two).size}\`)\nexport {}` })
  expect((await touchstone("check", fileURLToPath(url))).stderr).toMatch(/size 2\n +thrown in .*model\.ts:2\b/)
})

it("world.load needs no compiler in the project, and names the line of the source", async () => {
  const url = project({
    "app.ts": `${PRELUDE}\nexport const result = new Error(\`size \${new Box(Size.Two).size}\`).stack`,
  })
  expect((await resultsOf(url))[0]).toMatch(/size 2\n.*app\.ts\?loaded:2:/)
})

it.each([
  ["client.ts", { type: "module" }, "export default"],
  ["client.ts", {}, "export default"],
  ["client.ts", {}, "module.exports ="],
  ["client.cts", { type: "module" }, "module.exports ="],
])(
  "an experiment loads %s in the package %j with %j, and names the line of the source",
  async (name, manifest, head) => {
    const url = project({
      [name]: `${PRELUDE}\n${head} () => { throw new Error(\`size \${new Box(Size.Two).size}\`) }`,
      "package.json": manifest,
    })
    const settings = {
      ...{ file: url.href, history: fileURLToPath(new URL("history.jsonl", url)), client: 0, turns: 1, seed: 1 },
      ...{ servers: {}, operationTimeout: 60_000, isTagged: false, acknowledgements: {}, owned: [], due: [] },
    }
    const { reason } = await Effect.runPromise(
      startClient(settings, () => {}).pipe(
        Effect.flatMap(({ ready, run }) => Effect.andThen(ready, run)),
        Effect.flip,
        Effect.scoped,
      ),
    )
    expect(reason).toMatch(/^Error: size 2\n.*client\.c?ts:2:/)
  },
)

it("the prover names the line of the source", async () => {
  const url = project({ "size.ts": "" })
  const text = `import { Schema } from "${import.meta.resolve("effect")}"
    import { machine, named } from "${new URL("src/index.ts", ROOT)}"
    import { proof } from "${new URL("model-check/proof/index.ts", ROOT)}"
    export const sized = proof({ name: "sized", module: "${url}" }, (any) => {
      const { process } = machine({ durable: { size: Schema.Int } })
      const { always } = any.system({ processes: [named("a", process({ initial: { size: 1 } }))] })
      return {
        large: always("It is large.", (s) => Math.random() < s.state("a").size),
      }
    })`
  writeFileSync(url, `${PRELUDE}\n${text}`)
  // A test runner compiles the module for the calling thread alone.
  const { sized }: { sized: Proof } = await import(`data:text/javascript,${encodeURIComponent(text)}`)
  const result = await Effect.runPromise(Effect.scoped(Effect.flatMap(startProver({}), (prove) => prove(sized))))
  expect(result).toMatchObject({ verdict: "refused", source: { line: 9 } })
})
