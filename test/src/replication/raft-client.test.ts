import { describe, expect, it } from "vitest"
import { react } from "../../../src/index.ts"
import { raftClient } from "../../../src/replication/index.ts"

const read = { _tag: "Read" }
const ask = { _tag: "Input", input: "ask", args: { operation: read } }
const response = (sequence: number) => ({ _tag: "Message", message: { _tag: "Response", sequence, result: "v1" } })

describe("a client of Raft that finds the leader itself", () => {
  const made = (options = {}) => raftClient({ servers: ["s1", "s2"], operations: [read], requests: 3, ...options })
  const reaction = (client: any, state: any, event: any): any =>
    react("c1", client, state, event, { now: 0, from: "s1" })

  it("reserves 1,000 sequence numbers, and sends to the first server", () => {
    const client = made()
    const { commands, state } = reaction(client, client.start.state, ask)
    expect(state.reserved).toBe(1_000)
    expect(commands).toEqual([
      { _tag: "Send", to: "s1", message: { _tag: "Request", view: 0, sequence: 1, operation: read } },
      { _tag: "SetTimer", timer: "retry", after: 1 },
    ])
  })

  it("numbers requests consecutively, and reserves a new block only when needed", () => {
    const client = made({ numbers: 2 })
    const second = reaction(
      client,
      reaction(client, reaction(client, client.start.state, ask).state, response(1)).state,
      ask,
    )
    expect(second.state).toMatchObject({ reserved: 2, asked: { sequence: 2 } })
    const third = reaction(client, reaction(client, second.state, response(2)).state, ask)
    expect(third.state).toMatchObject({ reserved: 4, asked: { sequence: 3 } })
    expect(reaction(client, reaction(client, third.state, response(3)).state, ask)._tag).toBe("Ignored")
  })

  it("tries every server, even if hints keep naming one that does not respond", () => {
    const client = made({ servers: ["s0", "s1", "s2"] })
    const timeout = { _tag: "Timer", timer: "retry" }
    const hint = { _tag: "Message", message: { _tag: "NotLeader", sequence: 1, leader: "s0" } }
    let { state } = client.start
    const tried = [ask, timeout, hint, timeout].map((event) => (state = reaction(client, state, event).state).server)
    expect(tried).toEqual(["s0", "s1", "s0", "s2"])
  })

  it("uses the configured retry timeout", () => {
    const client = made({ retryTimeout: 50 })
    expect(reaction(client, client.start.state, ask).commands[1]).toMatchObject({ after: 50 })
  })

  it.each([["retryTimeout", "the retryTimeout of a client"], ["numbers", "the numbers that a client reserves"]])(
    "rejects the option %s unless it is a positive integer",
    (option, named) => expect(() => made({ [option]: 0 })).toThrow(`${named} is 0; expected`),
  )
})
