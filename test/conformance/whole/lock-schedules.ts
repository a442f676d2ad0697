/**
 * Seeded bugs of the leased lock, each with a schedule that makes it visible to clients.
 *
 * @module
 */
import { leased, mutex } from "../../../model-check/oracle/index.ts"
import {
  pessimisticLockClientSabotage as clients,
  pessimisticLockSabotage as server,
} from "../../../model-check/suites/lock/pessimistic-lock/sabotage.ts"
import { type Change, changed } from "../../../model-check/suites/sabotage.ts"
import { type Clock, named, names, unordered } from "../../../src/index.ts"
import { minLease, pessimisticLock } from "../../../src/lock/index.ts"
import { type Schedule, TICK } from "./schedule.ts"
import type { ScheduledRun } from "./scheduled-run.ts"

/** The ticks for which a client relies on its lease, and for which the server grants it if clocks do not drift. */
const TERM = 100
const LEASE = minLease(TERM, {})

/**
 * A lock server with the clients `c1`, `c2` and `c3`. The bug is a `change` to the processes whose names start with
 * `target`, or a lease that is `missing` ticks too short.
 */
const lock = (
  { change, clock = {}, missing = 0, target = "server" }: {
    readonly change?: Change
    readonly target?: string
    readonly missing?: number
    readonly clock?: Clock
  },
): Pick<Schedule, "system" | "object" | "processes"> => ({
  object: leased(mutex(), { milliseconds: TERM * TICK }),
  processes: ["server", ...names("c", 3)],
  system: (isBroken) => {
    const { definition } = pessimisticLock({
      clients: 3,
      lease: { term: TERM, lease: minLease(TERM, clock) - (isBroken ? missing : 0), mayOverlap: true },
      requests: "unbounded",
      extensions: "unbounded",
      network: unordered({ loss: "unbounded", duplication: "unbounded" }),
      clock,
      faults: { crashRecovery: "unbounded", pause: "unbounded" },
    })
    const processes = definition.processes.map(({ name, process }) =>
      named(name, isBroken && change !== undefined && name.startsWith(target) ? changed(process, change) : process)
    )
    return { definition: { ...definition, processes } }
  },
})

const acquire = (run: ScheduledRun, client: string): Promise<unknown> =>
  run.record(client, { _tag: "Lock", owner: run.nameOf(client) }, async () => {
    await run.call(client, "choose", "acquire")
    const { phase } = await run.until(client, ({ phase }) => phase !== "waiting")
    if (phase !== "holding") throw new Error(`${client} does not get the lock`)
    return { _tag: "LockOk" }
  })
/** Releases the lock, and records whether the client believed that it still held it. */
const release = (run: ScheduledRun, client: string): Promise<unknown> =>
  run.record(client, { _tag: "Unlock", owner: run.nameOf(client) }, async () => ({
    _tag: "UnlockOk",
    unlocked: await run.call(client, "choose", "release"),
  }))

const isOwner = (client: string | null) => ({ owner }: { readonly owner: string | null }): boolean => owner === client

/** Lets the lease expire at the server. */
const expire = async (run: ScheduledRun, ticks = LEASE, late: ReadonlyArray<string> = []): Promise<void> => {
  await run.pass(ticks, late)
  await run.until("server", isOwner(null))
}

/** The first client still relies on its lease when the second one gets the lock. */
const reliesTooLong = async (run: ScheduledRun): Promise<void> => {
  await acquire(run, "c2")
  await release(run, "c1")
}

/** Delays a release until the lock has been granted to another client or a later request. */
const releasesLate = (next: string): Schedule["script"] => async (run) => {
  await acquire(run, "c1")
  const arrive = run.hold(({ message }) => message._tag === "Release")
  await release(run, "c1")
  await expire(run)
  await acquire(run, next)
  arrive()
  await run.until("server", isOwner(null))
  await acquire(run, "c3")
}

/** The schedules, keyed by the configuration that models the same bug. */
export const lockSchedules: { readonly [configuration: string]: Schedule } = {
  "lock/pessimistic-lock/sabotage-server-forgets": {
    ...lock({ change: server.serverForgets }),
    script: async (run) => {
      await acquire(run, "c1")
      await run.restart("server")
      await acquire(run, "c2")
    },
  },
  "lock/pessimistic-lock/sabotage-given-twice": {
    ...lock({ change: server.givenTwice }),
    script: async (run) => {
      await acquire(run, "c1")
      await acquire(run, "c2")
    },
  },
  "lock/pessimistic-lock/sabotage-released-by-anybody": {
    ...lock({ change: server.releasedByAnybody }),
    script: releasesLate("c2"),
  },
  "lock/pessimistic-lock/sabotage-released-by-name": {
    ...lock({ change: server.releasedByName }),
    script: releasesLate("c1"),
  },
  "lock/pessimistic-lock/sabotage-lives-share-token": {
    ...lock({ change: clients.livesShareToken, target: "c" }),
    script: async (run) => {
      await acquire(run, "c1")
      await run.restart("c1")
      await acquire(run, "c1")
    },
  },
  "lock/pessimistic-lock/sabotage-counts-from-answer": {
    ...lock({ change: clients.countsFromAnswer(TERM), target: "c" }),
    script: async (run) => {
      const arrive = run.hold(({ message }) => message._tag === "Granted")
      const acquired = acquire(run, "c1")
      await run.until("server", isOwner("c1"))
      await run.pass(TERM - 1)
      arrive()
      await acquired
      await expire(run, LEASE - TERM + 1)
      await reliesTooLong(run)
    },
  },
  // The grant for the first request arrives after the client has sent a second.
  "lock/pessimistic-lock/sabotage-old-grant": {
    ...lock({ change: clients.oldGrant, target: "c" }),
    script: async (run) => {
      const arrive = run.hold(({ message, to }) => to === "c1" && message._tag === "Granted")
      void acquire(run, "c1")
      await run.until("server", isOwner("c1"))
      await expire(run)
      await run.until("c1", ({ phase }) => phase === "idle")
      await acquire(run, "c2")
      run.lose(({ message }) => message._tag === "Refused")
      const acquired = acquire(run, "c1")
      await run.until("c1", ({ requests }) => requests === 2)
      arrive()
      await acquired
    },
  },
  "lock/pessimistic-lock/sabotage-hasty-extension": {
    ...lock({ change: clients.hastyExtension, target: "c" }),
    script: async (run) => {
      await acquire(run, "c1")
      await run.pass(TERM - 1)
      run.lose(({ message }) => message._tag === "Extend")
      await run.call("c1", "choose", "extend")
      await expire(run, LEASE - TERM + 1)
      await reliesTooLong(run)
    },
  },
  "lock/pessimistic-lock/sabotage-told-twice": {
    ...lock({ change: clients.duplicateAccepted, target: "c" }),
    script: async (run) => {
      await acquire(run, "c1")
      run.duplicate(({ message }) => message._tag === "Extended")
      await run.call("c1", "choose", "extend")
      await run.until("c1", ({ extension }) => extension === 1)
      await expire(run)
      await reliesTooLong(run)
    },
  },
  "lock/pessimistic-lock/sabotage-late-extension": {
    ...lock({ change: clients.lateExtension, target: "c" }),
    script: async (run) => {
      await acquire(run, "c1")
      await run.call("c1", "choose", "extend")
      await run.until("c1", ({ extension }) => extension === 1)
      await run.pass(TERM - 1)
      run.lose(({ message }) => message._tag === "Extend")
      await run.call("c1", "choose", "extend")
      await expire(run, LEASE - TERM + 1)
      await reliesTooLong(run)
    },
  },
  // The client is paused while the grant is in flight.
  "lock/pessimistic-lock/sabotage-no-check": {
    ...lock({ change: clients.noCheck, target: "c" }),
    script: async (run) => {
      const arrive = run.hold(({ message, to }) => to === "c1" && message._tag === "Granted")
      const acquired = acquire(run, "c1")
      await run.until("server", isOwner("c1"))
      await expire(run, LEASE, ["c1"])
      await acquire(run, "c2")
      arrive()
      await acquired
      await release(run, "c1")
    },
  },
  // The lease is one tick too short, and the server's timer fires before the client's.
  "lock/pessimistic-lock/no-margin-2": {
    ...lock({ missing: 1 }),
    script: async (run) => {
      await acquire(run, "c1")
      await expire(run, TERM, ["c1"])
      await reliesTooLong(run)
    },
  },
  // Likewise, but the server's clock runs twice as fast, and the client's timer is a tick late.
  "lock/pessimistic-lock/margin-too-small-2": {
    ...lock({ missing: 1, clock: { rate: { min: 1, max: 2 }, late: 1 } }),
    script: async (run) => {
      await acquire(run, "c1")
      await run.advanceClock("server", TERM + 1)
      await expire(run, TERM + 1, ["c1"])
      await reliesTooLong(run)
    },
  },
}
