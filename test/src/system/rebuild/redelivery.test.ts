import { Effect, Record } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { guidedWalks } from "../../../../model-check/engine/walk/guided-walk.ts"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { Explorer } from "../../../../model-check/explorer/explorer.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { countingOnRepeats } from "../../../../model-check/suites/repeats.ts"
import { restricted } from "../../../../model-check/suites/restriction.ts"
import { behaviours } from "../../../../model-check/testing/fast-check/behaviours.ts"
import { commands } from "../../../../model-check/testing/fast-check/commands.ts"
import { assertConforms, commandsOf, objectOf } from "../../../../model-check/testing/testing.ts"
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { majority, multiPaxos } from "../../../../src/consensus/index.ts"
import { type AnyModel, fifo, system, unordered } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import { withSystemParts } from "../../../../src/model/system-parts.ts"
import { raftCluster } from "../../../../src/replication/index.ts"
import { rulesOf } from "../../../../src/system/rebuild/system-rules.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { slow } from "../../../support/slow.ts"

const network = unordered({ duplication: "unbounded" })

/** The leader blocks if its only follower stops. */
const serviceWith = (options: object = {}) =>
  multiPaxos({
    profile: "full",
    object: counter,
    operations: ["increment"],
    quorums: majority(["s1", "s2"]),
    rounds: [1, 0],
    requests: [1],
    network,
    faults: { crashStop: { total: 1, of: ["s2"] } },
    ...options,
  })

const rulesOff = ({ system }: AnyModel): ReadonlyArray<string> =>
  system!.shipped!.rules.flatMap(({ differences }) => differences.map(({ option }) => option))

describe("paced retransmission under unbounded duplication", () => {
  it("if turned off, does not hide a candidate that waits forever", async () => {
    const service = serviceWith({ requests: [0], faults: {}, pacedRetransmission: false })
    const elects = service.deadlockFree((s: AnyState) => s.state.s1.role._tag === "Leader")
    const blocked = restricted("no promise arrives", (_, __, { envelope }) => envelope?.message._tag !== "Promise")
    const { verdict } = await Effect.runPromise(check(blocked(service.model(countingOnRepeats({ elects })))))
    expect(verdict).toBe("violated")
  })

  slow("if turned off, adds no states", async () => {
    const service = serviceWith({ pacedRetransmission: false })
    const isAcknowledged = (s: AnyState): boolean =>
      [...s.network].some(({ message }) => message._tag === "HeartbeatAck")
    const finishes = service.deadlockFree((s: AnyState) => !isAcknowledged(s) || !s.state.c1.waiting)
    const report = await Effect.runPromise(check(service.model({ finishes }), { keepGoing: true, maxStates: 20_000 }))
    // Version 0.6.0 had the same result.
    expect(report).toMatchObject({ verdict: "violated", distinct: 1_096 })
  })

  it.each([
    ["the system's model", serviceWith().model()],
    ["a variant", restricted("any step", () => true)(serviceWith().model())],
  ])("must be stated before %s is checked", async (_, model) => {
    const { message } = await Effect.runPromise(Effect.flip(check(model)))
    expect(message).toContain("pass the protocol { pacedRetransmission: false }")
  })

  const actionsOf = (model: AnyModel) => Record.map(model.actions, () => () => ({}))

  it.each(Object.entries<(model: AnyModel) => unknown>({
    behaviours,
    walks,
    guidedWalks,
    objectOf,
    commands: (model) => commands(model, actionsOf(model)),
    commandsOf: (model) => commandsOf(model, actionsOf(model)),
  }))("must be stated for %s", (_, use) => {
    expect(() => use(serviceWith().model())).toThrow("pass the protocol { pacedRetransmission: false }")
    for (const pacedRetransmission of [false, true]) use(serviceWith({ pacedRetransmission }).model())
  })

  it("must be stated for conforms", async () => {
    const model: AnyModel = serviceWith().model()
    const test = assertConforms(model, { system: () => ({}), actions: actionsOf(model), observe: () => ({}), walks: 1 })
    await expect(test).rejects.toThrow("pass the protocol { pacedRetransmission: false }")
  })

  it("need not be stated to find a path in the explorer", async () => {
    const service = serviceWith()
    const leads = service.reachable((s: AnyState) => s.state.s1.role._tag === "Leader")
    const found = await Effect.runPromise(new Explorer(service.model({ leads })).find([], { property: "leads" }))
    expect(found).toHaveProperty("way")
  })

  it("need not be stated to replay a stored walk", async () => {
    const report = await Effect.runPromise(check(serviceWith().model(), { search: "walk", replay: [0, 0] }))
    expect(report.rules).toMatchObject([{ differences: [{ option: "pacedRetransmission", value: false }] }])
  })

  slow("need not be stated to resume a checkpoint that lacks it", async () => {
    const [checkpoint, model] = [{ folder: scratchFolder({}) }, serviceWith().model()]
    const released = withSystemParts(model, { shipped: { ...model.system!.shipped!, unstated: [] } })
    const { distinct } = await Effect.runPromise(check(released))
    expect((await Effect.runPromise(check(released, { checkpoint, maxStates: 20 }))).verdict).toBe("incomplete")
    expect(await Effect.runPromise(check(model, { checkpoint }))).toMatchObject({ verdict: "holds", distinct })
  })

  it("is reported as off, also in a system that the user has assembled", () => {
    const { definition } = serviceWith({ network: fifo() })
    expect(rulesOff(system(definition).model())).toEqual([])
    expect(rulesOff(system({ ...definition, network }).model())).toEqual(["pacedRetransmission"])
  })

  it("stays on if it is passed, and in a deployment", () => {
    expect(rulesOff(serviceWith({ pacedRetransmission: true }).model())).toEqual([])
    expect(rulesOf(serviceWith().definition.processes)).toMatchObject([{ differences: [] }])
  })

  it.each([
    ["the system's model", serviceWith().model()],
    ["a variant", restricted("any step", () => true)(serviceWith().model())],
    ["a model with all other rules passed", serviceWith({ acknowledgedHeartbeats: true, batchBytes: 99 }).model()],
  ])("stays on when %s validates a trace", (_, model) => {
    const judged = (message: object) =>
      new Oracle(model).judge([
        { action: "timeout", parameters: { timer: { process: "s1", timer: "election" } } },
        { action: "timeout", parameters: { timer: { process: "s1", timer: "heartbeat" } } },
        ...[{ _tag: "Prepare" }, { _tag: "Heartbeat" }, { _tag: "Promise" }, { _tag: "HeartbeatAck" }, message]
          .map((message) => ({ action: "deliver", parameters: { envelope: { message } } })),
      ])
    expect(judged({ _tag: "Prepare", keepAlive: true }).verdict).toBe("consistent")
    expect(judged({ _tag: "Accept" }).verdict).toBe("inconsistent")
  })
})

describe("Raft under unbounded duplication", () => {
  const modelWith = (options: object): AnyModel =>
    raftCluster({
      object: counter,
      servers: ["s1", "s2"],
      terms: { s1: 1, s2: 2 },
      clients: [{ operations: ["increment"], requests: 1 }],
      preVote: false,
      checkQuorum: false,
      stickyLeader: false,
      network,
      ...options,
    }).model()

  it("asks for the rules that the program has not stated", async () => {
    const { message } = await Effect.runPromise(Effect.flip(check(modelWith({ emptyHeartbeats: true }))))
    expect(message).toContain("pass the protocol { leaderNoOp: false }")
  })

  slow("has as many states as in version 0.6.0 without the two rules", async () => {
    const model = modelWith({ emptyHeartbeats: false, leaderNoOp: false })
    const report = await Effect.runPromise(check(model, { maxStates: 5_000 }))
    expect(report).toMatchObject({ verdict: "holds", distinct: 2_524 })
  })

  const changing = modelWith({ changes: "unbounded" })
  const timeout = (timer: string) => ({ action: "timeout", parameters: { timer: { process: "s1", timer } } })
  const delivery = (message: object) => ({ action: "deliver", parameters: { envelope: { message } } })
  const elected = [timeout("election"), delivery({ _tag: "RequestVote" }), delivery({ _tag: "Vote" })]

  it.each([
    ["the system's model", changing],
    ["a variant", restricted("any step", () => true)(changing)],
  ])("has empty heartbeats when %s validates a trace", (_, model) => {
    const events = [...elected, timeout("heartbeat"), delivery({ _tag: "AppendEntries", prevLogIndex: 1 })]
    expect(new Oracle(model).judge(events).verdict).toBe("consistent")
  })

  it("validates a trace with an idempotent change", () => {
    const events = [...elected, { action: "s1.addServer", parameters: { server: "s2" } }]
    expect(new Oracle(changing).judge(events).verdict).toBe("consistent")
  })
})
