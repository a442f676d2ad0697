/**
 * Fuzzes the mutant on standard input until its first finding, and prints the result. The general configurations of its
 * suites, those with the scheduler `profiles`, take turns.
 *
 * @module
 */
import { json } from "node:stream/consumers"
import { draw } from "../../model-check/engine/walk/random.ts"
import { RenewingWalker } from "../../model-check/engine/walk/renewing-walker.ts"
import { SystemFuzzer } from "../../model-check/engine/walk/system-fuzzer.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { isModelError } from "../../src/model/errors.ts"
import { orderIndependent } from "../../src/model/reduction/order-independent.ts"
import { load } from "../mutation/changed-modules.ts"

/** A changed file, the suites that check it, and the CPU time for that, which includes loading them. */
export interface MutantTrial {
  readonly file: string
  readonly text: string
  readonly suites: ReadonlyArray<string>
  readonly seconds: number
}

const cpuSeconds = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6

const fuzz = async ({ file, seconds, suites, text }: MutantTrial): Promise<string> => {
  const modules = await Promise.all(suites.map((name) => load(`model-check/suites/${name}.ts`, [{ file, text }])))
  const runs = modules.flatMap((module): ReadonlyArray<Partial<Suite>> => Object.values(module))
    .flatMap(({ configurations = [] }) => configurations)
    .flatMap(({ constants, expected, long, model: build, name }) => {
      if (expected.verdict !== "holds" || expected.fuzz?.scheduler !== "profiles" || long === true) return []
      const model = orderIndependent(build(constants))
      const unreached = new Set(
        Object.keys(model.properties).filter((one) => model.properties[one].sought === "example"),
      )
      return [{ ...expected.fuzz, name, unreached, fuzzer: new SystemFuzzer(model, new RenewingWalker(model)) }]
    })
  let made = 0
  for (; cpuSeconds() < seconds; made++) {
    for (const { depth, fuzzer, name, seed = 0, unreached } of runs) {
      const { reached, violation } = fuzzer.walk(draw(seed, made, 2 ** 32), depth, () => false)
      if (violation !== undefined) return `violates ${violation.property} in walk ${made + 1} of ${name}`
      for (const property of reached) unreached.delete(property)
    }
  }
  // A configuration also fails if it misses a witness.
  const lacking = runs.find(({ unreached, walks }) => made >= walks && unreached.size > 0)
  return lacking === undefined
    ? `survives ${made} walks of each`
    : `never reaches ${[...lacking.unreached][0]} in ${lacking.name}`
}

const result = await fuzz(await json(process.stdin) as MutantTrial).catch((error: unknown) => {
  if (!isModelError(error)) throw error
  return `throws ${error._tag}`
})
console.log(`${result}\t${cpuSeconds().toFixed(1)} s`)
