import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import * as kits from "../../model-check/conformance/index.ts"

/** A violation that 0.7.0 found, with the virtual time of each line of its schedule. */
interface Stored {
  readonly subject: string
  readonly replay: string
  readonly property: string
  readonly workload: string
  readonly times: ReadonlyArray<number>
}

const subjects: Record<string, (given: typeof kits, options: kits.KitOptions) => Promise<kits.KitResult>> =
  await import(
    new URL("0.7.0/store-kits.mjs", import.meta.url).href
  )
const stored = readFileSync(new URL("0.7.0/store-kit-tokens.jsonl", import.meta.url), "utf8").trim().split("\n")
  .map((line): Stored => JSON.parse(line))

it.each(stored)("a kit's token of 0.7.0 replays its schedule: $subject", async ({ replay, subject, ...expected }) => {
  const { property, report } = await subjects[subject](kits, { replay })
  const times = report.match(/^ +\d+ ms/gm)!.map((time) => parseInt(time))
  expect({ property, workload: report.split("\n")[1], times }).toEqual(expected)
})
