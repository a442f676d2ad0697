import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import * as kits from "../../model-check/conformance/index.ts"

/** A violation that a release found, with the virtual time of each line of its schedule. */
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
const storedBy = <Line = Stored>(release: string, file = "store-kit-tokens"): ReadonlyArray<Line> =>
  readFileSync(new URL(`${release}/${file}.jsonl`, import.meta.url), "utf8").trim().split("\n")
    .map((line) => JSON.parse(line))

const replayed = async (subject: string, token: string) => {
  const { property, replay, report } = await subjects[subject](kits, { replay: token })
  const times = report.match(/^ +\d+ ms/gm)!.map((time) => parseInt(time))
  return { subject, replay, property, workload: report.split("\n")[1], times }
}

it.each(storedBy("0.18.0"))("a kit's token of 0.18.0 replays its schedule: $subject", async (stored) => {
  expect(await replayed(stored.subject, stored.replay)).toEqual(stored)
})

/**
 * Reports now hide the kit's own timers, so only the instants are the same. And after a crash, the kit asks for the lock
 * at other times.
 */
const instantsOf = (times: ReadonlyArray<number>, property: string): ReadonlySet<number> =>
  new Set(property === "progress" ? times.slice(0, 1) : times)

it.each(storedBy("0.7.0"))("a kit's token of 0.7.0 replays its schedule: $subject", async ({ times, ...stored }) => {
  const result = await replayed(stored.subject, stored.replay)
  expect(result).toMatchObject(stored)
  expect(instantsOf(result.times, stored.property)).toEqual(instantsOf(times, stored.property))
})

/** A violation under the strict value of an open fact, and the declaration of that value. */
interface OfOpenFact extends Omit<Stored, "times"> {
  readonly declared: object
}

const open = await import(new URL("0.19.0/open-facts.mjs", import.meta.url).href)
const ofOpenFacts = (release: string) => storedBy<OfOpenFact>(release, "open-fact-tokens")

it.each([
  ...ofOpenFacts("0.19.0"),
  ...ofOpenFacts("0.20.0").flatMap((stored) => [stored, { ...stored, declared: {} }]),
])("an open fact's token replays its schedule: $subject with $declared, %#", async (stored) => {
  const { executions, property, report, warnings } = await open[stored.subject](kits, stored.declared, {
    replay: stored.replay,
  })
  expect([property, report.split("\n")[1], warnings]).toEqual([stored.property, stored.workload, undefined])
  expect(executions).toBe(1)
})

const localLocks = await import(new URL("0.20.0/local-locks.mjs", import.meta.url).href)

it.each(storedBy<Omit<Stored, "times" | "workload">>("0.20.0", "local-lock-tokens"))(
  "a lock's token of 0.20.0 keeps its violation once the subject declares inProcess: $subject",
  async ({ property, replay, subject }) => {
    const result = await localLocks[subject](kits, { inProcess: true }, { replay })
    expect(result).toMatchObject({ verdict: "violated", property })
  },
)
