/** The pool with simulated workers, whose steps are interleaved at random. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import type { Result } from "../../../../model-check/cli/check/ordered-output.ts"
import { type Listener, Pool, type PoolWorker } from "../../../../model-check/cli/check/pool.ts"
import type { Instruction } from "../../../../model-check/cli/check/publication.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"

/** The behaviour of a configuration. A `tight` one fits in memory only alone, and a `huge` one never. */
const KINDS = ["holds", "holds", "holds", "large", "tight", "huge", "hangs", "crashes"] as const

interface Scenario {
  readonly kinds: ReadonlyArray<(typeof KINDS)[number]>
  readonly workers: { readonly max: number; readonly isGiven: boolean }
  readonly schedule?: ReadonlyArray<number>
  /** The CPU seconds that each configuration takes. */
  readonly seconds?: number
  /** The step at which the run is interrupted. */
  readonly interrupt?: number | undefined
  /** The position of a counterexample that ends the run. All other checks then run forever. */
  readonly refuted?: number
  readonly isLong?: boolean
  /** The fault injected when the second worker loads. */
  readonly second?: "throws" | "differs" | "edited"
}

const outcomeOf = (position: number, stopped?: string) =>
  ({ configuration: String(position), report: { stopped } }) as Result["outcome"]

const violationAt = (position: number) => {
  const properties = [{ name: "safe", verdict: "violated", trace: { steps: [] } }]
  const report = { verdict: "violated", stopped: "violation", properties }
  return { configuration: String(position), expected: { verdict: "holds" }, report } as unknown as Result["outcome"]
}

const simulate = async (scenario: Scenario) => {
  const { interrupt, isLong = false, kinds, refuted, schedule = [0], second, seconds = 0, workers } = scenario
  const lines: Array<string> = []
  const seen = { started: 0, concurrent: 0, repeated: 0, threads: [] as Array<number> }
  /** The workers that hold memory, each with its next step. */
  const alive = new Set<{ step: () => void }>()
  const attempted = new Set<number>()
  let clock = 0

  const start = (listener: Listener, isFirst: boolean): PoolWorker => {
    const problem = ++seen.started === 2 ? second : undefined
    const inbox: Array<Instruction> = []
    let threads = 0
    function* life(): Generator<Parameters<Listener>[0] | undefined> {
      const shown = { reporter: "text", verbose: false, full: false, watch: false } as const
      yield { _tag: "Configured", ...shown, maxSeconds: 1, hasCheckpoints: false, hasMemoryLimit: false, workers }
      yield { _tag: "Print", to: "stdout", text: isFirst ? "loaded" : "touchstone: loaded again" }
      if (problem === "throws") yield { _tag: "Ended", status: 2, files: [] }
      const names = kinds.map((_, position) => `${problem === "differs" ? "other" : "suite"}/${position}`)
      const files = new Map([["model.ts", problem === "edited" ? "new" : "old"]])
      yield { _tag: "Chosen", names, leftOut: [], whole: [], files, isLong, endsAtViolation: refuted !== undefined }
      while (!inbox.includes("stop")) {
        yield { _tag: "Idle" }
        while (inbox.length === 0) yield undefined
        const position = inbox.shift()
        if (typeof position !== "number") break
        if (attempted.has(position)) seen.repeated++
        attempted.add(position)
        const kind = kinds[position]
        yield { _tag: "CheckStarted", outcome: outcomeOf(position) }
        yield { _tag: "Print", to: "stdout", text: `output ${position}` }
        if (refuted !== undefined && position !== refuted) { for (;;) yield undefined }
        if (position === refuted) {
          yield { _tag: "Checked", outcome: violationAt(position), error: undefined, lackedMemory: false }
          continue
        }
        if (kind === "large") yield { _tag: "Large" }
        clock += seconds
        seen.threads[position] = threads
        const lackedMemory = kind === "huge" || (kind === "tight" && members.size > 1)
        const why = kind === "hangs" ? "max-seconds" : kind === "crashes" ? "error" : undefined
        const result = { outcome: outcomeOf(position, lackedMemory ? "memory" : why), error: undefined, lackedMemory }
        yield why === undefined ? { _tag: "Checked", ...result } : { _tag: "Failed", why, reason: "crashed", result }
      }
      yield { _tag: "Ended", status: 0, files: [] }
    }
    const events = life()
    const thread = {
      step: () => {
        const { value } = events.next()
        if (value !== undefined) listener(value)
      },
    }
    alive.add(thread)
    members.add(thread)
    seen.concurrent = Math.max(seen.concurrent, members.size)
    return {
      current: undefined,
      tell: (instruction) => void inbox.push(instruction),
      share: (_, granted) => void (threads = granted),
      terminate: () =>
        new Promise<void>((resolve) => {
          members.delete(thread)
          thread.step = () => {
            alive.delete(thread)
            resolve()
          }
        }),
    }
  }

  /** The workers that have not been terminated. */
  const members = new Set<object>()
  const pool = new Pool(
    start,
    {
      print: ({ text }) => void lines.push(String(text)),
      show: ({ configuration, report }) => void lines.push(`${configuration}: ${report.stopped ?? "holds"}`),
    },
    { cores: 4, seconds: () => clock },
  )
  const run: { status?: number } = {}
  void pool.run().then((status) => run.status = status)
  for (let step = 0; run.status === undefined; step++) {
    if (step === 100_000) throw new Error("the pool does not end")
    if (step === interrupt) pool.interrupt() // Once the schedule is used up, the workers take turns.
    ;[...alive][(schedule[step] ?? step) % alive.size]?.step()
    await Promise.resolve()
  }
  return { lines, status: run.status, left: members.size, ...seen }
}

const scenario = fc.record({
  kinds: fc.array(fc.constantFrom(...KINDS), { minLength: 1, maxLength: 12, size: "max" }),
  workers: fc.record({ max: fc.integer({ min: 2, max: 5 }), isGiven: fc.boolean() }),
  schedule: fc.array(fc.nat(59), { maxLength: 150, size: "max" }),
  seconds: fc.constantFrom(0, 10),
})

const ALONE = { max: 1, isGiven: true }

/** The first attempt at the first unfinished configuration prints immediately, and a repetition prints again. */
const withoutRepeats = (lines: ReadonlyArray<string>) => lines.filter((line, at) => line !== lines[at - 1])

it("prints the same output as a single worker under any interleaving", async () => {
  let [concurrent, repeated] = [0, 0]
  await fc.assert(
    fc.property(scenario, async (given) => {
      const [one, several] = [await simulate({ ...given, workers: ALONE }), await simulate(given)]
      expect([withoutRepeats(several.lines), several.status, several.left]).toEqual([one.lines, one.status, 0])
      expect([one.concurrent, one.repeated]).toEqual([1, 0])
      expect(several.concurrent).toBeLessThanOrEqual(given.workers.max)
      if (several.concurrent > 1) concurrent++
      if (several.repeated > 0) repeated++
    }),
    reaching(600, { concurrent: 100, repeated: 50 }, () => ({ concurrent, repeated })),
  )
})

it("ends after an interrupt at any moment, with its results in order", async () => {
  await fc.assert(
    fc.property(scenario, fc.nat(80), async (given, interrupt) => {
      const { left, lines } = await simulate({ ...given, interrupt })
      const positions = lines.flatMap((line) => /^(\d+): /.exec(line)?.[1] ?? []).map(Number)
      expect(positions).toEqual([...new Set(positions)].toSorted((one, other) => one - other))
      expect(left).toBe(0)
    }),
    { ...replay, numRuns: models(300) },
  )
})

const twenty = Array.from({ length: 20 }, () => "holds" as const)
const DEFAULT = { max: 4, isGiven: false }

it("shows a counterexample that ends the run without waiting for earlier checks", async () => {
  const { left, lines } = await simulate({ kinds: twenty, workers: { max: 3, isGiven: true }, refuted: 1 })
  expect([lines.filter((line) => line.includes(": ")), left]).toEqual([["1: violation"], 0])
})

it("scales the number of workers with the length of the run", async () => {
  const workersFor = (seconds: number) =>
    simulate({ kinds: twenty, workers: DEFAULT, seconds }).then(({ started }) => started)
  expect([await workersFor(0.3), await workersFor(0.8), await workersFor(10)]).toEqual([1, 2, 4])
})

it("starts a second worker immediately if the run is known to be long, and there is a core for it", async () => {
  const started = async (max: number) =>
    (await simulate({ kinds: twenty, workers: { ...DEFAULT, max }, isLong: true })).started
  expect([await started(1), await started(4)]).toEqual([1, 2])
})

it("gives a large search the cores that no other configuration needs", async () => {
  const first = await simulate({ kinds: ["large", ...twenty], workers: DEFAULT })
  expect([first.started, first.threads[0]]).toEqual([2, 1])
  const last = await simulate({ kinds: [...twenty, "large"], workers: DEFAULT })
  expect([last.started, last.threads[20]]).toEqual([1, 4])
})

it.each(
  [
    ["throws", "loaded again"],
    ["differs", "loading the files again selected different configurations\n"],
    ["edited", "model.ts has changed since the check started\n"],
  ] as const,
)("drops a worker after a loading problem: %s", async (second, reason) => {
  const { lines, status } = await simulate({ kinds: twenty, workers: { max: 2, isGiven: true }, second })
  const notice = `touchstone: continuing with fewer workers, since one could not load the files\ntouchstone: ${reason}`
  expect(lines).toContain(notice)
  expect(lines.filter((line) => line !== notice)).toEqual((await simulate({ kinds: twenty, workers: ALONE })).lines)
  expect(status).toBe(0)
})

it("fails if the only worker that is left cannot load the same configurations", async () => {
  expect(await simulate({ kinds: ["hangs", "holds"], workers: ALONE, second: "differs" })).toMatchObject({
    lines: ["loaded", "output 0", "0: max-seconds", expect.stringContaining("different configurations")],
    status: 2,
  })
})
