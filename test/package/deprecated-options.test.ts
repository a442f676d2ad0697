import { Result } from "effect"
import { describe, expect, it } from "vitest"
import { experiment } from "../../model-check/experiment/index.ts"
import { OnlineJudge } from "../../model-check/oracle/index.ts"
import { loadBalancing } from "../../spec/balance/index.ts"
import { backends, uniformRandom } from "../../src/balance/index.ts"
import * as consensus from "../../src/consensus/index.ts"
import { type AnyProcess, fifo, named, plan, range, react, register, system } from "../../src/index.ts"
import { leaderElection, leaderElectionCandidate, minDuration } from "../../src/lock/index.ts"
import * as replication from "../../src/replication/index.ts"
import * as service from "../../src/service/index.ts"

const object = register(0)
const servers = ["s1", "s2", "s3"]
const quorums = consensus.majority(servers)
const view = replication.firstView(servers, servers)
const network = fifo()
const delay = { min: 0, max: 1 }
const timed = { network: fifo({ delay }), clock: {} }
const tooShort = { period: 2, timeout: 1 }
const lease = { duration: 4, renewDeadline: 1, retryPeriod: 1, timeout: 3 }
const read = { _tag: "Read" }
const client = { operations: [read], requests: 1 }
const calls = { callers: 1, calls: 1, outages: 1, network }

const receive = (
  process: AnyProcess,
  message: { readonly _tag: string; readonly [field: string]: unknown },
  state = {},
) => react("s1", process, { ...process.start.state, ...state }, { _tag: "Message", message }, { now: 5, from: "s2" })

const processOf = (built: { definition: { processes: ReadonlyArray<{ process: AnyProcess }> } }, index = 0) =>
  built.definition.processes[index].process

const lowBallot = (process: AnyProcess) => receive(process, { _tag: "Prepare", ballot: 1 }, { promised: 5 })

const suspicion = (process: AnyProcess) =>
  react("views", process, process.start.state, { _tag: "Timer", timer: "s1" }, { now: 0 })

/** Two values of an option, and for each constructor that takes it, an observation that distinguishes them. */
type Row = readonly [
  deprecated: string,
  current: string,
  values: readonly [unknown, unknown],
  observations: { readonly [owner: string]: (option: any) => unknown },
]

const rows: ReadonlyArray<Row> = [
  ["most", "maxSize", [1, 2], { range: (o) => range(1, 2, o) }],
  ["atOnce", "maxConcurrent", [1, 2], {
    budget: (o) => plan({ pause: { total: 2, ...o } }, servers),
    group: (o) => plan({ pause: { total: 2, groups: [{ of: servers, ...o }] } }, servers),
  }],
  ["alike", "symmetric", [[servers], []], { system: (o) => acceptors(o).model().alike }],
  ["ways", "maxCandidates", [1, 100], {
    OnlineJudge: (o) => {
      const judge = new OnlineJudge(object, o)
      for (const process of servers) {
        judge.record({ process, _tag: "Invoked", operation: { _tag: "Write", value: process } })
      }
      return judge.record({ process: "s1", _tag: "Ok", result: { _tag: "WriteOk" } })
    },
  }],
  ["fairDice", "fairRandom", [true, false], {
    loadBalancing: (o) =>
      JSON.stringify(
        loadBalancing({ balancer: uniformRandom, backends: backends({ a: 1, b: 1 }), inFlight: 1, ...o }).model({})
          .actions,
      ),
  }],
  ["negativeAnswers", "sendsNacks", [true, false], {
    paxosAcceptor: (o) => lowBallot(consensus.paxosAcceptor(o)),
    singleDecreePaxos: (o) =>
      lowBallot(
        processOf(consensus.singleDecreePaxos({ proposals: [{ value: "v", rounds: 1 }], quorums, network, ...o }), 1),
      ),
    multiPaxosServer: (o) => lowBallot(consensus.multiPaxosServer({ self: "s1", quorums, object, ...o })),
    multiPaxos: (o) =>
      lowBallot(
        processOf(
          consensus.multiPaxos({ ...client, requests: [1], object, quorums, rounds: [1, 1, 0], network, ...o }),
        ),
      ),
  }],
  ["judgedBy", "expiryBy", ["change", "stamp"], {
    minDuration: (o) => minDuration({ ...lease, ...o }, {}, delay),
    leaderElection: (o) =>
      leaderElection({ candidates: 2, lease: { ...lease, duration: 1, ...o }, updates: 1, ...timed }),
  }],
  ["mayBeWrong", "allowUnsafeTiming", [true, false], {
    heartbeatTiming: (o) => replication.heartbeatTiming({ ...tooShort, ...o }, {}, delay),
    heartbeats: (o) => void replication.heartbeats({ servers, ...tooShort, ...timed, ...o }),
    failoverByHeartbeats: (o) =>
      void replication.failoverByHeartbeats({ object, servers, clients: [], ...tooShort, ...timed, ...o }),
    viewstampedReplicationByHeartbeats: (o) =>
      void replication.viewstampedReplicationByHeartbeats({
        object,
        replicas: servers,
        clients: [],
        recovery: "viewOnDisk",
        ...tooShort,
        ...timed,
        ...o,
      }),
    raftCluster: (o) =>
      void replication.raftCluster({
        object,
        servers,
        clients: [],
        reads: { isRead: () => true, lease: 9 },
        ...timed,
        ...o,
      }),
  }],
  ["patience", "retryTimeout", [0, 1], {
    raftClient: (o) => void replication.raftClient({ ...client, servers, ...o }),
    raftCluster: (o) => void replication.raftCluster({ object, servers, clients: [client], network, seeking: o }),
  }],
  ["hears", "notifies", ["all", "first"], {
    viewService: (o) => suspicion(replication.viewService({ servers, view, subscribers: [], ...o })),
  }],
  ["told", "subscribers", [["c1"], []], {
    viewService: (o) => suspicion(replication.viewService({ servers, view, notifies: "all", ...o })),
    failoverManager: (o) =>
      receive(replication.failoverManager({ servers, view, ...o }), { _tag: "Lead", view: 1, without: null }),
  }],
  ["atOnce", "immediate", [true, false], {
    keyedService: (o) =>
      receive(service.keyedService({ object, ...o }), { _tag: "KeyedRequest", key: "k", request: read }),
  }],
  ["mayBeForgotten", "allowEarlyExpiry", [true, false], {
    idempotencyKey: (o) =>
      void service.idempotencyKey({ object, requests: [{ key: "k", request: read }], life: 1, ...timed, ...o }),
  }],
  ["rest", "coolDown", [0, 1], {
    circuitBreaker: (o) => void service.circuitBreaker({ callers: ["c1"], service: "s1", ...o }),
    callsThroughBreaker: (o) => void service.callsThroughBreaker({ ...calls, ...o }),
    retriesInChain: (o) => void service.retriesInChain({ ...calls, services: 1, attempts: 1, breaker: o }),
  }],
  ["keeps", "initialData", [null, 1], {
    sagaParticipant: (o) => service.sagaParticipant({ self: "s1", steps: [], ...o }).start.state,
    choreographedParticipant: (o) => service.choreographedParticipant({ self: "s1", sagas: {}, ...o }).start.state,
  }],
]

const acceptors = (option: object) =>
  system({
    name: "acceptors",
    processes: servers.map((name) => named(name, consensus.paxosAcceptor())),
    network,
    ...option,
  })

describe.each(rows)("%s, now %s,", (deprecated, current, [one, other], observations) => {
  it.each(Object.entries(observations))("has the same effect in %s, and must not conflict", (_, observe) => {
    const outcome = (option: object) => Result.merge(Result.try({ try: () => observe(option), catch: String }))
    const expected = [one, other].map((value) => outcome({ [current]: value }))
    expect(expected[0]).not.toEqual(expected[1])
    expect([one, other].map((value) => outcome({ [deprecated]: value }))).toEqual(expected)
    expect(outcome({ [deprecated]: one, [current]: structuredClone(one) })).toEqual(expected[0])
    expect(() => observe({ [deprecated]: one, [current]: other }))
      .toThrow(`different values for ${current} and its deprecated name ${deprecated}; remove ${deprecated}`)
  })
})

it("reads answersWithin as the operationTimeout of an experiment", async () => {
  await expect(experiment({ object, clients: { file: "unused.ts" }, answersWithin: 0 })).rejects.toThrow(
    "operationTimeout",
  )
})

it("reads judgedBy as the expiryBy of a candidate", () => {
  expect(() => leaderElectionCandidate("c1", "store", { ...lease, judgedBy: "stamp", expiryBy: "change" })).toThrow(
    "remove judgedBy",
  )
})

describe.each(["alike", "symmetric"])("the definition of a system that declares %s", (declared) => {
  const { definition } = acceptors({ [declared]: [servers] })

  it("has both names, and keeps the sets when it is reused or spread", () => {
    const rebuilt = [definition, { ...definition }].map((given) => system(given).model().alike)
    for (const sets of [definition.alike, definition.symmetric, ...rebuilt]) expect(sets).toEqual([servers])
  })

  it.each(["alike", "symmetric"])("can be spread with %s overridden", (key) => {
    const narrowed = system({ ...definition, [key]: [["s1", "s2"]] })
    expect(system({ ...narrowed.definition }).model().alike).toEqual([["s1", "s2"]])
    expect(system({ ...definition, [key]: undefined }).model().alike).toBeUndefined()
  })
})
