import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import {
  connections,
  loggedAction,
  machine,
  named,
  type ProcessEvent,
  system,
  unordered,
} from "../../../../src/index.ts"

const Work = Schema.TaggedUnion({ Task: {}, Done: {} })
const state = { volatile: { worker: Schema.Literals(["free", "busy", "gone"]) }, messages: Work }
const bosses = machine({ ...state, timers: ["worker"] })
const boss = bosses.process({
  initial: { worker: "free" },
  start: (state) => bosses.next(state, bosses.setTimer("worker")),
  inputs: { order: bosses.input(() => bosses.next({ worker: "busy" }, bosses.send("worker", { _tag: "Task" }))) },
  receive: { Done: () => bosses.next({ worker: "free" }) },
  timers: { worker: () => bosses.next({ worker: "gone" }) },
  closed: () => bosses.next({ worker: "gone" }),
})
const workers = machine(state)
const worker = workers.process({
  initial: { worker: "free" },
  inputs: { finish: workers.input((state) => workers.next(state, workers.send("boss", { _tag: "Done" }))) },
  receive: { Task: () => workers.next({ worker: "busy" }) },
})
const processes = [named("boss", boss), named("worker", worker)]

/** Constructors for the events that a process logs. */
const logging = (network: Parameters<typeof loggedAction>[0], name: string) => ({
  input: (input: string) => loggedAction(network, name, { _tag: "Input", input, args: {} }),
  message: (_tag: string, from: string) => loggedAction(network, name, { _tag: "Message", message: { _tag } }, from),
  event: (event: Extract<ProcessEvent, { readonly _tag: "Timer" | "Closed" }> | { readonly _tag: "Crash" }) =>
    loggedAction(network, name, event),
})

describe("validates logs of features that the runtime lacks", () => {
  it("notifications of closed connections", () => {
    const network = connections({ disconnects: 1 })
    const model = system({ name: "office", processes, network, faults: { crashRecovery: 1 } }).model()
    const [boss, worker] = [logging(network, "boss"), logging(network, "worker")]
    const closed = boss.event({ _tag: "Closed", from: "worker" })
    const crash = worker.event({ _tag: "Crash" })
    const judge = (...logs: ReadonlyArray<ReadonlyArray<TraceEvent>>) => new Oracle(model).judge(...logs).verdict
    expect(judge([boss.input("order"), closed], [worker.message("Task", "boss"), crash])).toBe("consistent")
    expect(judge([boss.input("order"), closed], [worker.message("Task", "boss")])).toBe("inconsistent")
    // In-flight messages are lost with the connection.
    const done = [worker.message("Task", "boss"), worker.input("finish")]
    expect(judge([boss.input("order"), boss.message("Done", "worker"), closed], [...done, crash])).toBe("consistent")
    expect(judge([boss.input("order"), closed, boss.message("Done", "worker")], [...done, crash])).toBe("inconsistent")
    // A spontaneous disconnect is not logged.
    const unlogged = new Oracle(model, { unlogged: 1, unloggedActions: ["disconnect"] })
    expect(unlogged.judge([boss.input("order"), closed], [worker.message("Task", "boss")]).verdict).toBe("consistent")
  })

  it("a perfect failure detector", () => {
    const network = unordered()
    const model = system({ name: "office", processes, network, faults: { crashRecovery: 1 }, detector: "perfect" })
      .model()
    const suspects = logging(network, "boss").event({ _tag: "Timer", timer: "worker" })
    const crash = logging(network, "worker").event({ _tag: "Crash" })
    expect(new Oracle(model).judge([suspects], [crash]).verdict).toBe("consistent")
    expect(new Oracle(model).judge([suspects], []).verdict).toBe("inconsistent")
  })
})
