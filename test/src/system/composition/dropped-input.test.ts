import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { composedProcess, ignore, machine, named, system, unordered } from "../../../../src/index.ts"
import { capturedWarnings } from "../../../support/warnings.ts"

const { input, next, process, reply, send } = machine({
  volatile: { isBusy: Schema.Boolean },
  messages: Schema.TaggedStruct("Job", {}),
  replies: Schema.Null,
})
const initial = { isBusy: false }
const roles = {
  queue: process({
    initial,
    start: (state) => next(state, send("p", { _tag: "Job" }), send("p", { _tag: "Job" })),
    receive: { Job: (state) => next(state, reply(null)) },
  }),
  worker: process({
    initial,
    inputs: {
      take: input(({ isBusy }) => isBusy ? ignore : next({ isBusy: true })),
      finish: input(({ isBusy }) => isBusy ? next(initial) : ignore),
    },
  }),
}

const caughtWith = (options: Parameters<typeof composedProcess<typeof roles>>[2]) => {
  const processes = [named("p", composedProcess(roles, { "worker.take": { queue: () => ({}) } }, options))]
  return Effect.runSync(check(system({ name: "two jobs", processes, network: unordered() }).model())).caught ?? []
}

it("reports a reply that is lost because its wired input is ignored", () => {
  const warnings = capturedWarnings()
  expect(caughtWith({})).toMatchObject([{ kind: "dropped-input", callback: "the wire from queue to worker.take" }])
  expect(warnings).toEqual([expect.stringContaining("the wire from queue to worker.take lost a reply")])
})

it("reports nothing if the input may ignore replies, or the message waits while the role is busy", () => {
  expect(caughtWith({ mayIgnore: ["worker.take"] })).toEqual([])
  expect(caughtWith({ defers: (state) => state["worker.isBusy"] })).toEqual([])
})

it("rejects an input under mayIgnore that has no wire", () => {
  expect(() => caughtWith({ mayIgnore: ["worker.finish"] })).toThrow(
    "mayIgnore lists worker.finish, which has no wire; expected one of: worker.take",
  )
})
