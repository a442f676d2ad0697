/**
 * Runs one task of `workloads.ts` in a built checkout, and prints its CPU time:
 * `node test/bench/workload-task.ts FOLDER TASK [exempt]`. With `exempt`, a model skips the audits as shipped suites do.
 *
 * @module
 */
import type { CheckOptions } from "../../model-check/check/check.ts"
import type { AnyModel } from "../../src/index.ts"
import { importFrom } from "./builds.ts"

const [folder, name, flag] = process.argv.slice(2)
importFrom(folder)

const { Effect } = await import("effect")
const { check } = await import("../../model-check/touchstone.ts")
const { orderIndependent } = await import("../../src/model/reduction/order-independent.ts")
const { wholeLogRaft, workQueue } = await import("./user-models.ts")

/** Only the main thread counts: a user does not wait for V8's compiler, which runs on others. */
const cpuSeconds = (): number => {
  const { system, user } = process.threadCpuUsage()
  return (system + user) / 1e6
}

/** The CPU seconds of a search; for fuzzing, the microseconds per step, since versions may make different walks. */
const checking = async (model: AnyModel, options: CheckOptions = {}): Promise<number> => {
  const start = cpuSeconds()
  const report = await Effect.runPromise(check(flag === "exempt" ? orderIndependent(model) : model, options))
  const isFuzzed = options.search === "walk"
  if (report.verdict !== (isFuzzed ? "incomplete" : "holds")) throw new Error(`${model.name} is ${report.verdict}`)
  return (cpuSeconds() - start) * (isFuzzed ? 1e6 / report.generated : 1)
}

const tasks = {
  defaultFuzzer: () =>
    checking(
      wholeLogRaft({ servers: 5, candidates: 5, terms: 1_000, entries: 1_000, loss: 20, crashes: 5 }),
      { search: "walk", walks: 1_000, depth: 200 },
    ),
  witnesses: async () => {
    const { shippedConfiguration } = await import("./shipped.ts")
    const { expected, model } = shippedConfiguration("replication/raft-cluster/everything-5")
    return checking(model, { ..."fuzz" in expected && expected.fuzz, search: "walk" })
  },
  causal: async () => {
    const { judge, recordableObjects } = await import("../../model-check/oracle/index.ts")
    const { getOrPut, replicatedHistory } = await import("./generated-histories.ts")
    const store = recordableObjects["key-value-store"].make({})
    if (!("apply" in store)) throw new Error("the store is not deterministic")
    const history = replicatedHistory(store, 5_000, 10, getOrPut)
    const start = cpuSeconds()
    const { verdict } = judge(store, history, { consistency: "causal", milliseconds: Infinity })
    if (verdict !== "consistent") throw new Error(`the history is ${verdict}`)
    return cpuSeconds() - start
  },
  queue: () => checking(workQueue(7)),
  raft: () => checking(wholeLogRaft({ servers: 5, candidates: 1, terms: 1, entries: 2 })),
}

/** The name of a task. */
export type Task = keyof typeof tasks

console.log(await tasks[name as Task]())
