/**
 * The redundant workers suite: a task takes effect once under any faults if its key identifies the task, and twice with
 * any other key.
 *
 * @module
 */
import { Schema } from "effect"
import { doneOnce, supervised, taskEventuallyDone } from "../../../spec/replication/index.ts"
import { type Budget, ignore, names, unordered, view } from "../../../src/index.ts"
import { redundantWorkers } from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { redundantWorkersPage } from "./redundant-workers.page.ts"

const constants = {
  workers: atLeast(1, "workers"),
  keyOf: Schema.Literals(["task", "worker", "attempt", "nothing"]).annotate({
    description: "what the idempotency key of a request identifies",
  }),
  attempts: atLeast(1, "attempts per worker"),
  crashes: atLeast(0, "crashes of any process, each followed by a restart"),
}

type Constants = ConstantsOf<typeof constants>

/** The network faults of a configuration. `attempts` overrides the constant of that name. */
interface Scenario extends Timing {
  readonly loss?: Budget
  readonly duplication?: Budget
  readonly attempts?: Budget
}

const task = (
  { attempts, crashes, keyOf, workers }: Constants,
  { attempts: given = attempts, duplication = 0, loss = 0 }: Scenario,
) =>
  redundantWorkers({
    workers,
    keyOf: keyOf,
    attempts: given,
    network: unordered({ duplication, loss }),
    faults: { crashRecovery: crashes },
  })

type Task = ReturnType<typeof task>

const once = (system: Task, { workers }: Constants) => doneOnce(system, names("w", workers))
const supervision = (system: Task, { attempts, workers }: Constants) =>
  supervised(system, names("w", workers), attempts)
const completion = (system: Task, { workers }: Constants) => ({
  inTheEnd: taskEventuallyDone(system, names("w", workers)),
})

const { broken, modelWith, violating } = configurationRows(task, [once, completion], {})

const base = { workers: 2, keyOf: "task", attempts: 1, crashes: 0 } as const

/** Unbounded loss and retries. The view ignores the attempt counter, which keeps the state space finite. */
const lossy: Scenario = {
  loss: "unbounded",
  duplication: "unbounded",
  attempts: "unbounded",
  timers: (model) => view(model, { nothing: ["attempts"] }),
}

/** The suite `replication/redundant-workers`. */
export const redundantWorkersSuite: Suite = suite({
  name: "replication/redundant-workers",
  page: redundantWorkersPage,
  aliases: ["redundant-workers"],
  description: "Redundant workers that run one task despite failures, with a single effect",
  source: "the Kubernetes documentation on Jobs: Handling Pod and container failures",
  constants,
  pairwise: {
    features: { retry: ({ state }) => state.w1.attempts > 1 },
    progress: (before, after) =>
      Object.keys(after.isDone).some((worker) => after.isDone[worker] && !before.isDone[worker]),
  },
  configurations: [
    holds("same-key", base, modelWith({}, once, supervision, completion)),
    holds("crashes", { ...base, attempts: 3, crashes: 2 }, modelWith({ loss: 1, duplication: 1 }, once, supervision)),
    holds("one-crash", { ...base, attempts: 2, crashes: 1 }, modelWith({ loss: 1 }, once, supervision)),
    // Under unbounded loss, each worker retries until it learns that the task is done.
    holds("lossy", base, modelWith(lossy, once, completion)),
    fuzzed(
      "all-faults-5",
      { ...base, workers: 4, attempts: 3, crashes: 2 },
      modelWith({ loss: 2, duplication: 2 }, once, supervision),
      { walks: 100, depth: 100 },
      "retry + loss + duplication + crashRecovery",
    ),
    // Two workers duplicate the task even without faults.
    violating("no-key", { ...base, keyOf: "nothing" }, "once", 2, {}),
    violating("key-of-worker", { ...base, keyOf: "worker" }, "once", 2, {}),
    // A supervisor wrongly suspects a slow worker.
    violating("slow-taken-for-dead", { ...base, workers: 1, attempts: 2, keyOf: "nothing" }, "once", 3, {}),
    violating("key-of-attempt", { ...base, workers: 1, attempts: 2, keyOf: "attempt" }, "once", 3, {}),
    // The service loses its idempotency keys in a crash.
    broken("sabotage-key-forgotten", { ...base, crashes: 1 }, "once", 3, "service", { forgets: ["keys"] }),
    // A worker is not started again when its request was lost.
    broken(
      "sabotage-not-restarted",
      { ...base, workers: 1 },
      "inTheEnd",
      2,
      "w",
      { timers: { restart: () => ignore } },
      lossy,
    ),
    // A worker treats a timeout as a success.
    broken("sabotage-timeout-is-done", { ...base, workers: 1, attempts: 2 }, "doneIsDone", 1, "w", {
      timers: { restart: (_, state) => next({ ...state, isDone: true }) },
    }),
  ],
})
