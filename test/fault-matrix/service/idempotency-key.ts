import { becomes } from "../../../model-check/suites/progress.ts"
import { effectOnce, timesDone } from "../../../spec/service/index.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { appendLog } from "../../../src/history/objects/log.ts"
import type { Budget } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { idempotencyKey } from "../../../src/service/index.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"

const log = appendLog()

/** With `throws`, the request of `c2` fails until that of `c1` has taken effect. */
const systemOf = ({ faults, network, throws }: Environment, attempts: Budget) =>
  idempotencyKey({
    object: {
      ...log,
      apply: (entries, append) => {
        if (throws && append.value === "b" && entries.length === 0) throw new Error("too early")
        return log.apply(entries, append)
      },
    },
    requests: ["a", "b"].map((value) => ({ key: "k", request: { _tag: "Append", value } })),
    attempts,
    network,
    faults,
  })

const hasThrown = ({ state }: AnyState): boolean =>
  state.service.done.some(({ result }: AnyState) => result._tag === "OperationFailed")

export const matrices = [faultMatrix({
  title: "Two clients",
  roles: { service: ["service"], client: ["c1", "c2"] },
  networks: ["unordered", "fifo", "connections"],
  hasThrown,
  system: (environment) => systemOf(environment, 2),
  safety: (system, { throws }) => ({
    ...effectOnce(system, [{ client: "c1", value: "a" }, ...throws ? [] : [{ client: "c2", value: "b" }]]),
    failedHasNoEffect: system.always((s) => timesDone(s.object.service, "b") <= (hasThrown(s) ? 0 : 1)),
  }),
  progress: (_, environment) =>
    stabilizing(systemOf(environment, "unbounded").model(), {
      goal: ({ answer, status }) =>
        ["c1", "c2"].every((client) => answer[client]?._tag === "Completed" || status[client] === "stopped"),
      within: 30,
    }),
  completes: becomes(({ answer }) => answer?._tag === "Completed"),
  assumptions: [
    {
      text: "The service does not stop permanently.",
      brokenBy: ["crashStop of service"],
      forfeits: ["recovers", "recoversInTime", WITNESS],
    },
    {
      text: "Some client keeps retrying.",
      brokenBy: ["crashStop of client + crashStop of client"],
      forfeits: [WITNESS],
    },
  ],
  limits: {
    safety: { maxStates: 1_000, walks: 20, depth: 50 },
    progress: { maxStates: 0, walks: 30, depth: 100 },
  },
})]
