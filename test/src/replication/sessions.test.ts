import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { fifo, InvalidDefinition, named, type SequentialObject, unordered } from "../../../src/index.ts"
import { clientSession } from "../../../src/replication/client-session.ts"
import {
  applyOnce,
  atomicServer,
  chainReplication,
  failover,
  firstView,
  noSessions,
  primaryBackup,
  serviceClient,
  viewstampedReplication,
} from "../../../src/replication/index.ts"
import { reaching } from "../../support/reaching.ts"
import { HandDriven } from "../hand-driven.ts"

/** Appends each operation, so the state shows how often each was executed. */
const list: SequentialObject<ReadonlyArray<unknown>, unknown, number> = {
  initial: [],
  apply: (state, operation) => [[...state, operation], state.length + 1],
}

const services = (maxSessions?: number) => {
  const clients = [1, 2, 3].map(() => ({ operations: ["add"], requests: "unbounded" as const }))
  const service = { object: list, clients, maxSessions }
  const pair = { ...service, servers: ["s1", "s2"], network: fifo(), detector: "perfect" } as const
  return Object.entries({
    atomic: {
      processes: [
        named("server", atomicServer(list, { maxSessions })),
        ...clients.map((client, index) =>
          named(
            `c${index + 1}`,
            serviceClient({
              ...client,
              maxSessions,
              view: firstView(["server"], ["server"]),
              serverFor: () => "server",
            }),
          )
        ),
      ],
    },
    "primary-backup": primaryBackup(pair).definition,
    chain: chainReplication(pair).definition,
    failover: failover(pair).definition,
    viewstamped: viewstampedReplication({
      ...service,
      replicas: ["r1", "r2", "r3"],
      recovery: "viewOnDisk",
      network: unordered(),
      detector: "perfect",
    }).definition,
  })
}

const ask = (run: HandDriven, client: string, operation: unknown = "add") =>
  run.dispatch(client, { _tag: "Input", input: "ask", args: { operation } })

const completes = (run: HandDriven, client: string) => {
  ask(run, client)
  run.settle()
  return run.answers.at(-1)
}

describe.each(services())("a client of %s", (_, definition) => {
  it("gets a new result after each restart", () => {
    const run = new HandDriven(definition)
    for (const expected of [1, 2, 3]) {
      expect(completes(run, "c1")).toBe(expected)
      run.crash("c1")
      run.restart("c1")
    }
  })

  it("forces one write per block of sequence numbers, not per request", () => {
    const run = new HandDriven(definition)
    completes(run, "c1")
    expect(run.forced(["c1"])).toBe(0)
    run.crash("c1")
    run.restart("c1")
    for (let count = 0; count < 5; count++) completes(run, "c1")
    expect(run.forced(["c1"])).toBe(2)
  })
})

describe.each(services(1))("with one session, %s", (_, definition) => {
  it("serves new clients after others have expired", () => {
    const run = new HandDriven(definition)
    expect(["c1", "c1", "c2", "c3"].map((client) => completes(run, client))).toEqual([1, 2, 3, 4])
  })

  it("rejects a retry whose session has expired, and the client reports that", () => {
    const run = new HandDriven(definition)
    completes(run, "c1")
    ask(run, "c1")
    const [request] = run.inTransit
    run.deliverAll(({ to }) => to === "c1")
    expect(completes(run, "c2")).toBe(3)
    run.inTransit.push(request)
    run.settle()
    expect(run.answers.at(-1)).toEqual({ _tag: "SessionExpired" })
    expect(completes(run, "c1")).toBe(4)
  })
})

describe("the session table", () => {
  it("expires the least recently used session", () => {
    const requests = [["a", 1], ["b", 7], ["a", 2], ["c", 1]] as const
    const { answers, expiry } = requests.reduce(
      (sessions, [client, sequence]) => applyOnce(list, sessions, { client, sequence, operation: null }),
      noSessions(list, 2),
    )
    expect([Object.keys(answers), expiry]).toEqual([["a", "c"], { maxSessions: 2, clients: ["a", "c"], upTo: 7 }])
  })

  it.each([0, -1, 1.5, NaN])("rejects maxSessions = %s", (maxSessions) => {
    expect(() => noSessions(list, maxSessions)).toThrow(InvalidDefinition)
    expect(() => noSessions(list, maxSessions)).toThrow(
      "expected an integer of at least 1, or omit it to keep all sessions",
    )
  })

  it("executes no request twice, however clients restart and messages are duplicated, reordered or lost", async () => {
    const step = fc.tuple(fc.constantFrom("ask", "ask", "restart", "copy", "copy", "last", "last", "last"), fc.nat())
    let expiries = 0
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 2 }), fc.array(step, { minLength: 80, maxLength: 120 }), (limit, steps) => {
        const run = new HandDriven(services(limit)[0][1])
        for (const [id, [kind, choice]] of steps.entries()) {
          const client = `c${choice % 3 + 1}`
          if (kind === "ask") ask(run, client, id)
          else if (kind === "restart") {
            run.crash(client)
            run.restart(client)
          } else {
            const envelope = run.inTransit.at(kind === "last" ? -1 : choice % run.inTransit.length)
            if (envelope) run.dispatch(envelope.to, { _tag: "Message", message: envelope.message }, envelope.from)
          }
        }
        const { answers, object } = run.states.get("server").sessions
        expect(new Set(object).size).toBe(object.length)
        expect(Object.keys(answers).length).toBeLessThanOrEqual(limit)
        const results = run.answers.filter((answer) => typeof answer === "number")
        expect(new Set(results).size).toBe(results.length)
        expiries += run.answers.length - results.length
      }),
      reaching(100, { expiries: 5 }, () => ({ expiries })),
    )
  })
})

it("a client reserves another block before it uses a number beyond the last one", () => {
  const session = clientSession({ maxOperations: Infinity, block: 10, expires: false })
  const state = { asked: { sequence: 1_000_000_000, operation: null }, waiting: false }
  expect(session.invoked(state, null)).toMatchObject({ asked: { sequence: 1_000_000_001 }, reserved: 1_000_000_010 })
})
