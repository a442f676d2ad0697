/**
 * The suite for the reader–writer lock with leases, including a paused writer and a lease that is too short. Seeded
 * bugs follow.
 *
 * @module
 */
import { lockClientsOf, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { mayReadTogether, notOvertaken, readersAndWriters } from "../../../spec/lock/shared-lock.ts"
import { sharedLockWaits } from "../../../spec/lock/timer-discipline.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, type AnyModel } from "../../../src/index.ts"
import { type Admission, readerWriterLock, sharedLockServer } from "../../../src/lock/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { type Change, next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { readerWriterLockPage } from "./reader-writer-lock.page.ts"
import { DRIFTING, type LeaseScenario, leasing, pairwise, requestingForever } from "./shared-lock.ts"

const constants = {
  readers: atLeast(0, "readers"),
  writers: atLeast(0, "writers"),
  requests: atLeast(1, "lock requests per client"),
}

type Constants = ConstantsOf<typeof constants>

const locks = (constants: Constants, scenario: LeaseScenario) =>
  readerWriterLock({ ...constants, ...leasing(scenario) })

/** Safety properties, which hold under all tolerated faults. */
const safety = (system: ReturnType<typeof locks>) => ({
  ...readersAndWriters(system),
  notOvertaken: notOvertaken(system),
})

/** Adds deadlock freedom and the expected terminal states, for configurations without crash-recovery. */
const allProperties = (system: ReturnType<typeof locks>, { requests }: Constants) => ({
  ...safety(system),
  noDeadlock: noDeadlock(system),
  ...sharedLockWaits(system),
  clientsEnd: endsIn(system, lockClientsOf(system), { phase: "idle", request: requests }),
  serverEnds: endsIn(system, ["server"], { held: [], queue: [] }),
})

const { again, broken, modelWith, violating } = configurationRows(locks, [allProperties], {})

/** Clients and the server crash and recover, and lose the messages that they have not sent yet. */
const crashing = modelWith({ faults: { crashRecovery: 1 } }, safety, sharedLockWaits, { noDeadlock })

/** A server with a different admission rule. */
const admitting = (admits: Admission) => ({ timers }: AnyProcess) =>
  sharedLockServer(Object.keys(timers), admits, leasing({}).lease.lease)

/** Readers overtake a waiting writer unless a writer holds the lock, so writers may starve. */
const readersFirst: Change = {
  receive: {
    Acquire: (original, state, { mode }) =>
      mode === "read" && state.queue.length > 0 &&
        !state.held.some((one: { readonly mode: string }) => one.mode === "write")
        ? andThen(original({ ...state, queue: [] }), (after) => next({ ...after, queue: state.queue }))
        : original(),
  },
}

/** Clients request the lock forever. */
const unboundedRequests = (server: Change) => (constants: Constants): AnyModel => {
  const looping = requestingForever(locks(constants, {}), server)
  return looping.model({ starvationFree: starvationFree(looping) })
}

const base = { readers: 1, writers: 1, requests: 1 }
const twoWriters = { ...base, readers: 0, writers: 2 }

/** Every kind of fault that the lock tolerates, with drifting clocks. */
const allFaults = modelWith(
  { clock: DRIFTING, faults: { crashStop: { total: 1, of: ["r1", "w1"] }, crashRecovery: 2 } },
  safety,
  sharedLockWaits,
  { noDeadlock },
)

/** The suite `reader-writer-lock`. */
export const readerWriterLockSuite: Suite = suite({
  name: "lock/reader-writer-lock",
  page: readerWriterLockPage,
  description: "Readers and writers that share a lock, with leases",
  source:
    "Courtois, Heymans and Parnas, Concurrent control with “readers” and “writers” (1971), and Gray and Cheriton, Leases (1989)",
  constants,
  pairwise,
  // dprint-ignore
  configurations: [
    holds("two-readers", "No faults; two readers and one writer", {
      constants: { ...base, readers: 2 }, model: modelWith({}, allProperties, { mayReadTogether }),
    }),
    holds("two-writers", "No faults; one reader and two writers", {
      constants: { ...base, writers: 2 }, model: modelWith({}, allProperties),
    }),
    holds("uneven-clocks", "One clock runs twice as fast", {
      constants: base, model: modelWith({ clock: DRIFTING }, allProperties),
    }),
    holds("crashes", "Any process crashes and recovers", { constants: { ...base, requests: 2 }, model: crashing }),
    holds("nobody-starves", "No faults; both clients request repeatedly", {
      constants: base, model: unboundedRequests({}),
    }),
    // The leases of crashed clients expire.
    holds("stops", "A client crashes permanently", {
      constants: base, model: modelWith({ faults: { crashStop: { total: 1, of: ["r1", "w1"] } } }, allProperties),
    }),
    fuzzed("all-faults-5", "Five clients; crashes, recoveries and drifting clocks", {
      constants: { readers: 3, writers: 2, requests: 2 }, model: allFaults, fuzz: { walks: 100, depth: 120 },
      covers: ["queue + sharing + crashStop + crashRecovery"],
    }),
    // A client is paused, and still believes that it holds the lock when it resumes.
    violating("paused", "A writer is paused", {
      constants: base, scenario: { faults: { pause: 1 } }, violates: "noReaderWithWriter", steps: 11,
    }),
    violating("lease-too-short", "The lease is one tick too short", {
      constants: twoWriters, scenario: { clock: DRIFTING, missing: 1 }, violates: "oneWriter", steps: 10,
      kind: "flawed",
    }),
    broken("readers-first", "Readers have priority", {
      constants: { ...base, readers: 2 }, violates: "notOvertaken", steps: 6, target: "server", bug: readersFirst,
      kind: "flawed",
    }),
    violated("writers-starve", "Readers have priority, and request repeatedly", {
      constants: base, model: unboundedRequests(readersFirst), violates: "starvationFree", steps: 9,
    }),
    broken("sabotage-writer-beside-readers", "The server admits a writer while readers hold the lock", {
      constants: base, violates: "noReaderWithWriter", steps: 6,
      target: "server", bug: admitting((held) => !held.includes("write")),
    }),
    broken("sabotage-reader-beside-writer", "The server admits a reader while a writer holds the lock", {
      constants: base, violates: "noReaderWithWriter", steps: 6,
      target: "server", bug: admitting((held, mode) => mode === "read" || held.length === 0),
    }),
    broken("sabotage-writers-together", "The server admits a second writer", {
      constants: twoWriters, violates: "oneWriter", steps: 6, target: "server",
      bug: admitting((held, mode) => mode === "read" ? !held.includes("write") : !held.includes("read")),
    }),
    broken("sabotage-nobody-admitted", "The server admits no client", {
      constants: { ...base, writers: 0 }, violates: "noDeadlock", steps: 2,
      target: "server", bug: admitting(() => false),
    }),
    again("sabotage-nobody-admitted-unfinished", "The server admits no client, so none finishes", {
      repeats: "sabotage-nobody-admitted", violates: "clientsEnd", steps: 2,
    }),
    again("sabotage-nobody-admitted-queued", "The server admits no client, so its queue never empties", {
      repeats: "sabotage-nobody-admitted", violates: "serverEnds", steps: 2,
    }),
  ],
})
