import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { type Scenario, simulate } from "../../model-check/testing/simulation/index.ts"

/** A violation that 0.4.0 found, with the notes that its scenario logged. */
interface Stored {
  readonly scenario: string
  readonly replay: string
  readonly kind: string
  readonly notes: ReadonlyArray<string>
}

const scenarios: { readonly [name: string]: (note: (text: string) => void) => Scenario } = await import(
  new URL("0.4.0/scenarios.mjs", import.meta.url).href
)
const stored = readFileSync(new URL("0.4.0/replay-tokens.jsonl", import.meta.url), "utf8").trim().split("\n")
  .map((line): Stored => JSON.parse(line))

it.each(stored)(
  "a token of 0.4.0 replays its schedule: $scenario $replay",
  async ({ kind, notes, replay, scenario }) => {
    let noted: Array<string> = []
    const result = await simulate((world) => {
      noted = []
      return scenarios[scenario]!((text) => void noted.push(text))(world)
    }, { replay })
    expect(result).toMatchObject({ verdict: "violated", violation: { kind } })
    expect(noted).toEqual(notes)
  },
)
