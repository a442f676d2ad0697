import { readFileSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { all } from "../support/replay.ts"
import { Checker } from "./checker.ts"
import { isVerdict, type Kill } from "./kill.ts"
import type { Mutant } from "./mutant.ts"
import { CannotMutate, MAX_STATES, mutate } from "./mutate.ts"
import { Project } from "./project.ts"
import { readReasons, type Results } from "./results.ts"

const project = new Project()

/** A small sample, since all mutants take hours. Each makes a field volatile that must survive a crash. */
const FORGETTING = [
  ["commit/two-phase-commit", "committed", "recovers-1", "truthful"],
  ["commit/two-phase-commit", "vote", "participant-back-2", "votedWhenAsked"],
  ["commit/two-phase-commit", "decision", "participant-back-2", "stability"],
  ["consensus/single-decree-paxos", "promised", "flexible", "votes"],
  ["lock/optimistic-lock", "value", "loses-and-crashes-2", "noLostUpdate"],
] as const

describe("mutants", () => {
  const checker = new Checker()
  afterAll(() => checker.end())

  it.each(FORGETTING.slice(0, all ? Infinity : 1))(
    "of %s that make %s volatile are killed",
    async (name, field, configuration, property) => {
      const mutant = project.mutants(`src/${name}.ts`).find((one) => one.name.endsWith(`: ${field} is volatile`))
      const response = await checker.request({
        _tag: "Check",
        changes: mutant === undefined ? [] : [{ file: mutant.file, text: mutant.text }],
        suite: `model-check/suites/${name}.ts`,
        configuration: `${name}/${configuration}`,
        effort: { maxStates: MAX_STATES },
      })
      expect(response).toMatchObject({
        observed: { violated: expect.arrayContaining([expect.objectContaining({ name: property })]) },
      })
    },
  )

  it("exist for every entry of reasons.json", () => {
    const reasons = Object.entries(readReasons())
    expect(reasons.length).toBeGreaterThan(0)
    for (const [file, some] of reasons) {
      const names = new Set(project.mutants(file).map(({ name }) => name))
      const unknown = Object.keys(some).filter((name) => !names.has(name))
      expect.soft(unknown, `rename or remove these under ${file} in reasons.json`).toEqual([])
    }
  })
})

describe("mutate", () => {
  // The end-to-end run takes half a minute, and its parts have their own tests.
  const files = all ? ["src/commit/message.ts"] : []
  it.each(files)("tries the mutants of %s with the suites that use it, and writes nothing to it", async (file) => {
    const before = readFileSync(file, "utf8")
    const kills = new Map<string, Kill | undefined>()
    const options = { paths: [file], maxStates: 300, onKill: ({ name }: Mutant, kill?: Kill) => kills.set(name, kill) }
    const [results = {}] = await Array.fromAsync(mutate(project, options))
    // The one decision that the file makes: which message announces which outcome.
    expect([...kills.keys()].toSorted()).toEqual([
      `announcement._tag: decision === "committed" → decision !== "committed"`,
      `announcement._tag: decision === "committed" → false`,
      `announcement._tag: decision === "committed" → true`,
      expect.stringContaining(`"committed" is "aborted" in`),
    ].toSorted())
    for (const kill of kills.values()) {
      expect(kill !== undefined && isVerdict(kill.how)).toBe(true)
      expect(kill?.by).toMatch(/^commit\//)
    }
    const known = results[file]?.results ?? []
    expect(known.map(({ kill }) => kill)).toEqual(
      known.map(({ name }) => kills.get(name)),
    )
    expect(readFileSync(file, "utf8")).toBe(before)

    // Earlier results are reused while their inputs are unchanged.
    const again = async (known: Results) => {
      kills.clear()
      const [found = {}] = await Array.fromAsync(mutate(project, { ...options, known }))
      return { found, tried: kills.size }
    }
    expect(await again(results)).toEqual({ found: results, tried: 0 })
    const old = { [file]: { ...results[file], inputs: "other" } }
    const onKill = () => {
      throw new Error("a mutant is tried again")
    }
    await expect(mutate(project, { ...options, known: old, onKill }).next()).rejects.toThrow("a mutant is tried again")
  })

  it("rejects a path that is not a protocol", async () => {
    await expect(mutate(project, { paths: ["src/model/actions/action.ts"] }).next()).rejects.toThrow(CannotMutate)
    await expect(mutate(project, { paths: ["src/commit/tow-phase.ts"] }).next()).rejects.toThrow(
      /^src\/commit\/tow-phase.ts is not a protocol's file or folder; expected a path in: src\/balance, src\/commit, src\/consensus, src\/lock, src\/replication, src\/service$/,
    )
  })
})
