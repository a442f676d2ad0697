import { Effect } from "effect"
import { expect, it, onTestFinished, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { type AnyModel, longTimeouts, unordered } from "../../../../src/index.ts"
import { leaderElection, pessimisticLock } from "../../../../src/lock/index.ts"
import { raftCluster } from "../../../../src/replication/index.ts"
import { CORRECTIONS } from "../../../../src/system/rules/corrections.ts"
import { RULE_TABLE } from "../../../../src/system/rules/rule-table.ts"
import { slow } from "../../../support/slow.ts"

const lock = pessimisticLock({
  clients: 1,
  lease: { term: 20, lease: 30 },
  requests: "unbounded",
  extensions: "unbounded",
  network: unordered({ loss: "unbounded" }),
  clock: { late: 1 },
}).model()

const start = ["server", "c1"].map((process) => ({ action: "begin", parameters: { process }, ticks: 0 }))
const observations = (length: number) => Array.from({ length }, () => ({ state: { status: { c1: "up" } } }))
const wrong = { action: "timeout", parameters: { timer: { process: "server", timer: "expire" } }, ticks: 0 }

it.each(["judge", "recordAll"] as const)(
  "%s has one time limit per trace, for the settings of all releases",
  (method) => {
    // Each reading advances this clock, so an event takes a millisecond.
    let now = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now++)
    onTestFinished(() => clock.mockRestore())
    const oracle = new Oracle(lock, { milliseconds: 200 })
    const verdictOf = (...events: ReadonlyArray<TraceEvent>) => {
      if (method === "recordAll") oracle.begin()
      now = 0
      const { verdict } = oracle[method]([...start, ...events])
      expect(now).toBeLessThan(250)
      return verdict
    }
    expect(verdictOf(...observations(300))).toBe("unknown")
    expect(verdictOf(...observations(150), wrong)).toBe("unknown")
    expect(verdictOf(...observations(150))).toBe("consistent")
    expect(verdictOf(wrong)).toBe("inconsistent")
  },
)

/** The log of a shortest run that meets the model's only property, which is a `reachable`. */
const logOf = (model: AnyModel) =>
  Effect.runSync(check(model, { maxStates: 5_000 })).properties[0].trace!.steps.slice(1)
    .map(({ action, parameters, state }: any) => ({ action, parameters, state }))

slow("never turns a safeguard off unasked, but names the options that do", () => {
  const election = (rules = {}) =>
    leaderElection({
      candidates: 1,
      lease: { duration: 20, renewDeadline: 5, retryPeriod: 3, timeout: 3, expiryBy: "change" },
      updates: 1,
      network: unordered({ delay: { min: 0, max: 1 } }),
      clock: {},
      faults: { crashRecovery: { total: 1, of: ["c1"] } },
      ...rules,
    })
  const unsafe = election({ ignoresLateConfirmation: false, drainsAfterRestart: false })
  // A restarted candidate polls immediately, instead of waiting for the responses to its earlier requests.
  const pollsTwice = unsafe.reachable((s: any) => s.network.size > 1)
  const log = logOf(unsafe.model({ pollsTwice }))
  const model = election().model()
  const verdict = new Oracle(model).judge(log)
  expect(verdict.verdict).toBe("inconsistent")
  expect(explainTrace(model, verdict)).toContain("pass ignoresLateConfirmation: false and drainsAfterRestart: false")
  expect(new Oracle(unsafe.model()).judge(log).verdict).toBe("consistent")
})

it("each safeguard that a release lacked has a correction, which a rejection names", () => {
  const guarded = Object.entries(RULE_TABLE).filter(([, rules]) =>
    Object.values(rules).some((rule) => "isSafeguard" in rule)
  )
  const named = Object.entries(CORRECTIONS)
    .filter(([, steps]) => steps.some(({ description }) => description.includes("for the earlier, unsafe steps")))
  expect(named.map(([of]) => of).toSorted()).toEqual(guarded.map(([of]) => of).toSorted())
})

slow("a bounded Raft has the deployed rules, and still explains a log of its former default", () => {
  const client = { operations: ["add"], requests: 1 }
  const raft = (options = {}) =>
    raftCluster({
      object: { initial: 0, apply: (sum: number) => [sum + 1, sum] as const },
      servers: ["s1", "s2"],
      terms: { s1: 1, s2: 0 },
      clients: [client, client],
      network: unordered(),
      ...options,
    })
  const core = raft({ profile: "core" })
  // Without pipelining, the leader sends its first entry again with the second.
  const resends = core.reachable((s: any) => [...s.network].some(({ message }) => message.entries?.length > 1))
  const log = logOf(longTimeouts(core.model({ resends })))
  const oracle = new Oracle(raft().model())
  expect(oracle.judge([])).toMatchObject({ rules: [{ profile: "full", differences: [] }] })
  expect(oracle.judge(log)).toMatchObject({ verdict: "consistent", release: "0.18.0" })
})
