import { describe, expect, it } from "vitest"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import {
  fifo,
  InvalidBudget,
  InvalidDefinition,
  type MessageOf,
  names,
  react,
  register,
  type StateOf,
} from "../../../src/index.ts"
import {
  InvalidReplicaSet,
  LeaseTooLong,
  longestLease,
  raftCluster,
  type RaftReads,
  raftServer,
  TimeoutTooShort,
} from "../../../src/replication/index.ts"
import { HandDriven } from "../hand-driven.ts"

const READ = { _tag: "Read" } as const
const write = (value: string) => ({ _tag: "Write", value }) as const

const definitionOf = (
  servers: ReadonlyArray<string>,
  terms?: { readonly [server: string]: number },
  requests = 9,
  options: Partial<Parameters<typeof raftCluster>[0]> = {},
) =>
  raftCluster({
    object: register("v0"),
    servers,
    ...terms !== undefined && { terms },
    clients: [1, 2].map(() => ({ operations: [READ, write("v1"), write("v2")], requests })),
    network: fifo(),
    ...basicRaft,
    ...options,
  }).definition

const cluster = (servers: number, options: Parameters<typeof definitionOf>[3] = {}) => {
  const { processes } = definitionOf(names("s", servers), undefined, 9, options)
  const run = new HandDriven({ processes })
  const ask = (client: string, operation: typeof READ | ReturnType<typeof write>) =>
    run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })
  return { answer: () => run.answers.at(-1), ask, run }
}

const isRead = ({ _tag }: { readonly _tag: string }) => _tag === "Read"

/** Three servers led by s1, with reads that bypass the log. */
const led = (reads: RaftReads) => {
  const made = cluster(3, { reads })
  for (const server of ["s2", "s3"]) made.run.states.get(server).isLoyal = false
  made.run.timeout("s1", "election")
  made.run.settle()
  return made
}

describe("a Raft cluster", () => {
  it.each([2, 3, 5])("of %i servers costs what its documentation says", (servers) => {
    const { answer, ask, run } = cluster(servers)
    run.timeout("s1", "election")
    expect(run.settle(() => run.states.get("s1").role._tag === "Leader")).toBe(2)
    const told = 2
    expect(run.sent).toBe(2 * (servers - 1) + (servers - 1) + told)
    expect(run.forced(names("s", servers))).toBe(servers)
    run.settle()
    for (
      const [operation, result] of [
        [write("v1"), { _tag: "WriteOk" }],
        [READ, {
          _tag: "ReadOk",
          value: "v1",
        }],
      ] as const
    ) {
      run.resetCosts()
      ask("c1", operation)
      expect(run.settle()).toBe(4)
      expect([answer(), run.sent, run.forced(names("s", servers))]).toEqual([result, 2 * servers, servers])
      expect(run.beforeReply.forced).toBe(2)
    }
  })

  it.each([2, 3, 5])(
    "of %i servers reads without a forced write, and under a lease without a confirmation round",
    (servers) => {
      const { answer, ask, run } = cluster(servers, { reads: { isRead, lease: 2 } })
      for (const server of names("s", servers)) if (server !== "s1") run.states.get(server).isLoyal = false
      run.timeout("s1", "election")
      run.settle()
      for (const [messages, delays] of [[2 * servers, 4], [2, 2]]) {
        run.resetCosts()
        ask("c1", READ)
        expect(run.settle()).toBe(delays)
        expect([answer(), run.sent, run.forced()]).toEqual([{ _tag: "ReadOk", value: "v0" }, messages, 0])
      }
      // A follower that granted the lease rejects votes until its own election timer fires.
      run.timeout("s2", "election")
      run.deliverAll(["s1"])
      expect(run.states.get("s2").role._tag).toBe("Candidate")
    },
  )

  it("overwrites an old leader's uncommitted entry, and executes the retried request once", () => {
    const { answer, ask, run } = cluster(3)
    run.timeout("s1", "election")
    run.settle()
    // The leader is partitioned: it appends the request, but cannot replicate it.
    ask("c1", write("v1"))
    run.deliver()
    run.inTransit = []
    expect(run.states.get("s1").log).toHaveLength(1)
    run.timeout("s2", "election")
    run.deliverAll(["s1"])
    // The client has learned of the new leader, and retried there.
    expect(answer()).toEqual({ _tag: "WriteOk" })
    ask("c2", write("v2"))
    run.deliverAll(["s1"])
    expect(run.states.get("s1").log).not.toEqual(run.states.get("s2").log)
    run.timeout("s2", "heartbeat")
    run.settle()
    expect(run.states.get("s1")).toMatchObject({ currentTerm: 2, role: { _tag: "Follower" }, commitIndex: 2 })
    for (const server of ["s1", "s3"]) expect(run.states.get(server).log).toEqual(run.states.get("s2").log)
    expect(run.states.get("s2").sessions.object).toBe("v2")
  })

  it("catches up a lagging follower by backtracking one entry at a time", () => {
    const { ask, run } = cluster(3)
    run.timeout("s1", "election")
    run.settle()
    for (const value of ["v1", "v2"]) {
      ask("c1", write(value))
      run.deliverAll(["s3"])
    }
    run.timeout("s2", "election")
    run.settle()
    // The new leader knows nothing of the follower's log, and starts at the end of its own.
    expect(run.states.get("s3").log).toEqual(run.states.get("s2").log)
    expect(run.states.get("s3").log).toHaveLength(2)
  })

  it("sends a lagging follower a snapshot that includes the client sessions", () => {
    const { ask, run } = cluster(3, { takesSnapshots: true })
    run.timeout("s1", "election")
    run.settle()
    for (const value of ["v1", "v2"]) {
      ask("c1", write(value))
      run.deliverAll(["s3"])
    }
    run.dispatch("s1", { _tag: "Input", input: "compact", args: {} })
    expect(run.states.get("s1")).toMatchObject({ log: [], snapshot: { lastIncludedIndex: 2, lastIncludedTerm: 1 } })
    run.timeout("s1", "heartbeat")
    run.settle()
    const { commitIndex, log, sessions } = run.states.get("s3")
    expect({ commitIndex, log, sessions }).toEqual({
      commitIndex: 2,
      log: [],
      sessions: { object: "v2", answers: { c1: { sequence: 2, result: { _tag: "WriteOk" } } } },
    })
    // The follower continues from the snapshot, even after a crash.
    ask("c2", write("v1"))
    run.settle()
    run.crash("s3")
    run.restart("s3")
    expect(run.states.get("s3")).toMatchObject({ commitIndex: 2, sessions: { object: "v2" } })
    expect(run.states.get("s3").log).toHaveLength(1)
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.states.get("s3").sessions).toEqual(run.states.get("s1").sessions)
  })

  it("changes its members one at a time", () => {
    const { ask, run } = cluster(3, { members: ["s1", "s2"], changes: 3 })
    const change = (server: string) => run.dispatch("s1", { _tag: "Input", input: "change", args: { server } })
    run.timeout("s1", "election")
    run.settle()
    expect(change("s3")).toBe(true)
    // The first change is not committed yet.
    expect(change("s2")).toBe(false)
    run.settle()
    expect(run.states.get("s3").log).toEqual(run.states.get("s1").log)
    // Two of three are a majority now.
    ask("c1", write("v1"))
    run.deliverAll(["s2"])
    expect(run.answers).toEqual([{ _tag: "WriteOk" }])
    // A leader that removes itself leads until the change is committed.
    expect(change("s1")).toBe(true)
    expect(run.states.get("s1").role._tag).toBe("Leader")
    run.settle()
    expect(run.states.get("s1").role._tag).toBe("Follower")
    run.timeout("s1", "election")
    expect([run.states.get("s1").currentTerm, run.inTransit]).toEqual([1, []])
    run.timeout("s2", "election")
    run.deliverAll(["s1"])
    expect(run.states.get("s2").role._tag).toBe("Leader")
  })

  it("elects a sole member immediately, and never removes it", () => {
    const { run } = cluster(1, { changes: 1 })
    run.timeout("s1", "election")
    expect(run.states.get("s1").role._tag).toBe("Leader")
    expect(run.dispatch("s1", { _tag: "Input", input: "change", args: { server: "s1" } })).toBe(false)
  })

  it("does not elect a candidate that lacks a committed entry", () => {
    const { ask, run } = cluster(3)
    run.timeout("s1", "election")
    run.settle()
    ask("c1", write("v1"))
    run.deliverAll(["s3"])
    run.timeout("s3", "election")
    run.settle()
    expect(run.states.get("s3").role._tag).toBe("Candidate")
    expect(run.states.get("s1").role._tag).toBe("Follower")
  })

  it("keeps term, vote and log across a crash, and reapplies the log", () => {
    const { ask, run } = cluster(3)
    run.timeout("s1", "election")
    run.settle()
    ask("c1", write("v1"))
    run.settle()
    const { currentTerm, log, votedFor } = run.states.get("s2")
    run.crash("s2")
    run.restart("s2")
    expect(run.states.get("s2")).toMatchObject({
      currentTerm,
      log,
      votedFor,
      commitIndex: 0,
      sessions: { object: "v0" },
    })
    run.timeout("s1", "heartbeat")
    run.settle()
    expect(run.states.get("s2")).toMatchObject({ commitIndex: 1, sessions: { object: "v1" } })
  })
})

describe("reads of a Raft cluster", () => {
  it("without a lease are each confirmed, and do not restrict voting", () => {
    const { ask, run } = led({ isRead })
    for (const client of ["c1", "c2", "c1"]) {
      run.resetCosts()
      ask(client, READ)
      run.settle()
      expect(run.sent).toBe(6)
    }
    expect(["s2", "s3"].map((server) => run.states.get(server).isLoyal)).toEqual([false, false])
  })

  it("are not confirmed by responses to an earlier round", () => {
    const { ask, run } = led({ isRead })
    ask("c1", READ)
    run.deliver()
    run.deliver()
    const early = run.inTransit
    expect(early.map(({ message }) => message._tag)).toEqual(["Confirmed", "Confirmed"])
    run.inTransit = []
    ask("c2", READ)
    run.deliver()
    const asked = run.inTransit
    run.inTransit = early
    run.settle()
    expect(run.replies.map(({ from }) => from)).toEqual(["c1"])
    run.inTransit = asked
    run.settle()
    expect(run.replies.map(({ from }) => from).toSorted()).toEqual(["c1", "c2"])
  })

  it("are confirmed again once the lease expires", () => {
    const { ask, run } = led({ isRead, lease: 1 })
    const cost = () => {
      run.resetCosts()
      ask("c1", READ)
      run.settle()
      return run.sent
    }
    expect([cost(), cost()]).toEqual([6, 2])
    expect(["s2", "s3"].map((server) => run.states.get(server).isLoyal)).toEqual([true, true])
    run.timeout("s1", "lease")
    expect(cost()).toBe(6)
  })
})

describe("a server of Raft", () => {
  const entry = (term: number, sequence: number) => ({
    term,
    request: { client: "c1", sequence, operation: write(`v${sequence}`) },
    members: null,
  })
  const after = (sequence: number) => ({
    object: `v${sequence}`,
    answers: sequence === 0 ? {} : { c1: { sequence, result: { _tag: "WriteOk" } } },
  })
  const snapshot = (lastIncludedIndex: number, lastIncludedTerm: number) => ({
    lastIncludedIndex,
    lastIncludedTerm,
    sessions: after(lastIncludedIndex),
    members: ["s1", "s2", "s3"],
  })
  const definition = {
    self: "s1",
    servers: ["s1", "s2", "s3"],
    clients: ["c1"],
    object: register("v0"),
    ...basicRaft,
    timing: { heartbeat: 1, election: 2, jitter: 0 },
  }
  const server = raftServer(definition)
  type Server = StateOf<typeof server>
  const told = (state: Partial<Server>, message: MessageOf<typeof server>, from = "s2") => {
    const before = { ...server.start.state, currentTerm: 3, ...state } as Server
    const reaction = react("s1", server, before, { _tag: "Message", message }, { now: 0, from })
    if (reaction._tag !== "Next") throw new Error(`it does nothing: ${reaction._tag}`)
    const sent = reaction.commands.flatMap((command) => command._tag === "Send" ? [command.message] : [])
    return { before, state: reaction.state, sent, commands: reaction.commands }
  }
  const heartbeat = {
    _tag: "AppendEntries",
    term: 3,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  } as const

  describe("in a cluster of five", () => {
    const servers = names("s", 5)
    const isRead = ({ _tag }: { readonly _tag: string }) => _tag === "Read"
    const member = raftServer({ ...definition, servers, reads: { isRead }, changes: 1 })
    const others = (index: number) => Object.fromEntries(servers.slice(1).map((name) => [name, index]))
    const leader = { _tag: "Leader", nextIndex: others(1), matchIndex: others(0), reads: [], lease: "over" } as const
    const read = { client: "c1", sequence: 1, operation: READ }
    const asked = { ...leader, asked: 1, confirmed: ["s1"], reads: [read] }
    const reacts = (state: Partial<Server>, message: MessageOf<typeof server>, from = "s2") => {
      const before = { ...member.start.state, currentTerm: 3, ...state } as Server
      return react("s1", member, before, { _tag: "Message", message }, { now: 0, from })
    }

    it("counts a duplicate vote once", () => {
      const role = { _tag: "Candidate", votes: ["s1", "s2"] } as const
      expect(reacts({ role }, { _tag: "Vote", term: 3, voteGranted: true })._tag).toBe("Ignored")
      expect(reacts({ role }, { _tag: "Vote", term: 3, voteGranted: true }, "s3"))
        .toMatchObject({ state: { role: { _tag: "Leader" } } })
    })

    it("ignores read confirmations that are duplicates or from an earlier term", () => {
      const role = { ...asked, confirmed: ["s1", "s2"] }
      expect(reacts({ role }, { _tag: "Confirmed", term: 3, asked: 1 })._tag).toBe("Ignored")
      expect(reacts({ role }, { _tag: "Confirmed", term: 2, asked: 1 }, "s3")._tag).toBe("Ignored")
      expect(reacts({ role }, { _tag: "Confirmed", term: 3, asked: 1 }, "s3"))
        .toMatchObject({ commands: [{ _tag: "Send", to: "c1" }] })
    })

    it("ignores an acknowledgement from an earlier term", () => {
      const role = { ...leader, asked: 0, confirmed: [] }
      const log = [entry(2, 1), entry(3, 2)]
      expect(reacts({ role, log }, { _tag: "Appended", term: 2, success: true, index: 2 })._tag).toBe("Ignored")
      expect(reacts({ role, log }, { _tag: "Appended", term: 3, success: true, index: 2 }))
        .toMatchObject({ state: { role: { matchIndex: { s2: 2 } } } })
    })

    it("does not lower nextIndex or matchIndex for a stale response", () => {
      const role = { ...leader, asked: 0, confirmed: [], nextIndex: others(4), matchIndex: { ...others(0), s2: 3 } }
      const state = { role, log: [entry(3, 1), entry(3, 2), entry(3, 3), entry(3, 4)] }
      const appended = { _tag: "Appended", term: 3 } as const
      for (const index of [2, 3]) expect(reacts(state, { ...appended, success: true, index })._tag).toBe("Ignored")
      for (const index of [2, 4]) {
        expect(reacts(state, { ...appended, success: false, index }, "s3")._tag).toBe("Ignored")
      }
      expect(reacts(state, { ...appended, success: false, index: 3 }, "s3"))
        .toMatchObject({ state: { role: { nextIndex: { s3: 3 } } } })
    })

    it("treats its lease as expired when the timer is due but has not fired", () => {
      const leased = raftServer({ ...definition, servers, reads: { isRead, lease: 2 } })
      const late = (role: Server["role"], message: MessageOf<typeof server>, from: string) => {
        const before = { ...leased.start.state, currentTerm: 3, log: [entry(3, 1)], commitIndex: 1, role }
        return react("s1", leased, before, { _tag: "Message", message }, { now: 0, from, isDue: () => true })
      }
      const request = { _tag: "Request", view: 3, sequence: 2, operation: READ } as const
      expect(late({ ...asked, reads: [], lease: "held" }, request, "c1"))
        .toMatchObject({ state: { role: { asked: 2, lease: "asked" } } })
      expect(
        late({ ...asked, confirmed: ["s1", "s2"], lease: "asked" }, { _tag: "Confirmed", term: 3, asked: 1 }, "s3"),
      )
        .toMatchObject({ state: { role: { reads: [], lease: "over" } } })
    })

    it("rejects membership changes until it has committed an entry of its own term", () => {
      const role = { ...leader, asked: 0, confirmed: [] }
      const log = [entry(2, 1), entry(3, 2)]
      const change = (commitIndex: number) => {
        const before = { ...member.start.state, currentTerm: 3, role, log, commitIndex } as Server
        return react("s1", member, before, { _tag: "Input", input: "change", args: { server: "s5" } }, { now: 0 })
      }
      expect(change(1)._tag).toBe("Ignored")
      expect(change(2)).toMatchObject({ state: { log: [...log, { term: 3, members: ["s1", "s2", "s3", "s4"] }] } })
    })
  })

  it("sends a heartbeat every tick by default", () => {
    const alone = raftServer({ self: "s1", servers: ["s1"], clients: [], object: register("v0") })
    const reaction = react("s1", alone, alone.start.state, { _tag: "Timer", timer: "election" }, { now: 0 })
    expect(reaction).toMatchObject({ state: { role: { _tag: "Leader" } } })
    expect(reaction._tag === "Next" && reaction.commands)
      .toContainEqual({ _tag: "SetTimer", timer: "heartbeat", after: 1 })
  })

  it("has no change or compact input by default", () => {
    expect(server.inputs).toEqual({})
    expect(server.start.commands).toEqual([{ _tag: "SetTimer", timer: "election", after: 2 }])
  })

  it("is exhausted if it is not the leader and has used up its terms", () => {
    const { exhausted, start: { state } } = raftServer({ ...definition, terms: 2 })
    const isExhausted = (currentTerm: number, role: Server["role"]) => exhausted?.({ ...state, currentTerm, role })
    expect([1, 2, 3].map((term) => isExhausted(term, { _tag: "Follower" }))).toEqual([false, true, true])
    const leader = led({ isRead }).run.states.get("s1").role
    expect(isExhausted(2, leader)).toBe(false)
    // A server that may never campaign is never exhausted.
    expect(raftServer({ ...definition, terms: 0 }).exhausted?.(state)).toBe(false)
    expect(raftServer({ ...definition, terms: 1 }).exhausted?.({ ...state, currentTerm: 1 })).toBe(true)
  })

  it("compares candidates' logs by last term before length", () => {
    const log = [entry(1, 1), entry(2, 2)]
    const candidate = (lastLogTerm: number, lastLogIndex: number) =>
      ({ _tag: "RequestVote", term: 3, lastLogTerm, lastLogIndex }) as const
    expect(told({ log }, candidate(2, 2))).toMatchObject({
      sent: [{ _tag: "Vote", term: 3, voteGranted: true }],
      // Granting a vote resets the election timer.
      commands: [{ _tag: "Send" }, { _tag: "SetTimer", timer: "election" }],
    })
    expect(told({ log }, candidate(3, 1)).sent).toHaveLength(1)
    expect(() => told({ log }, candidate(1, 3))).toThrow("it does nothing")
    expect(() => told({ log }, candidate(2, 1))).toThrow("it does nothing")
  })

  it("abandons its candidacy on a heartbeat of its term", () => {
    const role = { _tag: "Candidate", votes: ["s1"] } as const
    expect(told({ role }, heartbeat)).toMatchObject({ state: { role: { _tag: "Follower" } } })
  })

  it("rejects entries if its previous entry has a different term, earlier or later", () => {
    for (const [own, term] of [[1, 2], [2, 1]] as const) {
      const entries = [entry(3, 2)]
      const message = { ...heartbeat, prevLogIndex: 1, prevLogTerm: term, entries }
      expect(told({ log: [entry(own, 1)] }, message)).toMatchObject({
        state: { log: [entry(own, 1)] },
        sent: [{ _tag: "Appended", term: 3, success: false, index: 1 }],
      })
    }
  })

  it("truncates its log at the first conflict, and only then", () => {
    const log = [entry(1, 1), entry(2, 2), entry(2, 3)]
    const given = (...entries: typeof log) => told({ log }, { ...heartbeat, entries }).state.log
    expect(given(entry(1, 1), entry(1, 2))).toEqual([entry(1, 1), entry(1, 2)])
    expect(given(entry(1, 1), entry(3, 2))).toEqual([entry(1, 1), entry(3, 2)])
    expect(given(entry(1, 1), entry(2, 2))).toEqual(log)
  })

  it("indexes its log correctly after a snapshot", () => {
    const state = { snapshot: snapshot(2, 1), commitIndex: 2, sessions: after(2), log: [entry(2, 3), entry(2, 4)] }
    // It applies only the committed entries.
    expect(told(state, { ...heartbeat, prevLogIndex: 4, prevLogTerm: 2, leaderCommit: 3 }))
      .toMatchObject({ state: { commitIndex: 3, sessions: after(3), log: state.log } })
    // Retransmitted entries that the snapshot covers count as matching.
    for (const prevLogIndex of [0, 1, 2]) {
      const entries = [entry(1, 1), entry(1, 2), entry(2, 3), entry(3, 4)].slice(prevLogIndex)
      const message = { ...heartbeat, prevLogIndex, prevLogTerm: prevLogIndex === 0 ? 0 : 1, entries }
      expect(told(state, message)).toMatchObject({
        state: { log: [entry(2, 3), entry(3, 4)] },
        sent: [{ _tag: "Appended", success: true, index: 4 }],
      })
    }
  })

  it("rejects a snapshot from an earlier term", () => {
    const { before, sent, state } = told({}, { _tag: "InstallSnapshot", term: 2, snapshot: snapshot(2, 1) })
    expect([sent, state]).toEqual([[{ _tag: "Appended", term: 3, success: false, index: 0 }], before])
  })

  it("installs a newer snapshot, and keeps its later entries only if its log matches", () => {
    const install = { _tag: "InstallSnapshot", term: 3, snapshot: snapshot(2, 2) } as const
    const rest = (...log: Server["log"]) => {
      const { sent, state } = told({ log }, install)
      expect(sent).toEqual([{ _tag: "Appended", term: 3, success: true, index: 2 }])
      expect(state).toMatchObject({ snapshot: install.snapshot, commitIndex: 2, sessions: after(2) })
      return state.log
    }
    expect(rest(entry(1, 1), entry(2, 2), entry(2, 3))).toEqual([entry(2, 3)])
    expect(rest(entry(1, 1), entry(2, 2), entry(3, 3))).toEqual([entry(3, 3)])
    expect(rest(entry(1, 1), entry(1, 2), entry(1, 3))).toEqual([])
    expect(rest(entry(1, 1), entry(3, 2), entry(3, 3))).toEqual([])
  })

  it("acknowledges an outdated snapshot without installing it", () => {
    for (const commitIndex of [2, 3]) {
      const log = [entry(1, 1), entry(2, 2), entry(2, 3)]
      const own = { log, commitIndex, sessions: after(commitIndex) }
      const { sent, state } = told(own, { _tag: "InstallSnapshot", term: 3, snapshot: snapshot(2, 2) })
      expect(sent).toEqual([{ _tag: "Appended", term: 3, success: true, index: 2 }])
      expect(state).toMatchObject(own)
    }
  })

  it("stores the committed configuration in a snapshot, not a pending one", () => {
    const { run } = cluster(3, { members: ["s1", "s2"], changes: 3, takesSnapshots: true })
    const happens = (input: string, args: object) => run.dispatch("s1", { _tag: "Input", input, args: { ...args } })
    run.timeout("s1", "election")
    run.settle()
    happens("change", { server: "s3" })
    run.settle()
    happens("change", { server: "s2" })
    happens("compact", {})
    expect(run.states.get("s1")).toMatchObject({
      snapshot: { lastIncludedIndex: 2, members: ["s1", "s2", "s3"] },
      log: [{ members: ["s1", "s3"] }],
    })
    run.settle()
    happens("compact", {})
    expect(run.states.get("s1")).toMatchObject({ snapshot: { lastIncludedIndex: 3, members: ["s1", "s3"] }, log: [] })
  })
})

describe("the timing of a Raft cluster", () => {
  it("follows the timing option", () => {
    const timers = (options: Parameters<typeof cluster>[1]) => {
      const { run } = cluster(3, options)
      run.timeout("s1", "election")
      run.settle()
      return [run.after.get("s1: heartbeat"), run.after.get("s2: election")]
    }
    expect(timers({})).toEqual([1, expect.toBeOneOf([2, 3])])
    expect(timers({ timing: { heartbeat: 3, election: 9, jitter: 0 } })).toEqual([3, 9])
  })
})

describe("a Raft cluster rejects", () => {
  it.each([
    [["s1", "s2", "s1"], undefined, "s1 is in the replica set twice; give each server a unique name"],
    [["s1", "s2"], { s3: 1 }, "there is no replica s3; expected one of: s1, s2"],
    [[], undefined, "the first view has no members; give at least one"],
  ])("the servers %j with the terms %j", (servers, terms, message) => {
    expect(() => definitionOf(servers, terms)).toThrow(new InvalidReplicaSet({ reason: message }))
  })

  it("a too short election timeout, and a too long lease", () => {
    const creating = (options: Parameters<typeof definitionOf>[3]) => () => definitionOf(["s1"], {}, 1, options)
    expect(creating({ timing: { heartbeat: 3, election: 3 } }))
      .toThrow(new TimeoutTooShort({ period: 3, timeout: 3, least: 4 }))
    const reads = { isRead: () => true, lease: 6 }
    const clock = { rate: { min: 1, max: 2 } }
    const timing = { heartbeat: 2, election: 10 }
    expect(creating({ reads, timing, clock })).toThrow(new LeaseTooLong({ lease: 6, election: 10, longest: 5 }))
    expect(creating({ reads, timing, clock })).toThrow("give a lease of at most 5, or set allowUnsafeTiming")
    expect(longestLease(11, { rate: { min: 9, max: 10 } })).toBe(9)
    expect(longestLease(150, { rate: { min: 99, max: 100 } })).toBe(148)
    // The same clocks, described in a finer unit, allow the same lease.
    for (const unit of [1, 2, 7, 100]) expect(longestLease(11, { rate: { min: unit, max: 2 * unit } })).toBe(5)
    expect(longestLease(1, {})).toBe(1)
    expect(() => longestLease(0, {})).toThrow(InvalidDefinition)
    expect(longestLease(10, clock)).toBe(5)
    expect(creating({ reads, timing, clock, allowUnsafeTiming: true })).not.toThrow()
  })

  it.each([
    [["s1", "s4"], "there is no replica s4; expected one of: s1, s2, s3"],
    [["s1", "s1"], "s1 is in the replica set twice; give each server a unique name"],
    [[], "the first view has no members; give at least one"],
  ])("the members %j", (members, message) => {
    expect(() => definitionOf(names("s", 3), {}, 1, { members })).toThrow(new InvalidReplicaSet({ reason: message }))
  })

  it("an invalid budget of terms or requests", () => {
    expect(() => definitionOf(["s1"], { s1: -1 })).toThrow(InvalidBudget)
    expect(() => definitionOf(["s1"], {}, 0.5)).toThrow(InvalidBudget)
  })
})
