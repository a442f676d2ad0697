/**
 * Seeded bugs of Raft, each with a schedule that makes it visible to clients.
 *
 * Each client contacts one server. Unless noted otherwise, the first leader is partitioned, and a write that it
 * acknowledged is lost under the second.
 *
 * @module
 */
import { Schema } from "effect"
import { keyValueStore } from "../../../model-check/oracle/index.ts"
import { defaultsOperation, swap, SWAPS } from "../../../model-check/suites/falsy-values.ts"
import { raftSabotage } from "../../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import { raftReadsSabotage } from "../../../model-check/suites/replication/raft-reads/sabotage.ts"
import { type Change, type SeededChange, withBug } from "../../../model-check/suites/sabotage.ts"
import { named, names, sampled, type SequentialObject, unordered } from "../../../src/index.ts"
import { raftClient, raftCluster } from "../../../src/replication/index.ts"
import type { Schedule } from "./schedule.ts"
import type { Envelope, ScheduledRun } from "./scheduled-run.ts"

const Operation = Schema.TaggedUnion({
  Get: { key: Schema.String },
  Put: { key: Schema.String, value: Schema.String },
  Append: { key: Schema.String, value: Schema.String },
})

/** The replicated object, and the operations that clients may request. */
interface Workload {
  readonly object: SequentialObject<any, any, any>
  readonly operations: Parameters<typeof raftClient>[0]["operations"]
}

const keyValue: Workload = { object: keyValueStore(), operations: sampled(Operation, [{ _tag: "Get", key: "x" }]) }
const rules = { ...raftSabotage(keyValue.object), ...raftReadsSabotage(keyValue.object) }

type Options = Partial<Omit<Parameters<typeof raftCluster>[0], "servers">>

/**
 * A replicated store with one client for each server in `contacts`.
 *
 * @param how - the bug: a `change` to the processes whose names start with `target`, or a `mistake` in the configuration.
 */
const store = (
  contacts: ReadonlyArray<string>,
  { change, mistake = {}, servers = 3, target = "s", workload: { object, operations } = keyValue, ...options }:
    & {
      readonly change?: SeededChange["change"]
      readonly mistake?: Options
      readonly servers?: number
      readonly target?: string
      readonly workload?: Workload
    }
    & Options = {},
): Pick<Schedule, "system" | "object" | "processes"> => ({
  object,
  processes: [...names("s", servers), ...names("c", contacts.length)],
  system: (isBroken) => {
    const { definition } = raftCluster({
      object,
      servers: names("s", servers),
      clients: contacts.map(() => ({ operations, requests: "unbounded" })),
      seeking: {},
      takesSnapshots: true,
      // A schedule decides who leads, by moving one clock at a time. These extensions would resist that.
      ...basicRaft,
      network: unordered({ loss: "unbounded", duplication: "unbounded" }),
      faults: { crashRecovery: "unbounded" },
      ...options,
      ...isBroken && mistake,
    })
    const processes = definition.processes.map(({ name, process }) => {
      const server = contacts[Number(name.slice(1)) - 1]
      const own = name.startsWith("c")
        ? raftClient({ operations, requests: "unbounded", servers: [server] })
        : process
      return named(name, own)
    })
    return {
      definition: { ...definition, processes: withBug(processes, isBroken && change ? { target, change } : undefined) },
    }
  },
})

/** The election timeout, in ticks. */
const ELECTION = 3

/**
 * Advances a server's clock until it campaigns in `term`, and waits until it leads. It must not win an earlier term.
 */
export const elect = async (run: ScheduledRun, server: string, term: number): Promise<void> => {
  for (let { currentTerm } = await run.call(server, "state"); currentTerm < term;) {
    await run.advanceClock(server, ELECTION)
    currentTerm = (await run.until(server, (state) => state.currentTerm > currentTerm)).currentTerm
  }
  await run.until(server, ({ currentTerm, role }) => currentTerm === term && role._tag === "Leader")
}

const request = (run: ScheduledRun, client: string, operation: Schema.Json): Promise<unknown> =>
  run.record(client, operation, () => run.call(client, "request", "ask", { operation }))
const get = (run: ScheduledRun, client: string) => request(run, client, { _tag: "Get", key: "x" })
const put = (run: ScheduledRun, client: string, value = "1") => request(run, client, { _tag: "Put", key: "x", value })
const append = (run: ScheduledRun, client: string) => request(run, client, { _tag: "Append", key: "x", value: "1" })

const isServer = (name: string): boolean => name.startsWith("s")
/** Matches the messages between a server and the others, in both directions. */
const among = (server: string, others: (name: string) => boolean = isServer) => ({ from, to }: Envelope): boolean =>
  (from === server && others(to)) || (to === server && others(from))

/** A server votes for two candidates in one term. Each of them then serves a client. */
const votesTwice = (change: Change): Schedule => ({
  ...store(["s1", "s2"], { change }),
  script: async (run) => {
    run.lose(among("s1", (name) => name === "s2"))
    const arrive = run.hold(({ from, to }) => from === "s3" && to === "s1")
    await run.advanceClock("s1")
    await run.until("s3", ({ votedFor }) => votedFor === "s1")
    await run.restart("s3")
    await elect(run, "s2", 1)
    arrive()
    await elect(run, "s1", 1)
    await put(run, "c1")
    await get(run, "c2")
  },
})

/** The first server leads, and commits a value with the third. Then the second is elected in `term`. */
const changesLeader =
  (term: number, between: (run: ScheduledRun) => Promise<unknown> = async () => {}): Schedule["script"] =>
  async (run) => {
    const heal = run.lose(among("s2"))
    await elect(run, "s1", 1)
    await put(run, "c1")
    await between(run)
    heal()
    run.lose(among("s1"))
    await elect(run, "s2", term)
    await get(run, "c2")
  }

/** A response is lost, and the client retries. */
const retries =
  (between: (run: ScheduledRun) => Promise<unknown> = async () => {}): Schedule["script"] => async (run) => {
    await elect(run, "s1", 1)
    const heal = run.lose(({ to }) => to === "c1")
    const appended = append(run, "c1")
    await run.until("s1", ({ commitIndex }) => commitIndex === 1)
    await run.call("s1", "choose", "compact")
    await between(run)
    heal()
    await run.advanceClock("c1")
    await appended
    await get(run, "c1")
  }

const isRead = ({ _tag }: { readonly _tag: string }): boolean => _tag === "Get"
/** The first leader has a lease of two ticks. The third server never leads. */
const leasing = {
  reads: { isRead, lease: 2 },
  timing: { heartbeat: 1, election: ELECTION, jitter: 0 },
  terms: { s3: 0 },
}

/** The schedules, keyed by the configuration that models the same bug. */
export const raftSchedules: { readonly [configuration: string]: Schedule } = {
  "replication/raft-cluster/sabotage-vote-forgotten": votesTwice(rules.voteForgotten),
  "replication/raft-cluster/sabotage-term-forgotten": votesTwice(rules.termForgotten),
  // The third server's vote of term 1 makes the first one a second leader of term 2.
  "replication/raft-cluster/sabotage-stale-vote-counted": {
    ...store(["s1", "s2"], { change: rules.staleVoteCounted }),
    script: async (run) => {
      run.lose(among("s1", (name) => name === "s2"))
      const arrive = run.hold(({ from, to }) => from === "s3" && to === "s1")
      await run.advanceClock("s1")
      await run.until("s3", ({ votedFor }) => votedFor === "s1")
      await elect(run, "s2", 2)
      await run.advanceClock("s1")
      await run.until("s1", ({ currentTerm }) => currentTerm === 2)
      arrive()
      await elect(run, "s1", 2)
      await put(run, "c1")
      await get(run, "c2")
    },
  },
  // The same with five servers, and a vote that has arrived in time.
  "replication/raft-cluster/sabotage-votes-kept": {
    ...store(["s1", "s2"], { change: rules.votesKept, servers: 5 }),
    script: async (run) => {
      run.lose(among("s1", (name) => name === "s2" || name === "s4"))
      run.lose(among("s2", (name) => name === "s5"))
      run.lose(({ message, to }) => to === "s5" && message["term"] === 1)
      await run.advanceClock("s1")
      await run.until("s1", ({ role }) => role.votes?.includes("s3"))
      await elect(run, "s2", 2)
      await elect(run, "s1", 2)
      await put(run, "c1")
      await get(run, "c2")
    },
  },
  // Only the leader and its learner have the write.
  "replication/raft-cluster/sabotage-learner-counted": {
    ...store(["s1", "s2"], {
      change: rules.learnerCounted,
      servers: 4,
      members: names("s", 3),
      changes: 1,
      learners: true,
    }),
    script: async (run) => {
      await elect(run, "s1", 1)
      await run.until("s1", ({ role }) => role.matchIndex.s2 === 1 && role.matchIndex.s3 === 1)
      run.lose(among("s1", (name) => name === "s2" || name === "s3"))
      const written = put(run, "c1")
      await run.until("s1", ({ log }) => log.length === 2)
      await run.call("s1", "choose", "change", { server: "s4" })
      await written
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  // The third server acknowledges the write, and then installs a snapshot that ends just before it.
  "replication/raft-cluster/sabotage-suffix-dropped": {
    ...store(["s1", "s2", "s1"], { change: rules.suffixDropped }),
    script: async (run) => {
      await elect(run, "s1", 1)
      const [fromSecond, fromThird] = ["s2", "s3"].map((server) => run.hold(({ from }) => from === server))
      const first = get(run, "c3")
      await run.until("s2", ({ log }) => log.length === 1)
      run.lose(({ from, to }) => from === "s1" && to === "s2")
      const written = put(run, "c1")
      await run.until("s3", ({ log }) => log.length === 2)
      fromSecond()
      await first
      await run.call("s1", "choose", "compact")
      await run.advanceClock("s1")
      await run.until("s3", ({ snapshot }) => snapshot.lastIncludedIndex === 1)
      fromThird()
      await written
      run.lose(among("s1"))
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  "replication/raft-cluster/sabotage-log-forgotten": {
    ...store(["s1", "s2"], { change: rules.logForgotten }),
    script: changesLeader(2, (run) => run.restart("s3")),
  },
  "replication/raft-cluster/sabotage-any-log-wins": {
    ...store(["s1", "s2"], { change: rules.anyLogWins }),
    script: changesLeader(2),
  },
  // The third server helps to elect the second, and then acknowledges a write of the first.
  "replication/raft-cluster/sabotage-earlier-term-accepted": {
    ...store(["s1", "s2"], { change: rules.earlierTermAccepted }),
    script: async (run) => {
      run.lose(among("s1", (name) => name === "s2"))
      await elect(run, "s1", 1)
      await elect(run, "s2", 2)
      const written = put(run, "c1")
      await (run.isBroken ? written : run.until("s1", ({ role }) => role._tag === "Follower"))
      await get(run, "c2")
    },
  },
  "replication/raft-cluster/sabotage-answered-early": {
    ...store(["s1", "s2"], { change: rules.answeredEarly }),
    script: async (run) => {
      await elect(run, "s1", 1)
      run.lose(among("s1"))
      await put(run, "c1")
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  // The followers acknowledge a read, and the leader commits the write that has replaced it.
  "replication/raft-cluster/sabotage-entry-replaced": {
    ...store(["s1", "s1", "s2"], { change: rules.entryReplaced }),
    script: async (run) => {
      const hasEntryOf = (client: string) => ({ log }: any) => log.at(-1)?.request?.client === client
      await elect(run, "s1", 1)
      const arrive = run.hold(({ from, to }) => isServer(from) && to === "s1")
      // With the bug, this read gets no result.
      get(run, "c1").catch(() => {})
      await Promise.all(["s2", "s3"].map((server) => run.until(server, hasEntryOf("c1"))))
      const written = put(run, "c2")
      await run.until("s1", hasEntryOf("c2"))
      arrive()
      await written
      run.lose(among("s1"))
      await elect(run, "s2", 2)
      await get(run, "c3")
    },
  },
  // The first server retains a conflicting entry at the index where the others have the write.
  "replication/raft-cluster/sabotage-not-consistent": {
    ...store(["s1", "s2", "s3"], { change: rules.notConsistent }),
    script: async (run) => {
      await elect(run, "s1", 1)
      const heal = run.lose(among("s1"))
      const own = get(run, "c1")
      await run.until("s1", ({ log }) => log.length === 1)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await elect(run, "s3", 3)
      heal()
      await request(run, "c3", { _tag: "Put", key: "y", value: "2" })
      await run.advanceClock("s3")
      await run.until("s1", ({ log }) => log.length === 2)
      await elect(run, "s1", 4)
      await run.advanceClock("c1")
      await own
      await get(run, "c1")
    },
  },
  // Figure 8 of the paper: an entry of term 1 is committed by counting replicas in term 3, then overwritten by one of
  // term 2.
  "replication/raft-cluster/sabotage-figure-8": {
    ...store(["s1", "s2"], { change: rules.earlierTermCommitted }),
    script: async (run) => {
      await elect(run, "s1", 1)
      const healFirst = run.lose(among("s1"))
      const early = put(run, "c1")
      await run.until("s1", ({ log }) => log.length === 1)
      await elect(run, "s2", 2)
      const healSecond = run.lose(among("s2"))
      const other = get(run, "c2")
      await run.until("s2", ({ log }) => log.length === 1)
      healFirst()
      await elect(run, "s1", 3)
      await run.advanceClock("s1")
      await early
      healSecond()
      run.lose(among("s1"))
      await elect(run, "s2", 4)
      await run.advanceClock("s2")
      await other
      await get(run, "c2")
    },
  },
  "replication/raft-cluster/sabotage-applied-twice": {
    ...store(["s1"], { change: rules.appliedTwice }),
    script: retries(),
  },
  "replication/raft-cluster/sabotage-snapshot-without-answers": {
    ...store(["s1"], { change: rules.snapshotWithoutAnswers }),
    script: retries(async (run) => {
      await run.restart("s1")
      await elect(run, "s1", 2)
    }),
  },
  // A restarted client reuses its request numbers, and gets an old cached response.
  "replication/raft-cluster/sabotage-numbers-forgotten": {
    ...store(["s1", "s1"], { change: { forgets: ["reserved"] }, target: "c" }),
    script: async (run) => {
      await elect(run, "s1", 1)
      await get(run, "c1")
      await put(run, "c2")
      await run.restart("c1")
      await get(run, "c1")
    },
  },
  // The same after the loss of its disk, if it does not take its numbers from the clock.
  "replication/raft-cluster/sabotage-client-disk-blank": {
    ...store(["s1", "s1"], { change: () => ({ afterDataLoss: (state: unknown) => state }), target: "c" }),
    script: async (run) => {
      await elect(run, "s1", 1)
      await get(run, "c1")
      await put(run, "c2")
      await run.restart("c1", { losesDisk: true })
      await get(run, "c1")
    },
  },
  // The client swaps in 0, and its next swap returns null.
  "replication/raft-cluster/sabotage-falsy-operation-replaced": {
    ...store(["s1"], { change: defaultsOperation, target: "c", workload: { object: swap, operations: SWAPS } }),
    script: async (run) => {
      await elect(run, "s1", 1)
      await request(run, "c1", 0)
      await request(run, "c1", null)
    },
  },
  // The first server removes both others, and forms a majority alone.
  "replication/raft-cluster/sabotage-changes-at-once": {
    ...store(["s1", "s2"], { change: rules.changesAtOnce, changes: 2 }),
    script: async (run) => {
      await elect(run, "s1", 1)
      await run.until("s1", ({ commitIndex }) => commitIndex === 1)
      run.lose(among("s1"))
      await run.call("s1", "choose", "change", { server: "s2" })
      await run.call("s1", "choose", "change", { server: "s3" })
      await put(run, "c1")
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  "replication/raft-reads/sabotage-reads-alone": {
    ...store(["s1", "s2"], { change: rules.readsAlone, reads: { isRead } }),
    script: async (run) => {
      await elect(run, "s1", 1)
      run.lose(among("s1"))
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // The second server has the value in its log, and does not know that it is committed.
  "replication/raft-reads/sabotage-reads-early": {
    ...store(["s1", "s2"], { change: rules.readsEarly, reads: { isRead } }),
    script: async (run) => {
      const heal = run.lose(among("s3"))
      await elect(run, "s1", 1)
      await put(run, "c1")
      heal()
      run.lose(among("s1"))
      run.lose(({ from, message }) => from === "s2" && message._tag === "AppendEntries")
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  // The confirmation arrives after the leader's lease should have expired.
  "replication/raft-reads/sabotage-confirmed-late": {
    ...store(["s1", "s2"], { change: rules.confirmedLate, clock: {}, ...leasing }),
    script: async (run) => {
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s1", 1)
      const arrive = run.hold(({ message }) => message._tag === "Confirmed")
      const read = get(run, "c1")
      await run.until("s1", ({ role }) => role.asked === 1)
      await run.advanceClock("s1", 2)
      arrive()
      await read
      run.lose(among("s1"))
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // The follower that granted the lease restarts. It must let an election timeout pass before it votes.
  "replication/raft-reads/sabotage-lease-forgotten": {
    ...store(["s1", "s2"], { change: rules.leaseForgotten, clock: {}, ...leasing }),
    script: async (run) => {
      run.lose(({ message, to }) => to === "s2" && message._tag === "Confirm")
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s1", 1)
      await get(run, "c1")
      run.lose(among("s1"))
      await run.restart("s3")
      if ((await run.call("s3", "state")).isLoyal) {
        for (const server of ["s1", "s3"]) await run.advanceClock(server, ELECTION)
      }
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // The leader's clock runs half as fast as the others.
  "replication/raft-reads/clocks-apart-read": {
    ...store(["s1", "s2"], {
      clock: { rate: { min: 1, max: 2 } },
      ...leasing,
      reads: { isRead, lease: 1 },
      mistake: { reads: { isRead, lease: 2 }, allowUnsafeTiming: true },
    }),
    script: async (run) => {
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s1", 1)
      await get(run, "c1")
      run.lose(among("s1"))
      await run.advanceClock("s1", Math.ceil(ELECTION / 2) - 1)
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // No clock drifts, but the lease is longer than the election timeout.
  "replication/raft-reads/sabotage-lease-rounded-up": {
    ...store(["s1", "s2"], {
      clock: {},
      ...leasing,
      mistake: { reads: { isRead, lease: 4 }, allowUnsafeTiming: true },
    }),
    script: async (run) => {
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s1", 1)
      await get(run, "c1")
      run.lose(among("s1"))
      await run.advanceClock("s1", 3)
      await run.advanceClock("s3", ELECTION)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // The membership-change bug of 2015: the first server adds the fifth, and the second server removes the first.
  "replication/raft-cluster/sabotage-changes-early": {
    ...store(["s1", "s2"], {
      change: rules.changesEarly,
      servers: 5,
      members: names("s", 4),
      changes: "unbounded",
    }),
    script: async (run) => {
      const isolated = run.lose(({ from, message }) => from === "s1" && message._tag === "AppendEntries")
      await elect(run, "s1", 1)
      await run.call("s1", "choose", "change", { server: "s5" })
      run.lose(({ from, message, to }) => from === "s2" && to !== "s3" && message._tag === "AppendEntries")
      await elect(run, "s2", 2)
      await run.call("s2", "choose", "change", { server: "s1" })
      await put(run, "c2")
      isolated()
      run.lose(among("s2"))
      run.lose(among("s3"))
      await elect(run, "s1", 3)
      await get(run, "c1")
    },
  },
  // A server that has lost its disk must not rejoin under the same name.
  "replication/raft-cluster/disk-lost": {
    ...store(["s1", "s2"]),
    script: changesLeader(1, (run) => run.restart("s3", { losesDisk: run.isBroken })),
  },
  // Both servers are removed before the third loses its disk, but the second keeps running.
  "replication/raft-cluster/disk-replaced-beside-removed": {
    ...store(["s1", "s2"], { changes: 2 }),
    script: changesLeader(1, async (run) => {
      for (const server of ["s2", "s3"]) {
        await run.call("s1", "choose", "change", { server })
        await run.until("s1", ({ commitIndex, log }) => log.at(-1).members !== null && commitIndex === log.length)
      }
      await run.restart("s3", { losesDisk: run.isBroken })
    }),
  },
}
