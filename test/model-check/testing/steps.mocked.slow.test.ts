/**
 * `stepsOf` on the protocols of the README's table: each role passes against itself, and the seeded bugs of its suite fail.
 *
 * No run can show `unasked-vote`, which needs an input that the reference rejects, or `waiting-blocks-channel`, which
 * defers where the reference ignores. Depending on the seed, 100 runs can also miss `lower-vote-taken`, `stale-timer`,
 * `late-extension`, `told-twice`, `late-answer-counts`, `retries-for-free`, `second-thoughts` and `never-stops`.
 *
 * @module
 */
import * as fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { expect, it, vi } from "vitest"
import type { Suite } from "../../../model-check/suite-definition/suite.ts"
import { suites } from "../../../model-check/suites/index.ts"
import { type RoleStep, stepsOf } from "../../../model-check/testing/fast-check/index.ts"
import { orderIndependent } from "../../../src/model/reduction/order-independent.ts"
import type { Processes } from "../../../src/system/blueprint.ts"
import { system } from "../../../src/system/system.ts"
import { PLANS } from "../../fuzz/references.ts"
import { naiveProcess } from "../../support/naive-process.ts"
import { all, models, replay } from "../../support/replay.ts"
import { runDetails } from "../../support/run-details.ts"
import { long } from "../../support/slow.ts"

// A row exposes only its model, so its systems are recorded as it builds them.
vi.mock("../../../src/system/system.ts", { spy: true })

type Row = Suite["configurations"][number]
type System = ReturnType<typeof system>

const PROTOCOLS = suites.filter(({ name }) => name in PLANS && !name.startsWith("balance/"))

/** All bugs of the replicated logs would take minutes, so only these are tried. They do not count towards the rates. */
const SAMPLES: Record<string, ReadonlyArray<string>> = {
  "consensus/multi-paxos": ["sabotage-promise-broken"],
  "replication/raft-cluster": ["sabotage-any-log-wins"],
}

/** Only the long run measures the rates on all bugs of the other protocols. Every run tries these. */
const EXAMPLES: Record<string, ReadonlyArray<string>> = {
  "commit/two-phase-commit": ["sabotage-hasty-answer", "sabotage-silent-restart"],
  "consensus/single-decree-paxos": ["sabotage-ballot-repeated", "sabotage-silent-refusal"],
  "lock/optimistic-lock": ["sabotage-stale-retry", "sabotage-same-version"],
  "lock/pessimistic-lock": ["sabotage-given-twice", "sabotage-mute-server"],
  "replication/redundant-workers": ["sabotage-not-restarted", "sabotage-timeout-is-done"],
  "replication/failover": ["sabotage-numbers-reused", "sabotage-deaf-joiner-stays"],
  "service/idempotency-key": ["sabotage-keys-not-scoped", "sabotage-not-compared"],
  "service/transactional-outbox": ["sabotage-order-then-event", "sabotage-event-then-order"],
  "service/saga": ["sabotage-exception-drops-request", "sabotage-never-undone"],
  "service/circuit-breaker": ["sabotage-ids-reused"],
  "service/retry-budget": ["sabotage-sample-sent"],
  "service/deadline": ["sabotage-first-caller-served"],
}

/** The bugs that are seeded through an option: the row with the correct system, and the affected processes. */
const TWINS: Record<string, readonly [row: string, roles: RegExp]> = {
  ...Object.fromEntries(
    [
      "disjoint-quorums",
      "promise-missing",
      "vote-missing",
      "vote-assumed",
      "proposal-unsafe",
      "all-awaited",
      "value-invented",
    ]
      .map((bug) => [`sabotage-${bug}`, ["majority", /^p\d/]]),
  ),
  "sabotage-silent-refusal": ["majority", /^a\d/],
  "sabotage-extends-once": ["extension-lost-1", /^c\d/],
  "not-fenced": ["isolated-primary-waits", /^s\d/],
  "sabotage-deaf-primary-stays": ["deaf-replica", /^s\d/],
  "sabotage-deaf-replica-promoted": ["deaf-replica-of-two", /^s\d/],
  "sabotage-deaf-joiner-stays": ["deaf-joiner", /^s\d/],
  "sabotage-keys-not-scoped": ["keys-per-client", /^service/],
  "sabotage-ids-reused": ["caller-restarts", /^c\d/],
}

const systemsOf = (row: Row, constants = row.constants): Array<System> => {
  vi.mocked(system).mockClear()
  row.model(constants)
  return vi.mocked(system).mock.results.map(({ value }) => value)
}

/** The correct system of a row, and the processes that have its bug: none if the row needs an entry in `TWINS`. */
const pairOf = ({ configurations }: Suite, row: Row): readonly [System, Processes] => {
  const [twinName, roles] = TWINS[row.name] ?? []
  const twin = configurations.find(({ name }) => name === twinName)
  const own = systemsOf(row)
  const seeded = own.findLastIndex(({ definition }) => definition.name.endsWith(", sabotaged"))
  const { processes } = own.at(seeded)!.definition
  if (twin) return [systemsOf(twin, row.constants).at(-1)!, processes.filter(({ name }) => roles.test(name))]
  const correct = own.at(seeded - 1) ?? own[0]
  return [correct, processes.filter(({ process }, at) => process !== correct.definition.processes[at].process)]
}

const bugsOf = (suite: Suite) =>
  suite.configurations.filter(({ name }) =>
    SAMPLES[suite.name]?.includes(name) ?? (name.startsWith("sabotage") || name in TWINS)
  )

/** The most visible way in which a process differs from a run. */
const differenceOf = ({ definition }: System, { name, process }: Processes[number], steps: ReadonlyArray<RoleStep>) => {
  const respond = naiveProcess(name, process, definition.clock !== undefined)
  let difference: "internal" | undefined
  for (const step of steps) {
    const { replies, sends, state, timers } = respond(step)
    if (!isDeepStrictEqual([sends, replies], [step.sends, step.replies])) return "output"
    if (!isDeepStrictEqual([timers, state], [step.timers, step.state])) difference = "internal"
  }
  return difference
}

it.each(PROTOCOLS)("each role of $name passes against itself, through JSON", async (suite) => {
  const faulty = suite.configurations.find(({ name }) => name === PLANS[suite.name].configuration)!
  const references = [...all ? systemsOf(faulty).slice(-1) : [], ...bugsOf(suite).map((row) => pairOf(suite, row)[0])]
  const tested = new Set<string>()
  for (const reference of references) {
    const { clock, name, network, processes } = reference.definition
    for (const role of processes) {
      const kind = JSON.stringify([name, role.name.replace(/\d+$/, ""), clock, network.order])
      if (tested.has(kind)) continue
      tested.add(kind)
      const property = fc.property(stepsOf(reference, role.name), (steps) => {
        const vector = JSON.parse(JSON.stringify(steps))
        expect(isDeepStrictEqual(vector, steps)).toBe(true)
        expect(differenceOf(reference, role, vector)).toBeUndefined()
      })
      await fc.assert(property, { numRuns: models(8), ...replay })
    }
  }
})

/** The kinds of difference that 100 runs find in a seeded bug. */
const searchFor = async (suite: Suite, row: Row) => {
  const [reference, broken] = pairOf(suite, row)
  // The audits take half of the time, and the tests above run them on the same systems.
  const unaudited = { ...reference, model: () => orderIndependent(reference.model()) }
  const found = new Set<string | undefined>()
  for (const role of broken) {
    if (found.has("output")) break
    const agrees = (steps: ReadonlyArray<RoleStep>) => !found.add(differenceOf(reference, role, steps)).has("output")
    await runDetails(fc.property(stepsOf(unaudited, role.name), agrees), { seed: replay.seed, endOnFailure: true })
  }
  return { name: `${suite.name}/${row.name}${broken.length === 0 ? " (add it to TWINS)" : ""}`, found }
}

it.each(Object.entries({ ...SAMPLES, ...EXAMPLES }))("100 runs find the sampled bugs of %s", async (target, sample) => {
  const suite = PROTOCOLS.find(({ name }) => name === target)!
  const rows = bugsOf(suite).filter(({ name }) => sample.includes(name))
  const bugs = await Array.fromAsync(rows, (row) => searchFor(suite, row))
  const found = rows.filter((_, index) => bugs[index].found.has("output"))
  expect(new Set(found.map(({ name }) => name))).toEqual(new Set(sample))
})

long("100 runs find 90 % of the seeded bugs by whole steps, and 75 % by sends and replies", async () => {
  const rows = PROTOCOLS.filter(({ name }) => !(name in SAMPLES))
    .flatMap((suite) => bugsOf(suite).map((row) => ({ suite, row })))
  const bugs = await Array.fromAsync(rows, ({ row, suite }) => searchFor(suite, row))
  const byOutput = bugs.filter(({ found }) => !found.has("output"))
  const bySteps = byOutput.filter(({ found }) => !found.has("internal"))
  expect(bugs.length).toBeGreaterThan(100)
  for (const [misses, share] of [[bySteps, 0.1], [byOutput, 0.25]] as const) {
    expect(misses.length, `missed: ${misses.map(({ name }) => name).join(", ")}`).toBeLessThanOrEqual(
      share * bugs.length,
    )
  }
})
