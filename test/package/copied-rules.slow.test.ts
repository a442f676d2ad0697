// This is not in `test/src`, whose tests `npm run mutate` runs. A copy comes from the disk and is never mutated, so any
// mutant that changes a count would seem to be killed.
import { Effect } from "effect"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, it } from "vitest"
import { type AnyModel, check, named, type System, system, unordered } from "../../model-check/touchstone.ts"
import { loadBalancing } from "../../spec/balance/load-balancing.ts"
import { backends, type Balancer, roundRobin, uniformRandom } from "../../src/balance/index.ts"
import { twoPhaseCommit } from "../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../src/consensus/index.ts"
import { optimisticLock, pessimisticLock } from "../../src/lock/index.ts"
import type { AnyProcess } from "../../src/system/process/process.ts"
import { scratchFolder } from "../support/scratch-folder.ts"
import { entryPointSources } from "./entry-points.ts"

const ROOT = new URL("../../", import.meta.url)
const read = (path: string): string => readFileSync(new URL(path, ROOT), "utf8")

/** The names that an entry point exports. Unlike the module, this list has the types too. */
const exportsOf = (entryPoint: string): ReadonlyArray<string> =>
  read("test/package/entry-points.txt").split(/^(?=\S)/m).map((block) => block.trim().split(/\s+/))
    .find(([first]) => first === entryPoint)!.slice(1)

/** Copies a protocol's main file into a project that has only `touchstone` and `effect`, and imports it there. */
const copied = (protocol: string): Promise<any> => {
  const [family] = protocol.split("/")
  const own = `touchstone/${family}`
  const text = read(`src/${protocol}.ts`).replaceAll(
    /(?<= from ")\.[^"]*/g,
    (path) => path.startsWith("./") ? own : "touchstone",
  )
  for (const [, imported, from] of text.matchAll(/^import ([^"]*) from "(touchstone.*)"/gm)) {
    const names = imported.match(/\b(?!type )\w+/g)!
    expect(names.filter((name) => !exportsOf(from).includes(name)), `private names in ${protocol}`).toEqual([])
  }
  const standingFor = (entryPoint: string) =>
    `export * from "${new URL(entryPointSources.get(entryPoint)!, ROOT).href}"`
  const project = scratchFolder({
    "rules.mts": text,
    "node_modules/effect/package.json": JSON.stringify({ exports: "./index.mjs" }),
    "node_modules/effect/index.mjs": `export * from "${import.meta.resolve("effect")}"`,
    "node_modules/touchstone/package.json": JSON.stringify({ exports: { ".": "./index.mjs", "./*": "./*.mjs" } }),
    "node_modules/touchstone/index.mjs": standingFor("touchstone"),
    [`node_modules/${own}.mjs`]: standingFor(own),
  })
  return import(pathToFileURL(join(project, "rules.mts")).href)
}

const countsOf = (model: AnyModel) => {
  const { distinct, generated, verdict } = Effect.runSync(check(model))
  expect({ verdict, isTrivial: distinct < 100 }).toEqual({ verdict: "holds", isTrivial: false })
  return { distinct, generated }
}

/** The model of a shipped system in which other processes have taken the place of its own. */
const modelWith = ({ definition }: System<any, any, any, any, any>, processOf: (name: string) => AnyProcess) =>
  system({
    ...definition,
    processes: definition.processes.map(({ name }: { readonly name: string }) => named(name, processOf(name))),
  }).model()

describe("a copy of a core protocol's main file, with its imports pointed at the package, has the shipped count", () => {
  const [network, faults] = [unordered(), { crashRecovery: 1 }]

  it("for two-phase commit", async () => {
    const { twoPhaseCoordinatorRules, twoPhaseParticipantRules } = await copied("commit/two-phase-commit")
    const shipped = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network, faults })
    const processOf = (name: string) =>
      name === "p1" ? twoPhaseParticipantRules("coordinator", [], 1) : twoPhaseCoordinatorRules(["p1"])
    expect(countsOf(modelWith(shipped, processOf))).toEqual(countsOf(shipped.model()))
  })

  it("for Paxos", async () => {
    const { paxosAcceptorRules, paxosProposerRules } = await copied("consensus/single-decree-paxos")
    const quorums = majority(["a1"])
    const proposals = [{ value: "v1", rounds: 2 }, { value: "v2", rounds: 1 }]
    const shipped = singleDecreePaxos({ proposals, quorums, network, faults })
    const processes: { readonly [name: string]: AnyProcess } = {
      p1: paxosProposerRules("v1", 0, 2, quorums, 2),
      p2: paxosProposerRules("v2", 1, 2, quorums, 1),
      a1: paxosAcceptorRules(true),
    }
    expect(countsOf(modelWith(shipped, (name) => processes[name]))).toEqual(countsOf(shipped.model()))
  })

  it("for the optimistic lock", async () => {
    const { optimisticClient, optimisticStore } = await copied("lock/optimistic-lock")
    const shipped = optimisticLock({ updates: [1, 1], maxAttempts: 2, network, faults })
    const processOf = (name: string) => name === "store" ? optimisticStore("version") : optimisticClient("store", 1, 2)
    expect(countsOf(modelWith(shipped, processOf))).toEqual(countsOf(shipped.model()))
  })

  it("for the pessimistic lock", async () => {
    const { pessimisticLockClientRules, pessimisticLockServerRules } = await copied("lock/pessimistic-lock")
    const lease = { term: 1, lease: 2 }
    const shipped = pessimisticLock({ clients: 1, lease, requests: 1, extensions: 1, network, clock: {}, faults })
    const processOf = (name: string) =>
      name === "server" ? pessimisticLockServerRules(2) : pessimisticLockClientRules("server", 1, 1, 1, 1)
    expect(countsOf(modelWith(shipped, processOf))).toEqual(countsOf(shipped.model()))
  })

  it.each<readonly [string, string, Balancer<any, any>]>([
    ["round-robin", "roundRobin", roundRobin],
    ["uniform-random", "uniformRandom", uniformRandom],
  ])("for the balancer %s", async (file, name, shipped) => {
    const modelOf = (balancer: Balancer<any, any>) =>
      loadBalancing({ balancer, backends: backends({ a: 1, b: 1, c: 1 }), inFlight: 1, events: ["fail", "join"] })
        .model({})
    expect(countsOf(modelOf((await copied(`balance/${file}`))[name]))).toEqual(countsOf(modelOf(shipped)))
  })
})
