import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import {
  composedProcess,
  composedSystem,
  ignore,
  machine,
  named,
  subsystem,
  system,
  unordered,
  variant,
} from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"
import { capturedWarnings } from "../../../support/warnings.ts"

const { broadcast, cancelTimer, input, next, process, reply, send, setTimer } = machine({
  durable: { isDone: Schema.Boolean },
  messages: Schema.TaggedUnion({ Ping: {}, Pong: {} }),
  timers: ["retry"],
  replies: Schema.Null,
})

const COMMANDS = {
  "send(Ping)": () => send("p", { _tag: "Ping" }),
  "send(Pong)": () => broadcast(["p"], { _tag: "Pong" }),
  "setTimer(retry)": () => setTimer("retry"),
  "cancelTimer(retry)": () => cancelTimer("retry"),
  "reply(…)": () => reply(null),
}

const scenarios = fc.record({
  handler: fc.constantFrom("start", "Ping", "retry", "go", "restart"),
  calls: fc.array(fc.tuple(fc.constantFrom(...Object.entries(COMMANDS)), fc.boolean()), { minLength: 1, maxLength: 3 }),
  ignores: fc.constantFrom(false, false, true),
  isRole: fc.boolean(),
  isEmbedded: fc.boolean(),
  search: fc.constantFrom("bfs", "dfs", "symbolic"),
})

slow("reports exactly the commands that a handler creates and does not return", async () => {
  const printed = capturedWarnings()
  const seen = { warned: 0, silent: 0 }
  await fc.assert(
    fc.property(scenarios, ({ calls, handler, ignores, isEmbedded, isRole, search }) => {
      const run = () => calls.flatMap(([[, create], isReturned]) => [create()].flat().filter(() => isReturned))
      const on = (name: string) => ({ isDone }: { readonly isDone: boolean }) => {
        if (isDone || name !== handler) return ignore
        const step = next({ isDone: true }, run())
        return ignores ? ignore : step
      }
      const own = process({
        initial: { isDone: false },
        start: (state) => next(state, send("p", { _tag: "Ping" }), setTimer("retry"), handler === "start" ? run() : []),
        receive: { Ping: on("Ping"), Pong: () => ignore },
        timers: { retry: on("retry") },
        inputs: { go: input(on("go")) },
        restart: on("restart"),
      })
      const shared = { name: "jobs", network: unordered() }
      const alone = system({
        ...shared,
        processes: [named("p", isRole ? composedProcess({ own }) : own)],
        faults: { crashRecovery: 1 },
      })
      const whole = isEmbedded
        ? composedSystem({ ...shared, subsystems: [subsystem("inner", alone.definition)] })
        : alone
      const { remarks = [] } = Effect.runSync(check(whole.model(), { search }))

      const discarded = calls.filter(([, isReturned]) => !isReturned || (ignores && handler !== "start"))
      const warning = new RegExp(`^warning: .*p\\..*${handler} creates (\\S+) but does not return it`)
      expect(new Set(remarks.map((text) => warning.exec(text)?.[1]))).toEqual(
        new Set(discarded.map(([[text]]) => text)),
      )
      for (const remark of remarks) expect(printed).toContain(`touchstone: ${remark}`)
      seen[remarks.length > 0 ? "warned" : "silent"]++
    }),
    reaching(200, { warned: 10, silent: 1 }, () => seen),
  )
})

it("reports a discarded command for a variant of the system", () => {
  capturedWarnings()
  const forgetful = process({
    initial: { isDone: false },
    timers: { retry: () => ignore },
    inputs: {
      forget: input(() => {
        setTimer("retry")
        return next({ isDone: true })
      }),
    },
  })
  const { model } = system({ name: "jobs", processes: [named("p", forgetful)], network: unordered() })
  const { remarks } = Effect.runSync(check(variant(model(), "renamed", () => ({}))))
  expect(remarks).toEqual([expect.stringContaining("p.inputs.forget creates setTimer(retry) but does not return it")])
})
