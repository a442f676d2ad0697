/**
 * Broken rules of Raft, and what must happen until a client sees that.
 *
 * Each client asks one server. Where nothing else is said, the first server leads and is cut off, and what it has answered is gone when the second one leads.
 *
 * @module
 */
import { Schema } from "effect"
import { keyValueStore } from "../../../model-check/oracle/index.ts"
import { raftSabotage } from "../../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { basicRaft } from "../../../model-check/suites/replication/raft-cluster/service.ts"
import { raftReadsSabotage } from "../../../model-check/suites/replication/raft-reads/sabotage.ts"
import { type Change, changed } from "../../../model-check/suites/sabotage.ts"
import { named, names, sampled, unordered } from "../../../src/index.ts"
import { raftClient, raftCluster } from "../../../src/replication/index.ts"
import type { Schedule } from "./schedule.ts"
import type { Mail, ScheduledRun } from "./scheduled-run.ts"

const Operation = Schema.TaggedUnion({
  Get: { key: Schema.String },
  Put: { key: Schema.String, value: Schema.String },
  Append: { key: Schema.String, value: Schema.String },
})
const operations = sampled(Operation, [{ _tag: "Get", key: "x" }])

const object = keyValueStore()
const rules = { ...raftSabotage(object), ...raftReadsSabotage(object) }

type Options = Partial<Omit<Parameters<typeof raftCluster>[0], "servers">>

/**
 * A replicated store whose clients ask one server each: these.
 *
 * @param how - what is broken: a `change` of those whose names begin so, or a `mistake` in how the cluster is set up.
 */
const store = (
  asked: ReadonlyArray<string>,
  { change, mistake = {}, servers = 3, who = "s", ...options }:
    & { readonly change?: Change; readonly mistake?: Options; readonly servers?: number; readonly who?: string }
    & Options = {},
): Pick<Schedule, "system" | "object" | "processes"> => ({
  object,
  processes: [...names("s", servers), ...names("c", asked.length)],
  system: (isBroken) => {
    const { definition } = raftCluster({
      object,
      servers: names("s", servers),
      clients: asked.map(() => ({ operations, requests: "unbounded" })),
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
      const server = asked[Number(name.slice(1)) - 1] as string
      const own = name.startsWith("c")
        ? raftClient({ operations, requests: "unbounded", servers: [server] })
        : process
      return named(name, isBroken && change !== undefined && name.startsWith(who) ? changed(own, change) : own)
    })
    return { definition: { ...definition, processes } }
  },
})

/** In so many ticks a server hears of no leader. */
const ELECTION = 3

/** The clock of a server goes on until it is a candidate in a term, and then it leads. It must not win an earlier one. */
export const elect = async (run: ScheduledRun, server: string, term: number): Promise<void> => {
  for (let { currentTerm } = await run.call(server, "state"); currentTerm < term;) {
    await run.hurry(server, ELECTION)
    currentTerm = (await run.until(server, (state) => state.currentTerm > currentTerm)).currentTerm
  }
  await run.until(server, ({ currentTerm, role }) => currentTerm === term && role._tag === "Leader")
}

const ask = (run: ScheduledRun, client: string, operation: typeof Operation.Type): Promise<unknown> =>
  run.record(client, operation, () => run.call(client, "request", "ask", { operation }))
const get = (run: ScheduledRun, client: string) => ask(run, client, { _tag: "Get", key: "x" })
const put = (run: ScheduledRun, client: string, value = "1") => ask(run, client, { _tag: "Put", key: "x", value })
const append = (run: ScheduledRun, client: string) => ask(run, client, { _tag: "Append", key: "x", value: "1" })

const isServer = (name: string): boolean => name.startsWith("s")
/** Messages from a server to other ones, and back. */
const among = (server: string, others: (name: string) => boolean = isServer) => ({ from, to }: Mail): boolean =>
  (from === server && others(to)) || (to === server && others(from))

/** A server votes in the same term for two others, of which each has one client. */
const votesTwice = (change: Change): Schedule => ({
  ...store(["s1", "s2"], { change }),
  happens: async (run) => {
    run.lose(among("s1", (name) => name === "s2"))
    const arrive = run.keep(({ from, to }) => from === "s3" && to === "s1")
    await run.hurry("s1")
    await run.until("s3", ({ votedFor }) => votedFor === "s1")
    await run.restart("s3")
    await elect(run, "s2", 1)
    arrive()
    await elect(run, "s1", 1)
    await put(run, "c1")
    await get(run, "c2")
  },
})

/** The first server leads, and commits a value with the third one. Then the second one leads, in this term. */
const changesLeader =
  (term: number, between: (run: ScheduledRun) => Promise<unknown> = async () => {}): Schedule["happens"] =>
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

/** A client is not answered, and asks again. */
const asksAgain =
  (between: (run: ScheduledRun) => Promise<unknown> = async () => {}): Schedule["happens"] => async (run) => {
    await elect(run, "s1", 1)
    const heal = run.lose(({ to }) => to === "c1")
    const appended = append(run, "c1")
    await run.until("s1", ({ commitIndex }) => commitIndex === 1)
    await run.call("s1", "choose", "compact")
    await between(run)
    heal()
    await run.hurry("c1")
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

/** The schedules, by the configurations that break the same rule in a model. */
export const raftSchedules: { readonly [configuration: string]: Schedule } = {
  "replication/raft-cluster/sabotage-vote-forgotten": votesTwice(rules.voteForgotten),
  "replication/raft-cluster/sabotage-term-forgotten": votesTwice(rules.termForgotten),
  "replication/raft-cluster/sabotage-log-forgotten": {
    ...store(["s1", "s2"], { change: rules.logForgotten }),
    happens: changesLeader(2, (run) => run.restart("s3")),
  },
  "replication/raft-cluster/sabotage-any-log-wins": {
    ...store(["s1", "s2"], { change: rules.anyLogWins }),
    happens: changesLeader(2),
  },
  "replication/raft-cluster/sabotage-answered-early": {
    ...store(["s1", "s2"], { change: rules.answeredEarly }),
    happens: async (run) => {
      await elect(run, "s1", 1)
      run.lose(among("s1"))
      await put(run, "c1")
      await elect(run, "s2", 2)
      await get(run, "c2")
    },
  },
  // The first server has an entry of its own at the place at which the others have the value, and keeps it.
  "replication/raft-cluster/sabotage-not-consistent": {
    ...store(["s1", "s2", "s3"], { change: rules.notConsistent }),
    happens: async (run) => {
      await elect(run, "s1", 1)
      const heal = run.lose(among("s1"))
      const own = get(run, "c1")
      await run.until("s1", ({ log }) => log.length === 1)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await elect(run, "s3", 3)
      heal()
      await ask(run, "c3", { _tag: "Put", key: "y", value: "2" })
      await run.hurry("s3")
      await run.until("s1", ({ log }) => log.length === 2)
      await elect(run, "s1", 4)
      await run.hurry("c1")
      await own
      await get(run, "c1")
    },
  },
  // Figure 8 of the paper: an entry of the first term is counted in the third one, and replaced by one of the second.
  "replication/raft-cluster/sabotage-earlier-term-committed": {
    ...store(["s1", "s2"], { change: rules.earlierTermCommitted }),
    happens: async (run) => {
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
      await run.hurry("s1")
      await early
      healSecond()
      run.lose(among("s1"))
      await elect(run, "s2", 4)
      await run.hurry("s2")
      await other
      await get(run, "c2")
    },
  },
  "replication/raft-cluster/sabotage-applied-twice": {
    ...store(["s1"], { change: rules.appliedTwice }),
    happens: asksAgain(),
  },
  "replication/raft-cluster/sabotage-snapshot-without-answers": {
    ...store(["s1"], { change: rules.snapshotWithoutAnswers }),
    happens: asksAgain(async (run) => {
      await run.restart("s1")
      await elect(run, "s1", 2)
    }),
  },
  // A client that starts again numbers its requests as before, and gets an earlier answer.
  "replication/raft-cluster/sabotage-numbers-forgotten": {
    ...store(["s1", "s1"], { change: { forgets: ["reserved"] }, who: "c" }),
    happens: async (run) => {
      await elect(run, "s1", 1)
      await get(run, "c1")
      await put(run, "c2")
      await run.restart("c1")
      await get(run, "c1")
    },
  },
  // The first server removes both others, and is a majority.
  "replication/raft-cluster/sabotage-changes-at-once": {
    ...store(["s1", "s2"], { change: rules.changesAtOnce, changes: 2 }),
    happens: async (run) => {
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
    happens: async (run) => {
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
    happens: async (run) => {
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
  // The leader's lease is over when it is confirmed.
  "replication/raft-reads/sabotage-confirmed-late": {
    ...store(["s1", "s2"], { change: rules.confirmedLate, clock: {}, ...leasing }),
    happens: async (run) => {
      await run.hurry("s3", ELECTION)
      await elect(run, "s1", 1)
      const arrive = run.keep(({ message }) => message._tag === "Confirmed")
      const read = get(run, "c1")
      await run.until("s1", ({ role }) => role.asked === 1)
      await run.hurry("s1", 2)
      arrive()
      await read
      run.lose(among("s1"))
      await run.hurry("s3", ELECTION)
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
      mistake: { reads: { isRead, lease: 2 }, mayBeWrong: true },
    }),
    happens: async (run) => {
      await run.hurry("s3", ELECTION)
      await elect(run, "s1", 1)
      await get(run, "c1")
      run.lose(among("s1"))
      await run.hurry("s1", Math.ceil(ELECTION / 2) - 1)
      await run.hurry("s3", ELECTION)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // No clock drifts, but the lease is longer than the election timeout.
  "replication/raft-reads/sabotage-lease-rounded-up": {
    ...store(["s1", "s2"], { clock: {}, ...leasing, mistake: { reads: { isRead, lease: 4 }, mayBeWrong: true } }),
    happens: async (run) => {
      await run.hurry("s3", ELECTION)
      await elect(run, "s1", 1)
      await get(run, "c1")
      run.lose(among("s1"))
      await run.hurry("s1", 3)
      await run.hurry("s3", ELECTION)
      await elect(run, "s2", 2)
      await put(run, "c2")
      await get(run, "c1")
    },
  },
  // The mistake of 2015: the first server adds the fifth one, and the second server removes the first.
  "replication/raft/change-before-commit": {
    ...store(["s1", "s2"], {
      change: rules.changesEarly,
      servers: 5,
      members: names("s", 4),
      changes: "unbounded",
    }),
    happens: async (run) => {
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
  // Whoever has lost its disk must not come back under its name.
  "replication/raft-cluster/disk-lost": {
    ...store(["s1", "s2"]),
    happens: changesLeader(1, (run) => run.restart("s3", { losesDisk: run.isBroken })),
  },
}
