import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { composedProcess, composedSystem, named, subsystem, unordered } from "../../../src/index.ts"
import {
  fencedLease,
  leaderElection,
  type Lease,
  minDuration,
  minLease,
  minLeaseGranted,
  pessimisticLock,
  readerWriterLock,
  redlock,
  semaphore,
  tokenLock,
} from "../../../src/lock/index.ts"
import { type RunnableSystem, serve } from "../../../src/runtime/index.ts"
import { onTcp } from "./effect-programs.ts"

const clock = { rate: { min: 9, max: 10 } }
const delay = { min: 0, max: 1 }
const common = { clients: 1, requests: 1, clock, network: unordered() }
const shared = { requests: 1, clock, delay }
const TERM = 450

const pessimistic = (lease: Lease) => pessimisticLock({ ...common, lease, extensions: 1 })
const renewing = (term: number) => ({ renewDeadline: term, retryPeriod: 9, timeout: 30, expiryBy: "change" }) as const
const election = ({ lease, term }: Lease) =>
  leaderElection({
    candidates: 2,
    lease: { ...renewing(term), duration: lease },
    updates: 1,
    network: unordered({ delay }),
    clock,
  })
const composed = ({ definition }: RunnableSystem): RunnableSystem => ({
  definition: {
    ...definition,
    processes: definition.processes.map(({ name, process }) => named(name, composedProcess({ lock: process }))),
  },
})

/** Starts the nodes in order. Returns the error, if there is one. */
const started = (...nodes: ReadonlyArray<readonly [RunnableSystem, string]>) =>
  onTcp(
    nodes[0][0],
    (storeOf) =>
      Effect.forEach(nodes, ([runnable, name]) => serve(runnable, { name, milliseconds: 20, store: storeOf(name) }))
        .pipe(Effect.match({ onFailure: String, onSuccess: () => undefined })),
  )

const [requested, granted] = [minLease(TERM, clock), minLeaseGranted(TERM, clock, delay)]

describe.each<readonly [string, string, string, number, (lease: Lease) => RunnableSystem]>([
  ["pessimisticLock", "c1", "server", requested, pessimistic],
  ["tokenLock", "c1", "server", requested, (lease) => tokenLock({ ...common, lease })],
  ["fencedLease", "c1", "server", requested, (lease) => fencedLease({ ...common, lease, fencing: "none" })],
  ["redlock", "c1", "n2", requested, (lease) => redlock({ ...common, lease, nodes: 3, persistence: "disk" })],
  ["semaphore", "c1", "server", granted, (lease) => semaphore({ ...shared, lease, clients: 1, permits: 1 })],
  [
    "readerWriterLock",
    "w1",
    "server",
    granted,
    (lease) => readerWriterLock({ ...shared, lease, readers: 1, writers: 1 }),
  ],
  ["leaderElection", "c1", "c2", minDuration(renewing(TERM), clock, delay), election],
  ["a composed process", "c1", "server", requested, (lease) => composed(pessimistic(lease))],
])("a longer term in %s", (_, holder, grantor, least, lockOf) => {
  const client = [lockOf({ term: TERM, lease: 1_000 }), holder] as const
  const serverWith = (lease: number) => [lockOf({ term: 90, lease }), grantor] as const

  it("is rejected beside a lease that is too short, whichever starts first", async () => {
    const advice = `deploy a longer lease at ${grantor} before a longer term at ${holder}`
    expect(await started(serverWith(least - 1), client)).toContain(advice)
    expect(await started(client, serverWith(least - 1))).toContain(advice)
  })

  it("is accepted beside the shortest safe lease", async () => {
    expect(await started(serverWith(least), client)).toBeUndefined()
  })
})

it("accepts an overlap that the definition allows", async () => {
  const lock = pessimistic({ term: TERM, lease: 1, mayOverlap: true })
  expect(await started([lock, "server"], [lock, "c1"])).toBeUndefined()
})

it("compares a term only with the lease of its own subsystem", async () => {
  const locksOf = (lease: Lease) =>
    composedSystem({
      name: "two locks",
      subsystems: ["a", "b"].map((name) => subsystem(name, pessimistic(lease).definition)),
      network: unordered(),
      clock,
    })
  const [short, long] = [locksOf({ term: 90, lease: 101 }), locksOf({ term: TERM, lease: requested })]
  expect(await started([short, "b.server"], [long, "a.c1"])).toBeUndefined()
  expect(await started([short, "a.server"], [long, "a.c1"])).toContain("the term of a.c1 needs a lease of 501 ticks")
})
