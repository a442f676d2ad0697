import { Schema } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, it } from "vitest"
import { hostProcess } from "../../../model-check/conformance/index.ts"
import { simulate } from "../../../model-check/simulation/index.ts"
import { defer, machine } from "../../../src/index.ts"

const { input, next, process, reply, send, setTimer } = machine({
  durable: { served: Schema.Int },
  volatile: { isOpen: Schema.Boolean },
  messages: Schema.TaggedUnion({ Ping: {}, Pong: {} }),
  replies: Schema.String,
  timers: ["close"],
})
const gate = process({
  initial: { served: 0, isOpen: false },
  inputs: { open: input((state) => next({ ...state, isOpen: true }, setTimer("close", 3))) },
  receive: {
    Ping: (state, _, { from }) =>
      state.isOpen ? next({ ...state, served: state.served + 1 }, send(from, { _tag: "Pong" })) : defer,
  },
  timers: { close: (state) => next({ ...state, isOpen: false }, reply("closed")) },
})
const PING = { _tag: "Ping" } as const

const violationOf = async (body: () => unknown) =>
  (await simulate((world) => world.process("test", body))).violation?.message

it("returns immediate responses, sends responses to deferred messages, and restarts a timer that is set again", async () => {
  const events: Array<unknown> = []
  await violationOf(async () => {
    events.length = 0
    const start = Date.now()
    const host = hostProcess(gate, { name: "gate", tick: 10, send: (to) => void events.push(to) })
    events.push(host.receive("early", PING), host.input("open"), host.receive("late", PING))
    await sleep(20)
    host.input("open")
    events.push(await host.reply(), Date.now() - start)
  })
  expect(events).toEqual([[], true, [{ _tag: "Pong" }], "early", "closed", 50])
})

it("restarts with its durable state only", async () => {
  let state: unknown
  await violationOf(() => {
    const options = { name: "gate", disk: new Map() }
    const first = hostProcess(gate, options)
    first.input("open")
    first.receive("a", PING)
    state = hostProcess(gate, options).state()
  })
  expect(state).toEqual({ served: 1, isOpen: false })
})

it.each<[string, object, RegExp]>([
  ["an error in send", { send: () => Promise.reject(new TypeError("a typo")) }, /a typo/],
  ["a malformed response", { send: () => ({ _tag: "Pnig" }) }, /to gate, which does not accept it/],
  ["a missing send", {}, /give hostProcess the option send/],
  ["an unknown option", { disc: {} }, /disc/],
  ["an unknown input", { inputs: { opne: {} } }, /opne/],
  ["an input that is always accepted", { inputs: { open: {} } }, /always accepts open/],
  ["a tick of 0", { tick: 0 }, /give a positive number/],
])("reports %s", async (_, options, message) => {
  const violation = await violationOf(() => {
    const host = hostProcess(gate, { name: "gate", ...options })
    host.receive("a", PING)
    host.input("open")
  })
  expect(violation).toMatch(message)
})
