import { doneOnce, supervised } from "../../../spec/replication/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { redundantWorkers } from "../../../src/replication/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"

const workers = ["w1", "w2"]

export const matrices = [faultMatrix({
  title: "Two workers, with the task's key",
  roles: { service: ["service"], worker: workers },
  networks: ["unordered", "fifo", "connections"],
  system: ({ faults, network }) => redundantWorkers({ workers: 2, keyOf: "task", attempts: 2, network, faults }),
  safety: (system) => ({ ...doneOnce(system, workers), ...supervised(system, workers, 2) }),
  progress: (_, { faults, network }) =>
    stabilizing(redundantWorkers({ workers: 2, keyOf: "task", attempts: "unbounded", network, faults }).model(), {
      goal: ({ isDone, status }) => workers.every((worker) => isDone[worker] || status[worker] === "stopped"),
      within: 20,
    }),
  completes: (before, after) => workers.some((worker) => after.isDone[worker] && !before.isDone[worker]),
  assumptions: [
    {
      text: "The service does not stop permanently.",
      brokenBy: ["crashStop of service"],
      forfeits: ["recovers", "recoversInTime", WITNESS],
    },
    {
      text: "Some worker keeps running.",
      brokenBy: ["crashStop of worker + crashStop of worker"],
      forfeits: [WITNESS],
    },
  ],
  limits: { progress: { maxStates: 0, walks: 30, depth: 100, scheduler: "profiles" } },
})]
