import { Effect } from "effect"
import * as fc from "fast-check"
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { type Proof, prove } from "../../../model-check/proof/index.ts"
import { models, replay } from "../../support/replay.ts"
import { IMPORTS, ROOT, written } from "./modules.ts"

/** A factory of proofs that a counter with some limit stays within a bound. The exported one has a limit that does. */
interface Factory {
  readonly make: (limit: number) => Proof
  readonly exported: Proof
  readonly renamed: Proof
  readonly hidden: () => Proof
  readonly settings: { stride: number }
}

const factory = (bound: number, limit: number, isExportedFirst: boolean): Promise<Factory> => {
  const calls = [`export const exported = make(${bound})`, `const other = make(${limit})`]
  const text = `${IMPORTS}
    const { input, next, process } = machine({ durable: { n: Schema.Int }, messages: Schema.Never })
    export const settings = { stride: 1 }
    export const make = (limit) => proof({ name: "counter", module: import.meta.url }, (any) => {
      const up = input(({ n }) => n < limit ? next({ n: n + settings.stride }) : ignore)
      const { always } = any.system({ processes: [named("a", process({ initial: { n: 0 }, inputs: { up } }))] })
      return { bounded: always("", (s) => s.state("a").n <= ${bound}) }
    })
    ${(isExportedFirst ? calls : calls.toReversed()).join("\n")}
    export const renamed = { ...exported, name: "renamed" }
    export const hidden = () => other`
  return import(new URL("proof.js", written({ "proof.js": text })).href)
}

const OTHER = /^counter: this is not the proof that file:.* exports under that name/

const CASES: ReadonlyArray<readonly [string, (module: Factory, limit: number) => Proof, RegExp]> = [
  [
    "an exported copy, after its factory has made another",
    ({ make, renamed }, limit) => make(limit) && renamed,
    /^proved$/,
  ],
  ["a later product of the factory", ({ make }, limit) => make(limit), OTHER],
  ["a product that the module does not export", ({ hidden }) => hidden(), OTHER],
  ["a copy with another definition", ({ exported, hidden }) => ({ ...exported, define: hidden().define }), OTHER],
  [
    "the export, after a setting has changed",
    ({ exported, settings }, stride) => Object.assign(settings, { stride }) && exported,
    /^counter: the proof behaves differently when its module is loaded again/,
  ],
]

describe("prove reports on the object that it is given, or fails", () => {
  // No walk reaches these bounds, so the variants of the factory differ in nothing that a sample could show.
  const cases = fc.tuple(fc.integer({ min: 100, max: 999 }), fc.integer({ min: 1_000, max: 2_000 }), fc.boolean())

  it.each(CASES)("%s", async (name, choose, expected) => {
    for (
      const [bound, limit, isFirst] of await fc.sample(cases, { seed: replay.seed + name.length, numRuns: models(2) })
    ) {
      const given = choose(await factory(bound, limit, isFirst), limit)
      const outcome = Effect.match(prove(given), {
        onFailure: ({ message }) => message,
        onSuccess: ({ verdict }) => verdict,
      })
      expect(await Effect.runPromise(outcome)).toMatch(expected)
    }
  })
})

it("proves the export of a module that is loaded repeatedly, and no other product of its factory", async () => {
  const { module } = (await factory(100, 1_000, true)).exported
  const project = written({
    // Like an installed package, Touchstone is loaded once, by Node.
    "vitest.config.js": `export default { test: { globals: true, server: { deps: { external: [/[.]ts$/] } } } }`,
    "reload.test.js": `
      import { createRequire } from "node:module"
      import { Effect } from "${import.meta.resolve("effect")}"
      import { prove } from "${ROOT.href}model-check/proof/index.ts"
      const path = ${JSON.stringify(fileURLToPath(module))}
      it("reloads", { timeout: 0 }, async () => {
        const first = await import(path)
        // By the count of calls alone, this could be the export of a second load.
        const variant = first.make(1_000)
        vi.resetModules()
        const second = await import(path)
        for (const { exported } of [second, createRequire(path)(path)]) {
          expect(exported).not.toBe(first.exported)
          expect((await Effect.runPromise(prove(exported))).verdict).toBe("proved")
        }
        for (const other of [variant, second.hidden()]) {
          await expect(Effect.runPromise(prove(other))).rejects.toThrow(${OTHER})
        }
      })`,
  })
  const vitest = fileURLToPath(new URL("node_modules/vitest/vitest.mjs", ROOT))
  const { status, stderr } = spawnSync(process.execPath, [vitest, "run"], { cwd: project, encoding: "utf8" })
  expect(status === 0 ? "passed" : stderr).toBe("passed")
})
