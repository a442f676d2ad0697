import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { type Scenario, simulate } from "../../model-check/simulation/index.ts"

/** A violation that a release found, with the notes that its scenario logged. */
interface Stored {
  readonly scenario: string
  readonly replay: string
  readonly kind: string
  readonly notes: ReadonlyArray<string>
}

const stored = ["0.4.0", "0.7.0", "0.18.0", "0.19.0", "0.20.0"].flatMap((release) =>
  readFileSync(new URL(`${release}/replay-tokens.jsonl`, import.meta.url), "utf8").trim().split("\n")
    .map((line) => ({ release, ...JSON.parse(line) as Stored }))
)

it.each(stored)(
  "a token of $release replays its schedule: $scenario $replay",
  async ({ kind, notes, release, replay, scenario }) => {
    const scenarios: { readonly [name: string]: (note: (text: string) => void) => Scenario } = await import(
      new URL(`${release}/scenarios.mjs`, import.meta.url).href
    )
    let noted: Array<string> = []
    const result = await simulate((world) => {
      noted = []
      return scenarios[scenario]((text) => void noted.push(text))(world)
    }, { replay })
    // The fibers of 0.4.0 took turns, so a search finds their violation.
    const isStale = release === "0.4.0" && scenario === "fibers"
    const token = isStale ? { warnings: [{ kind: "staleToken" }] } : { replay }
    expect(result).toMatchObject({ verdict: "violated", violation: { kind }, ...token })
    expect(noted).toEqual(notes)
  },
)
