import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { exclusiveAtResource, noLostUpdate, withReaders, withSections } from "../../../spec/lock/index.ts"
import { ignore, machine, named, react, system, unordered } from "../../../src/index.ts"
import { type Fencing, resource, ResourceMessage } from "../../../src/lock/index.ts"

const request = (fencing: Fencing, message: typeof ResourceMessage.Type) => {
  const reaction = react(
    "r",
    resource(fencing),
    { value: 7, token: 34 },
    { _tag: "Message", message },
    { now: 0, from: "c1" },
  )
  if (reaction._tag !== "Next") throw new Error("a resource answers")
  return [reaction.state, ...reaction.commands.map((command) => command._tag === "Send" ? command.message : command)]
}

describe("a resource", () => {
  const [read, write] = [
    (token: number) => ({ _tag: "Read", token }) as const,
    (token: number) => ({ _tag: "Write", token, value: 8 }) as const,
  ]
  const value = (token: number) => ({ _tag: "Value", token, value: 7 })
  const written = (token: number) => ({ _tag: "Written", token })
  const stale = (token: number) => ({ _tag: "Stale", token })

  it("without fencing executes every request", () => {
    expect(request("none", read(33))).toEqual([{ value: 7, token: 34 }, value(33)])
    expect(request("none", write(33))).toEqual([{ value: 8, token: 34 }, written(33)])
  })

  it("with fenced writes checks and records only the tokens of writes", () => {
    expect(request("writes", read(33))).toEqual([{ value: 7, token: 34 }, value(33)])
    expect(request("writes", read(35))).toEqual([{ value: 7, token: 34 }, value(35)])
    expect(request("writes", write(33))).toEqual([{ value: 7, token: 34 }, stale(33)])
    expect(request("writes", write(34))).toEqual([{ value: 8, token: 34 }, written(34)])
    expect(request("writes", write(35))).toEqual([{ value: 8, token: 35 }, written(35)])
  })

  it("with full fencing also checks and records the tokens of reads", () => {
    expect(request("all", read(33))).toEqual([{ value: 7, token: 34 }, stale(33)])
    expect(request("all", read(34))).toEqual([{ value: 7, token: 34 }, value(34)])
    expect(request("all", read(35))).toEqual([{ value: 7, token: 35 }, value(35)])
    expect(request("all", write(33))).toEqual([{ value: 7, token: 34 }, stale(33)])
    expect(request("all", write(35))).toEqual([{ value: 8, token: 35 }, written(35)])
  })
})

/** A client that reads and increments the resource `times` times, without a lock. */
const user = (token: number, times: number, reads = true) => {
  const { next, process, send } = machine({ volatile: { left: Schema.Int }, messages: ResourceMessage })
  const again = (left: number) => {
    if (left === 0) return next({ left })
    return next({ left }, send("r", reads ? { _tag: "Read", token } : { _tag: "Write", token, value: 0 }))
  }
  return process({
    initial: { left: times },
    start: ({ left }) => again(left),
    receive: {
      Value: (state, { value }) => next(state, send("r", { _tag: "Write", token, value: value + 1 })),
      Written: ({ left }) => again(left - 1),
      Stale: () => ignore,
    },
  })
}

describe("the use of a resource", () => {
  const verdicts = (fencing: Fencing, ...users: ReadonlyArray<ReturnType<typeof user>>) => {
    const used = withReaders(withSections(system({
      name: "users",
      processes: [named("r", resource(fencing)), ...users.map((user, index) => named(`u${index + 1}`, user))],
      network: unordered(),
    })))
    const model = used.model({
      exclusive: exclusiveAtResource(used),
      noLost: noLostUpdate(used),
      all: used.reachable((s) => s.value.r === 2),
    })
    return Effect.runSync(check(model, { keepGoing: true })).properties.map(({ verdict }) => verdict)
  }

  it("is exclusive for a single user with repeated accesses", () => {
    expect(verdicts("none", user(0, 2))).toEqual(["holds", "holds", "holds"])
  })

  it("interleaves and loses an update for two users without a lock", () => {
    expect(verdicts("none", user(0, 1), user(0, 1))).toEqual(["violated", "violated", "holds"])
  })

  it("is exclusive if all tokens are checked, because the higher token fences off the lower", () => {
    expect(verdicts("all", user(1, 1), user(2, 1))).toEqual(["holds", "holds", "holds"])
  })

  it("interleaves if only writes are fenced", () => {
    expect(verdicts("writes", user(1, 1), user(2, 1))).toEqual(["violated", "violated", "holds"])
  })

  it("loses an update on a blind write", () => {
    expect(verdicts("none", user(0, 2, false))).toEqual(["violated", "violated", "violated"])
  })
})
