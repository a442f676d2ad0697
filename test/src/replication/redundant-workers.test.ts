import { describe, expect, it } from "vitest"
import { type Budget, InvalidBudget, InvalidDefinition, named, names, react, unordered } from "../../../src/index.ts"
import { type KeyOf, redundantWorkers, supervisedWorker, taskService } from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const team = (workers: number, keyOf?: KeyOf, attempts?: Budget) =>
  new HandDriven({
    processes: [
      named("service", taskService()),
      ...names("w", workers).map((self) =>
        named(
          self,
          supervisedWorker({
            self,
            service: "service",
            ...keyOf !== undefined && { keyOf },
            ...attempts !== undefined && { attempts },
          }),
        )
      ),
    ],
  })

describe("redundant workers", () => {
  it.each([1, 2, 5])(
    "cost 2 messages each, 2 delays and one forced write of the service, with %i workers",
    (workers) => {
      const run = team(workers, "task")
      expect(run.settle()).toBe(2)
      expect(run.sent).toBe(2 * workers)
      expect(run.costs("service").forced).toBe(1)
      expect(run.timers).toEqual(new Set())
    },
  )

  it.each([["task", 1], ["worker", 2], ["attempt", 4], ["nothing", 4]] as const)(
    "with keyOf %s perform the task %i times if two workers each start twice",
    (keyOf, times) => {
      const run = team(2, keyOf)
      for (const name of ["w1", "w2"]) run.timeout(name, "restart")
      run.settle()
      expect(run.states.get("service")).toMatchObject({ performed: times })
    },
  )

  it("by default perform the task once, and wait one tick before each restart", () => {
    const run = team(2)
    for (const _ of [1, 2]) {
      for (const name of ["w1", "w2"]) {
        run.timeout(name, "restart")
        expect(run.after.get(`${name}: restart`)).toBe(1)
      }
    }
    run.settle()
    expect(run.states.get("service")).toMatchObject({ performed: 1 })
  })

  it("keep their attempt count and completion across a crash", () => {
    const run = team(1, "attempt", 2)
    run.inTransit = []
    run.crash("w1")
    run.restart("w1")
    // This was the last attempt, so no restart timer is set.
    expect([run.inTransit.length, run.timers.size]).toEqual([1, 0])
    run.crash("w1")
    run.restart("w1")
    expect(run.inTransit).toHaveLength(1)
    run.settle()
    const done = team(1)
    done.settle()
    done.crash("w1")
    done.restart("w1")
    expect(done.inTransit).toEqual([])
  })

  it("are exhausted after their last attempt unless the task is done", () => {
    const { exhausted } = supervisedWorker({ self: "w1", service: "service", attempts: 1 })
    const cases = [[0, false], [1, false], [1, true]] as const
    expect(cases.map(([attempts, isDone]) => exhausted?.({ attempts, isDone }))).toEqual([false, true, false])
  })

  it("are created in the requested number", () => {
    const { definition } = redundantWorkers({ workers: 2, keyOf: "task", attempts: 1, network: unordered() })
    expect(definition.processes.map(({ name }) => name)).toEqual(["service", "w1", "w2"])
  })

  it("wait twice as long before each restart, up to a bound", () => {
    const worker = supervisedWorker({ self: "w1", service: "service", backOff: { min: 10, max: 60 } })
    const waits: Array<unknown> = []
    for (let step = worker.start; waits.length < 5;) {
      waits.push(step.commands.flatMap((command) => command._tag === "SetTimer" ? [command.after] : []))
      const next = react("w1", worker, step.state, { _tag: "Timer", timer: "restart" }, { now: 0 })
      if (next._tag !== "Next") throw new Error("it gives up")
      step = next
    }
    expect(waits).toEqual([[10], [20], [40], [60], [60]])
  })

  it("reject an invalid backoff or attempt budget", () => {
    const given = { self: "w1", service: "service" }
    expect(() => supervisedWorker({ ...given, attempts: -1 })).toThrow(InvalidBudget)
    expect(() => supervisedWorker({ ...given, backOff: { min: 0, max: 5 } })).toThrow(InvalidDefinition)
    expect(() => supervisedWorker({ ...given, backOff: { min: 6, max: 5 } })).toThrow("the back-off of a worker")
  })
})
