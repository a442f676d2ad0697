import { describe, expect, it } from "vitest"
import { counter } from "../../../spec/consensus/multi-paxos.ts"
import {
  type LogEntry,
  majority,
  multiPaxosClient,
  multiPaxosServer,
  type SlotVote,
} from "../../../src/consensus/index.ts"
import { withVotes } from "../../../src/consensus/multi-paxos/acceptor.ts"
import { InvalidBudget, named, names, register } from "../../../src/index.ts"
import { HandDriven } from "../hand-driven.ts"

const cluster = (servers: number, clients: number) => {
  const members = names("s", servers)
  const quorums = majority(members)
  return new HandDriven({
    processes: [
      ...members.map((self) => named(self, multiPaxosServer({ self, quorums, object: counter }))),
      ...names("c", clients).map((name) =>
        named(name, multiPaxosClient({ servers: members, operations: ["increment"] }))
      ),
    ],
  })
}

const ask = (run: HandDriven, client: string) =>
  run.dispatch(client, { _tag: "Input", input: "ask", args: { operation: "increment" } })

const operation = (client: string, sequence = 1): LogEntry => ({
  _tag: "Operation",
  client,
  sequence,
  operation: "increment",
})
const noop: LogEntry = { _tag: "Noop" }

const log = (run: HandDriven, server: string): ReadonlyArray<LogEntry> => run.states.get(server).log

describe("Multi-Paxos", () => {
  it.each([1, 3, 5])(
    "costs 4 delays, 3 (n - 1) messages and 2 n forced writes per request, with %i servers and a stable leader",
    (servers) => {
      const run = cluster(servers, 1)
      const forced = () => new Set(names("s", servers).map((name) => run.costs(name).forced))
      run.timeout("s1", "election")
      expect(run.settle()).toBe(servers === 1 ? 0 : 2)
      expect(run.sent).toBe(2 * (servers - 1))
      expect(forced()).toEqual(new Set([1]))
      expect(run.forcedBefore("s1")).toBe(servers === 1 ? 1 : 2)
      for (let request = 1; request <= 3; request++) {
        run.resetCosts()
        ask(run, "c1")
        // A single server needs no round of votes.
        expect(run.settle(() => run.replies.length === request)).toBe(servers === 1 ? 2 : 4)
        run.settle()
        // The request goes to all servers, because the client does not know the leader.
        expect(run.sent).toBe(servers + 1 + 3 * (servers - 1))
        // Each server forces a vote and a log entry; a single server does both in one write. The client forces its
        // request.
        expect([forced(), run.costs("c1").forced]).toEqual([new Set([servers === 1 ? 1 : 2]), 1])
        expect(run.beforeReply.forced).toBe(servers === 1 ? 2 : 4)
      }
      expect(run.answers).toEqual([1, 2, 3])
      for (const server of names("s", servers)) {
        expect(log(run, server)).toEqual([operation("c1", 1), operation("c1", 2), operation("c1", 3)])
        expect(run.states.get(server).applied.object).toBe(3)
      }
    },
  )

  it("fills a gap with a no-op when the leader changes", () => {
    const run = cluster(3, 2)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    ask(run, "c2")
    run.deliver(({ to }) => to !== "s1")
    // Only the second proposal reaches s2, and then s1 is partitioned away.
    run.deliver(({ message, to }) => to === "s3" || (message as { readonly slot?: number }).slot === 0)
    run.inTransit = []
    run.timeout("s2", "election")
    run.deliverAll(({ from, to }) => from === "s1" || to === "s1")
    expect(log(run, "s2")).toEqual([noop, operation("c2")])
    run.timeout("c1", "retry")
    run.settle()
    expect(log(run, "s1")).toEqual([])
    run.timeout("s2", "heartbeat")
    run.settle()
    for (const server of names("s", 3)) {
      expect(log(run, server)).toEqual([noop, operation("c2"), operation("c1")])
    }
    expect(run.replies).toEqual([{ from: "c2", value: 1 }, { from: "c1", value: 2 }])
  })

  it("applies a duplicated log entry once, and repeats a lost response", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    // The response is lost.
    for (let delay = 0; delay < 4; delay++) run.deliver(({ to }) => to === "c1")
    expect(run.replies).toEqual([])
    run.timeout("s2", "election")
    run.settle()
    run.timeout("c1", "retry")
    run.settle()
    expect(run.replies).toEqual([{ from: "c1", value: 1 }])
    const again = { slot: 1, entry: operation("c1") }
    run.dispatch("s3", { _tag: "Message", message: { _tag: "Chosen", ...again } }, "s2")
    expect(log(run, "s3").length).toBe(2)
    expect(run.states.get("s3").applied.object).toBe(1)
  })

  it("resends a client's request after a crash, and returns the same result", () => {
    const run = cluster(3, 1)
    run.crash("c1")
    run.restart("c1")
    expect(run.inTransit).toEqual([])
    run.timeout("s1", "election")
    run.settle()
    const results = () => run.answers
    ask(run, "c1")
    // The request is lost.
    run.inTransit = []
    run.crash("c1")
    run.restart("c1")
    run.settle()
    expect(results()).toEqual([1])
    run.crash("c1")
    run.restart("c1")
    expect(run.timers).toContain("c1: retry")
    // The client ignores new operations while a request is outstanding.
    ask(run, "c1")
    run.settle()
    expect(results()).toEqual([1, 1])
    expect(run.timers).not.toContain("c1: retry")
    ask(run, "c1")
    run.settle()
    expect(results()).toEqual([1, 1, 2])
    expect(log(run, "s3")).toEqual([operation("c1", 1), operation("c1", 2)])
  })

  it("replies once per request, despite duplicate responses", () => {
    const run = cluster(3, 1)
    const response = { _tag: "Response", sequence: 1, result: 1 } as const
    const answered = () => run.dispatch("c1", { _tag: "Message", message: response }, "s1")
    answered()
    ask(run, "c1")
    answered()
    answered()
    expect(run.replies).toEqual([{ from: "c1", value: 1 }])
    ask(run, "c1")
    answered()
    expect(run.replies.length).toBe(1)
  })

  it("announces a chosen entry after the leader crashes and is re-elected", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    run.settle(() => log(run, "s1").length === 1)
    // The crash loses the response and the Chosen messages.
    run.inTransit = []
    run.crash("s1")
    run.restart("s1")
    run.timeout("s1", "election")
    run.settle()
    run.timeout("c1", "retry")
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.replies).toEqual([{ from: "c1", value: 1 }])
    for (const server of names("s", 3)) expect(log(run, server)).toEqual([operation("c1")])
  })

  it("applies every chosen entry after a restart of all servers, without a new request", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    run.settle(() => run.states.get("s2").votes.length === 1)
    run.inTransit = []
    for (const server of names("s", 3)) {
      run.crash(server)
      run.restart(server)
      expect(log(run, server)).toEqual([])
    }
    run.timeout("s3", "election")
    run.settle()
    expect(names("s", 3).map((server) => run.states.get(server).applied.object)).toEqual([1, 1, 1])
  })

  it("applies chosen entries in slot order", () => {
    const run = cluster(3, 1)
    const chosen = (slot: number, entry: LogEntry) =>
      run.dispatch("s3", { _tag: "Message", message: { _tag: "Chosen", slot, entry } as never }, "s1")
    chosen(2, operation("c1", 2))
    chosen(1, noop)
    expect(log(run, "s3")).toEqual([])
    chosen(0, operation("c1", 1))
    expect(log(run, "s3")).toEqual([operation("c1", 1), noop, operation("c1", 2)])
  })

  it("rebuilds the object from the log after a crash", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    run.settle()
    const before = run.states.get("s2")
    run.crash("s2")
    run.restart("s2")
    expect(run.states.get("s2")).toEqual(before)
  })

  it("gives a candidate a ballot above all that it has seen", () => {
    const run = cluster(3, 1)
    for (const server of ["s1", "s3", "s1"]) {
      run.timeout(server, "election")
      run.settle()
    }
    expect(run.states.get("s2").promised).toBe(3)
    expect(run.states.get("s1").role._tag).toBe("Leader")
    expect(run.states.get("s3").role._tag).toBe("Follower")
  })

  it("makes a preempted leader step down, and retry above the ballot of the nack", () => {
    const run = cluster(3, 0)
    run.timeout("s1", "election")
    run.settle()
    const prepare = { _tag: "Prepare", ballot: 32, slot: 0 } as const
    run.dispatch("s2", { _tag: "Message", message: prepare }, "s3")
    run.inTransit = []
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.states.get("s1")).toMatchObject({ promised: 32, role: { _tag: "Follower" } })
    run.timeout("s1", "election")
    expect(run.inTransit[0]?.message).toEqual({ _tag: "Prepare", ballot: 33, slot: 0 })
    expect(run.timers).toContain("s1: heartbeat")
  })

  it("ignores a stale nack, and never lowers a promise", () => {
    const run = cluster(3, 0)
    for (const ballot of [0, 3]) {
      run.timeout("s1", "election")
      run.settle()
      expect(run.states.get("s1").promised).toBe(ballot)
      run.dispatch("s1", { _tag: "Message", message: { _tag: "Preempted", ballot: ballot + 1 } as never }, "s2")
    }
    run.timeout("s1", "election")
    run.settle()
    const before = run.states.get("s1")
    expect(before).toMatchObject({ promised: 6, role: { _tag: "Leader" } })
    for (const ballot of [4, 6]) {
      run.dispatch("s1", { _tag: "Message", message: { _tag: "Preempted", ballot } as never }, "s3")
      expect(run.states.get("s1")).toEqual(before)
    }
  })

  it("retransmits Prepare when promises are lost", () => {
    const run = cluster(3, 0)
    run.timeout("s1", "election")
    run.deliver()
    // All promises are lost.
    run.inTransit = []
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.states.get("s1").role).toMatchObject({ _tag: "Leader", ballot: 0 })
  })

  it("includes in a promise only the votes from the candidate's first unknown slot onwards", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    for (let request = 1; request <= 2; request++) {
      ask(run, "c1")
      run.settle()
    }
    run.inTransit = []
    const promised = (slot: number) => {
      const prepare = { _tag: "Prepare", ballot: 5 + 3 * slot, slot } as const
      run.dispatch("s2", { _tag: "Message", message: prepare }, "s3")
      return run.inTransit.splice(0).flatMap(({ message }: any) => message.votes.map((vote: SlotVote) => vote.slot))
    }
    expect([0, 1, 2].map(promised)).toEqual([[0, 1], [1], []])
  })

  /** Delivers a message from one server to another. */
  const deliver = (run: HandDriven, to: string, from: string, message: object) =>
    run.dispatch(to, { _tag: "Message", message: message as never }, from)
  const accepts = (run: HandDriven) =>
    run.inTransit.flatMap(({ message, to }: any) => message._tag === "Accept" && to === "s2" ? [message] : [])

  it("resets a follower's election timer on each heartbeat", () => {
    const run = cluster(3, 1)
    run.timeout("s1", "election")
    run.settle()
    ask(run, "c1")
    run.settle()
    run.timers.delete("s2: election")
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.timers).toContain("s2: election")
  })

  it("re-proposes reported votes, and skips slots that are known to be chosen", () => {
    const run = cluster(3, 0)
    deliver(run, "s1", "s3", { _tag: "Chosen", slot: 1, entry: noop })
    run.timeout("s1", "election")
    const votes = [0, 2].map((slot) => ({ slot, ballot: -1, entry: operation("c1", slot + 1) }))
    deliver(run, "s1", "s2", { _tag: "Promise", ballot: 0, votes })
    expect(accepts(run).map(({ entry, slot }) => [slot, entry])).toEqual([
      [0, operation("c1", 1)],
      [2, operation("c1", 3)],
    ])
  })

  it("counts no vote that was cast in an earlier ballot of the same leader", () => {
    const run = cluster(3, 1)
    for (const ballot of [0, 3]) {
      run.timeout("s1", "election")
      deliver(run, "s1", "s2", { _tag: "Promise", ballot, votes: [] })
      if (ballot > 0) break
      run.crash("s1")
      run.restart("s1")
    }
    ask(run, "c1")
    run.deliver(({ to }) => to !== "s1")
    deliver(run, "s1", "s2", { _tag: "Accepted", ballot: 0, slot: 0 })
    expect(log(run, "s1")).toEqual([])
    deliver(run, "s1", "s2", { _tag: "Accepted", ballot: 3, slot: 0 })
    expect(log(run, "s1")).toEqual([operation("c1")])
  })

  it("keeps the higher-ballot vote for a slot, in either order of arrival", () => {
    const low: SlotVote = { slot: 0, ballot: 1, entry: operation("c1") }
    const high: SlotVote = { slot: 0, ballot: 4, entry: operation("c2") }
    const other: SlotVote = { slot: 1, ballot: 2, entry: noop }
    expect(withVotes([low, other], [high])).toEqual([high, other])
    expect(withVotes([high], [other, low])).toEqual([high, other])
  })

  it.each([0, NaN])("rejects batchBytes = %s", (batchBytes) => {
    expect(() => multiPaxosServer({ self: "s1", quorums: majority(["s1"]), object: counter, batchBytes }))
      .toThrow(`batchBytes is ${batchBytes}; give a positive number`)
  })

  it("rejects a budget that is not a natural number", () => {
    const quorums = majority(["s1"])
    expect(() => multiPaxosServer({ self: "s1", quorums, object: register(0), rounds: 0.5 })).toThrow(InvalidBudget)
    expect(() => multiPaxosClient({ servers: ["s1"], operations: [], requests: -1 })).toThrow(InvalidBudget)
  })
})
