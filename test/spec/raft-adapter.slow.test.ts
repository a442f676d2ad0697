import { Struct } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Random } from "../../model-check/engine/walk/random.ts"
import { randomSteps } from "../../model-check/proof/checking/random-runs.ts"
import { anyClient, definitions, type Message, withAnyBatches } from "../../spec/replication/raft-cluster/adapter.ts"
import { isServedAsRead } from "../../src/history/failed-operation.ts"
import { named, range, react, recovered } from "../../src/index.ts"
import { raftServer } from "../../src/replication/index.ts"
import * as flow from "../../src/replication/raft-cluster/flow-control.ts"
import { membersOf } from "../../src/replication/raft-cluster/members.ts"
import { type Settings, settingsOf } from "../../src/replication/raft-cluster/options.ts"
import { progressOf, withProgress } from "../../src/replication/raft-cluster/progress.ts"
import { reconfirmReads } from "../../src/replication/raft-cluster/reads.ts"
import { applyRequest } from "../../src/replication/raft-cluster/state-machine.ts"
import type { State, Step } from "../../src/replication/raft-cluster/state.ts"
import { resetElectionTimer } from "../../src/replication/raft-cluster/timers.ts"
import { responseTo } from "../../src/replication/sessions.ts"
import { fitting } from "../../src/system/process/message-size.ts"
import type { AnyProcess, Event, Reaction } from "../../src/system/process/process.ts"
import type { ProofInstance } from "../../src/system/proof/instance.ts"
import { resolveSettings } from "../../src/system/rules/settings.ts"
import { reaching } from "../support/reaching.ts"

const servers = ["s1", "s2", "s3"]
const object = { initial: null, apply: (_: unknown, operation: any) => [operation, null] as const }

const sendsOf = (reaction: Reaction<unknown>) =>
  (reaction._tag === "Next" ? reaction.commands : []).filter((command) => command._tag === "Send")

/** The part of a function's result that is in the proof's focus, which has no `AppendEntries` and no `Response`. */
const tracked = (result: State | Step | boolean) => {
  if (typeof result === "boolean") return result
  const [state, sends] = "commands" in result ? [result.state, sendsOf(result)] : [result, []]
  return {
    ...Struct.omit(state, ["sessions"]),
    role: Object.entries(state.role).filter(([field]) => ["_tag", "votes", "matchIndex"].includes(field)),
    sends: sends.filter(({ message }) => !["AppendEntries", "Response"].includes(message._tag)),
  }
}

/** The calls of defined functions that a server's handlers could make in a state. */
const callsIn = (settings: Settings, state: State): ReadonlyArray<readonly [Function, ...ReadonlyArray<unknown>]> => {
  const { role } = state
  const followers = servers.filter((name) => name !== settings.self)
  return [
    [isServedAsRead, settings.isRead, 1],
    [applyRequest, settings, state, { client: "c1", sequence: state.log.length, operation: 1 }],
    ...[resetElectionTimer, reconfirmReads, flow.sendHeartbeats].map((call) => [call, settings, state] as const),
    ...role._tag !== "Leader" ? [] : followers.flatMap((follower) => {
      const progress = progressOf(state, role, follower)
      // The proof trusts these functions to store the `matchIndex` that they are given, whatever it is.
      const given = [0, 1, progress.matchIndex].map((matchIndex) => ({ ...progress, matchIndex }))
      return [
        [flow.sendMore, settings, state, follower] as const,
        [flow.fillWindow, settings, state, progress] as const,
        ...given.flatMap((one) =>
          [
            [withProgress, state, one],
            [flow.sendProbe, settings, state, one],
            [flow.sendFromNextIndex, settings, state, one],
          ] as const
        ),
      ]
    }),
  ]
}

it.each([
  ["the default limits", {}],
  ["small batches", { batchEntries: 2, batchBytes: 150, batchesInFlight: 2 }],
])(
  "the adapted server takes every step of a deployed one with %s, and can send each of its batches",
  async (_, limits) => {
    const options = { object, servers, limits, takesSnapshots: false } as const
    const optionsOf = (self: string) => ({ ...options, self, clients: [] })
    const deployed = new Map<string, AnyProcess>(servers.map((self) => [self, raftServer(optionsOf(self))]))
    const processes = [...deployed, ["c1", anyClient(servers, ["a", "b"], range(0, 20))] as const]
      .map(([name, process]) => named(name, process))
    const instance: ProofInstance = { system: { processes }, values: {}, unknowns: [], fixed: [], statements: {} }
    const adapted = new Map(servers.map((self) => [self, withAnyBatches(optionsOf(self), range(0, 150))]))
    const { rules } = resolveSettings("raftServer", options, ["unbounded", 0])
    for (const [name, { start }] of adapted) {
      expect(deployed.get(name)).toMatchObject({ start })
      expect(deployed.get(name)!.inputs).toEqual({})
    }

    // The definition of `fitting` has a test of its own, and the result of `responseTo` only becomes a `Response`.
    const compared = new Set<Function>([fitting, responseTo])
    const seen = { laterBatch: 0, laterTerm: 0, rejection: 0, commit: 0, restart: 0, longerLog: 0, hint: 0, resend: 0 }

    /** Expects that the adapted server can send each batch of a step, which it cannot unless that starts within its log. */
    const expectBatches = (name: string, step: Step) => {
      for (const { message, to } of sendsOf(step)) {
        if (message._tag !== "AppendEntries") continue
        const { entries, prevLogIndex, prevLogTerm, term } = message as Extract<Message, { _tag: "AppendEntries" }>
        const args = { to, after: prevLogIndex, count: entries.length }
        const input = { _tag: "Input", input: "replicate", args } as const
        expect(sendsOf(react(name, adapted.get(name)!, step.state, input, { now: 0 })))
          .toEqual([{ _tag: "Send", to, message: { ...message, _tag: "Batch" } }])
        seen.laterBatch += Number(args.after > 0 && args.count > 0)
        seen.laterTerm += Number(args.after > 0 && prevLogTerm < term)
      }
    }

    /** Random runs rarely make logs diverge. So a leader repairs a follower all of whose entries conflict with its own. */
    const expectRepair = (name: string, heartbeats: Step, length: number) => {
      const other = servers.find((one) => one !== name)!
      const log = range(1, length).map(() => ({ term: 0, request: null, members: null }))
      const follower = { ...heartbeats.state, role: { _tag: "Follower" }, commitIndex: 0, log } as State
      const states = new Map([[name, heartbeats.state], [other, follower]])
      const pending = sendsOf(heartbeats).map((sent) => [name, sent] as const)
      for (const [from, { message, to }] of pending) {
        expect(pending.length).toBeLessThan(1_000)
        if (!states.has(to)) continue
        const step = react(to, deployed.get(to)!, states.get(to), { _tag: "Message", message }, { now: 0, from })
        if (step._tag !== "Next") continue
        expectBatches(to, step as Step)
        states.set(to, step.state as State)
        pending.push(...sendsOf(step).map((sent) => [to, sent] as const))
        const { entries = [], lastLogIndex, success } = message as any
        seen.longerLog += Number(success === false && length > heartbeats.state.log.length)
        seen.hint += Number(lastLogIndex !== undefined)
        seen.resend += Number(entries.length > 0)
      }
    }

    const agrees = fc.property(fc.noShrink(fc.nat()), (seed) => {
      for (const [before, { event, from, process: name }] of randomSteps(instance, new Random(seed)).take(150)) {
        const process = adapted.get(name)
        if (process === undefined || event._tag === "Tick") continue
        const state = (event._tag === "Restart" ? recovered(process, before.state[name]) : before.state[name]) as State
        const own: Event = event._tag === "Message" && event.message._tag === "AppendEntries"
          ? { ...event, message: { ...event.message, _tag: "Batch" } }
          : event
        const expected = react(name, deployed.get(name)!, state, event, { now: 0, from })
        expect(react(name, process, state, own, { now: 0, from })).toEqual(expected)
        if (expected._tag !== "Next") continue
        const after = expected.state as State
        expect(membersOf(after)).toEqual(servers)

        for (const { message: sent } of sendsOf(expected).filter(({ to }) => servers.includes(to))) {
          const message = sent as Message
          expect(Object.keys(process.receive)).toContain(message._tag)
          seen.rejection += Number(message._tag === "Appended" && !message.success)
        }
        expectBatches(name, expected as Step)
        const settings = settingsOf(optionsOf(name), rules, {})
        if (after.role._tag === "Leader" && after.commitIndex > state.commitIndex) {
          for (const length of [0, after.log.length + 2]) {
            expectRepair(name, flow.sendHeartbeats(settings, after), length)
          }
        }

        for (const [call, ...args] of callsIn(settings, after)) {
          expect(tracked(definitions.find((one) => one.call === call)!.as(...args))).toEqual(tracked(call(...args)))
          compared.add(call)
        }
        seen.commit += Number(after.commitIndex > state.commitIndex)
        seen.restart += Number(event._tag === "Restart")
      }
    })
    const required = {
      laterBatch: 10,
      laterTerm: 5,
      rejection: 5,
      commit: 10,
      restart: 5,
      longerLog: 5,
      hint: 5,
      resend: 5,
    }
    await fc.assert(agrees, reaching(20, required, () => seen))
    expect(compared).toEqual(new Set(definitions.map(({ call }) => call)))
  },
)
