import { expect, it } from "vitest"
import { withSubjects } from "../../src/system/process/subjects.ts"
import { all } from "../support/replay.ts"
import { protocols } from "./protocols/index.ts"
import { FAULTLESS, scenariosOf } from "./scenarios.ts"
import { shortOutages } from "./short-outages.ts"
import { type Protocol, Trial } from "./trial.ts"

const titled = (rows: ReadonlyArray<Protocol>) =>
  rows.map((row) => [[row.suite, row.variant ?? []].flat().join(", "), row] as const)

/** A row whose processes give every message this subject. */
const withSubject = (row: Protocol, subject: string | undefined): Protocol => {
  const { definition } = row.system
  const processes = definition.processes.map((one) => ({ ...one, process: withSubjects(one.process, () => subject) }))
  return { ...row, system: { definition: { ...definition, processes } } }
}

const isLossyVariant = ({ variant }: Protocol): boolean => variant?.endsWith("lossy") === true

/** While nothing is lost, a lossy variant takes the steps of the lossless one, and only omits its acknowledgements. */
const distinctScenariosOf = (row: Protocol) =>
  [...scenariosOf(row)].filter(([name]) => all || !isLossyVariant(row) || !FAULTLESS.has(name))

it.each(titled(protocols))(
  "%s survives load and outages",
  (_, protocol) => {
    const { assumptions = [] } = protocol
    const failures = distinctScenariosOf(protocol).flatMap(([scenario, play]) => {
      const trial = new Trial(protocol)
      play(trial)
      trial.finish()
      return Array.from(trial.failures, ([check, detail]) => ({
        text: `${scenario}: ${check}: ${detail}`,
        excuse: assumptions.find(({ brokenBy, forfeits }) => brokenBy.test(scenario) && forfeits.includes(check)),
      }))
    })
    expect(failures.filter(({ excuse }) => excuse === undefined).map(({ text }) => text)).toEqual([])
    expect(assumptions.filter((one) => !failures.some(({ excuse }) => excuse === one))).toEqual([])
  },
)

it.each([
  ["replication/heartbeat", "watcher is down"],
  ["commit/two-phase-commit", "coordinator is down"],
])("finds the backlog of %s without subjects, if the %s", (suite, scenario) => {
  const row = protocols.find((one) => one.suite === suite && one.system.definition.network.loss === 0)!
  const trial = new Trial(withSubject(row, undefined))
  new Map(scenariosOf(row)).get(scenario)!(trial)
  expect([...trial.failures.keys()]).toEqual(["backlog"])
})

const hasSubjects = ({ system }: Protocol) => system.definition.processes.some(({ process }) => process.subjectOf)

/** Short outages need a network without loss, so a lossy variant would repeat the other one. */
const superseding = protocols.filter((row) => hasSubjects(row) && !isLossyVariant(row))

const WITHOUT_REQUESTS = new Set(["lock/leader-election", "replication/heartbeat"])

it.each(titled(superseding))("%s completes the requests in flight after an outage within its timeouts", (_, row) => {
  const { failures, interruptions } = shortOutages(row)
  expect(failures).toEqual([])
  expect(interruptions > 0).toBe(!WITHOUT_REQUESTS.has(row.suite))
})

it("finds the requests that a short outage loses, if a request supersedes those with other keys", () => {
  const row = superseding.find(({ suite }) => suite === "service/idempotency-key")!
  expect(shortOutages(withSubject(row, "any")).failures).toContainEqual(
    expect.stringContaining("recovery: a request in flight never completes"),
  )
})
