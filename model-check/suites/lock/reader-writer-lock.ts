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
import { fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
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
  aliases: ["reader-writer-lock"],
  description: "Readers and writers that share a lock, with leases",
  source:
    "Courtois, Heymans and Parnas, Concurrent control with “readers” and “writers” (1971), and Gray and Cheriton, Leases (1989)",
  constants,
  pairwise,
  configurations: [
    holds("two-readers", { ...base, readers: 2 }, modelWith({}, allProperties, { mayReadTogether })),
    holds("two-writers", { ...base, writers: 2 }, modelWith({}, allProperties)),
    holds("uneven-clocks", base, modelWith({ clock: DRIFTING }, allProperties)),
    holds("crashes", { ...base, requests: 2 }, crashing),
    holds("nobody-starves", base, unboundedRequests({})),
    // The leases of crashed clients expire.
    holds("stops", base, modelWith({ faults: { crashStop: { total: 1, of: ["r1", "w1"] } } }, allProperties)),
    fuzzed(
      "all-faults-5",
      { readers: 3, writers: 2, requests: 2 },
      allFaults,
      { walks: 100, depth: 120 },
      "queue + sharing + crashStop + crashRecovery",
    ),
    // A client is paused, and still believes that it holds the lock when it resumes.
    violating("paused", base, "noReaderWithWriter", 11, { faults: { pause: 1 } }),
    violating("lease-too-short", twoWriters, "oneWriter", 10, { clock: DRIFTING, missing: 1 }),
    broken("readers-first", { ...base, readers: 2 }, "notOvertaken", 6, "server", readersFirst),
    violated("writers-starve", base, unboundedRequests(readersFirst), "starvationFree", 9),
    broken(
      "sabotage-writer-beside-readers",
      base,
      "noReaderWithWriter",
      6,
      "server",
      admitting((held) => !held.includes("write")),
    ),
    broken(
      "sabotage-reader-beside-writer",
      base,
      "noReaderWithWriter",
      6,
      "server",
      admitting((held, mode) => mode === "read" || held.length === 0),
    ),
    broken(
      "sabotage-writers-together",
      twoWriters,
      "oneWriter",
      6,
      "server",
      admitting((held, mode) => mode === "read" ? !held.includes("write") : !held.includes("read")),
    ),
    broken("sabotage-nobody-admitted", { ...base, writers: 0 }, "noDeadlock", 2, "server", admitting(() => false)),
    // The server admits no client, so none finishes.
    again("sabotage-nobody-admitted-unfinished", "sabotage-nobody-admitted", {}, "clientsEnd", 2),
    // The server admits no client, so its queue never empties.
    again("sabotage-nobody-admitted-queued", "sabotage-nobody-admitted", {}, "serverEnds", 2),
  ],
})
