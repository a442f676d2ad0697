import { Schema } from "effect"
import { expect, it } from "vitest"
import { defer, forgetful, machine, react, type Reaction, recovered } from "../../../../src/index.ts"
import type { AnyProcess, Event } from "../../../../src/system/process/process.ts"

const { input, next, process, send, setTimer } = machine({
  durable: { isDone: Schema.Boolean },
  volatile: { tries: Schema.Int },
  messages: Schema.TaggedStruct("Ask", {}),
  timers: ["retry"],
})
const blank = { isDone: true, tries: 0 }
const worker = (Ask: (state: typeof blank) => Reaction<typeof blank>) =>
  forgetful(
    process({
      initial: { isDone: false, tries: 3 },
      start: (state) => next(state, setTimer("retry")),
      restart: (state) => next({ ...state, tries: state.tries - 1 }),
      receive: { Ask },
      timers: { retry: (state) => next(state) },
      inputs: { finish: input((state) => next({ ...state, isDone: true })) },
    }),
    { blank, isDone: ({ isDone }) => isDone },
  )
const answering = worker((state) => next(state, send("peer", { _tag: "Ask" })))

const on = (state: object, event: Event | string, own: AnyProcess = answering): any =>
  react("worker", own, state, typeof event === "string" ? { _tag: "Input", input: event, args: {} } : event, {
    now: 0,
    from: "peer",
  })
const ask: Event = { _tag: "Message", message: { _tag: "Ask" } }

it("a forgetful process opens once, forgets when done, and responds identically before and after", () => {
  const unopened = answering.start.state
  const opened = on(unopened, "open")
  expect(opened).toEqual(next({ isDone: false, tries: 3, life: "open" } as never, setTimer("retry")))
  const forgotten = on(on(opened.state, "finish").state, "forget")
  expect(forgotten).toMatchObject({ state: { ...blank, life: "forgotten" }, commands: [{ _tag: "CancelTimer" }] })
  const ignored = [
    on(unopened, "finish"),
    on(unopened, "forget"),
    on(opened.state, "forget"),
    on(forgotten.state, "open"),
  ]
  expect(ignored.map(({ _tag }) => _tag)).toEqual(Array(4).fill("Ignored"))
  expect([unopened, forgotten.state].map((state) => on(state, ask).commands.length)).toEqual([1, 1])
})

it("a forgetful process restarts with its own initial volatile fields, and only while it is open", () => {
  const restarted = (state: any) => on(recovered(answering, state), { _tag: "Restart" }).state.tries
  expect([restarted(on(answering.start.state, "open").state), restarted(answering.start.state)]).toEqual([2, 0])
})

it.each<readonly [string, Parameters<typeof worker>[0]]>([
  ["changes its state", (state) => next({ ...state, tries: 1 })],
  ["sets a timer", (state) => next(state, setTimer("retry"))],
  ["defers", () => defer],
])("a handler that %s outside an open instance is an error", (_, handler) => {
  const own = worker(handler)
  expect(() => on(own.start.state, ask, own)).toThrow("so that cannot be stored")
  expect(() => on(on(own.start.state, "open").state, ask, own)).not.toThrow()
})

it("forgetful rejects a process that already has its field or its inputs", () => {
  expect(() => forgetful(answering, { blank: answering.start.state, isDone: () => true })).toThrow("needs a field life")
  const own = process({ initial: blank, timers: { retry: (s) => next(s) }, inputs: { open: input((s) => next(s)) } })
  expect(() => forgetful(own, { blank, isDone: () => true })).toThrow("needs an input open")
})
