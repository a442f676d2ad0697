/** The fuzzed configuration of Raft wipes a server only when the guide's procedure allows it. */
import { expect, it } from "vitest"
import { CompiledModel } from "../../../model-check/engine/step/compiled-model.ts"
import { fuzzedClusters } from "../../../model-check/suites/replication/raft-cluster/fuzzed.ts"

const { constants, model } = fuzzedClusters().find(({ name }) => name === "replaced-all-faults-3")!

/** The servers that may be wiped after s1 has added or removed some, while messages to `cutOff` were delayed. */
const wipeableAfter = (changed: ReadonlyArray<string>, cutOff?: string) => {
  const compiled = new CompiledModel(model(constants))
  let state = compiled.initial()
  const stepsOf = (action: string) => compiled.enabled(state, (name) => name === action)
  const take = (action: string, matches: (parameters: any) => boolean): boolean => {
    const step = stepsOf(action).find(({ parameters }) => matches(parameters))
    state = step?.state ?? state
    return step !== undefined
  }
  const settle = (action: string, matches: (parameters: any) => boolean, unreachable?: string) => {
    expect(take(action, matches)).toBe(true)
    while (take("deliver", ({ envelope }) => envelope.to !== unreachable));
  }
  settle("timeout", ({ timer }) => timer.process === "s1")
  for (const name of changed) settle("s1.change", ({ server }) => server === name, cutOff)
  settle("timeout", ({ timer }) => timer.timer === "heartbeat", cutOff)
  return stepsOf("wipe").map(({ parameters }) => parameters["process"])
}

it("wipes a server whose removal the other members have committed", () => {
  expect(wipeableAfter(["s3", "s3"])).toEqual(["s3"])
  expect(wipeableAfter(["s3", "s2"])).toEqual(["s2"])
})

it("does not wipe s3 beside a former member that has missed both the addition and the removal of s3", () => {
  expect(wipeableAfter(["s3", "s2", "s3"], "s2")).toEqual([])
})
