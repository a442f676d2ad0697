/**
 * The bug in Raft's single-server membership change: Ongaro, *bug in single-server membership changes* (raft-dev, July
 * 2015), about section 4.1 of his dissertation (2014).
 *
 * Majorities of two configurations that differ by one server overlap, so such changes are safe under a single leader.
 * But two successive leaders may each change the same configuration, and majorities of *their* configurations need not
 * overlap. The fix: a leader makes no change until it has committed an entry of its own term.
 *
 * Here `s1` leads in term 1, and may stand again in term 3; `s2` may stand in term 2. Each removes one of the four
 * servers. The model has elections and whole-log replication; entries are committed as in figure 8 of the paper.
 */
import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { ignore, machine, named, names, system, unordered } from "../../../../src/index.ts"

const servers = names("s", 4)

/** A log entry: a leader's no-op at the start of its term, or a new configuration. */
const Entry = Schema.Struct({ term: Schema.Int, members: Schema.NullOr(Schema.Array(Schema.String)) })
type Entry = typeof Entry.Type
type Log = ReadonlyArray<Entry>
const Log = Schema.Array(Entry)

const Message = Schema.TaggedUnion({
  RequestVote: { term: Schema.Int, lastTerm: Schema.Int, length: Schema.Int },
  Vote: { term: Schema.Int },
  Append: { term: Schema.Int, log: Log },
  Acknowledge: { term: Schema.Int, length: Schema.Int },
})

const lastTerm = (log: Log): number => log.at(-1)?.term ?? 0
/** The latest members in the log, committed or not. */
const membersIn = (log: Log): ReadonlyArray<string> =>
  log.findLast(({ members }) => members !== null)?.members ?? servers
const isMajority = (some: ReadonlyArray<string>, log: Log): boolean => {
  const members = membersIn(log)
  return 2 * members.filter((name) => some.includes(name)).length > members.length
}
const isPrefix = (one: Log, other: Log): boolean =>
  one.length <= other.length && one.every(({ term }, index) => term === other[index]?.term)

const raft = machine({
  durable: { term: Schema.Int, log: Log, stood: Schema.Boolean, committed: Log },
  volatile: {
    role: Schema.Literals(["follower", "candidate", "leader"]),
    /** A candidate's voters, or the servers that have acknowledged a leader's whole log. */
    with: Schema.Array(Schema.String),
  },
  messages: Message,
})
const { broadcast, input, next, process, send } = raft

const server = (self: string, leads: boolean, stands: number | null, removes: string | null, waits: boolean) => {
  type State = ReturnType<typeof process>["start"]["state"]
  const others = (log: Log) => membersIn(log).filter((name) => name !== self)
  const appended = (state: State, entry: Entry) => {
    const log = [...state.log, entry]
    return next({ ...state, log, with: [self] }, broadcast(others(log), { _tag: "Append", term: state.term, log }))
  }
  /** Steps down to follower on a higher term. */
  const seen = (state: State, term: number): State =>
    term > state.term ? { ...state, term, role: "follower", with: [] } : state
  const first: Entry = { term: 1, members: null }
  return process({
    // The first entry of term 1 is committed.
    initial: {
      term: 1,
      log: [first],
      stood: false,
      committed: [first],
      role: "follower",
      with: [],
    },
    start: (state) => next(leads ? { ...state, role: "leader", with: servers } : state),
    inputs: {
      ...(stands !== null && {
        stand: input((state: State) =>
          state.stood || state.term >= stands || state.role === "leader" ? ignore : next(
            { ...state, term: stands, stood: true, role: "candidate", with: [self] },
            broadcast(others(state.log), {
              _tag: "RequestVote",
              term: stands,
              lastTerm: lastTerm(state.log),
              length: state.log.length,
            }),
          )
        ),
      }),
      ...(removes !== null && {
        change: input((state: State) => {
          if (state.role !== "leader") return ignore
          // The fix.
          if (waits && lastTerm(state.committed) !== state.term) return ignore
          const members = membersIn(state.log)
          if (!members.includes(removes)) return ignore
          return appended(state, {
            term: state.term,
            members: members.filter((name) => name !== removes),
          })
        }),
      }),
    },
    receive: {
      // A server votes once per term. Each term has one candidate here, so a server in that term has already voted or
      // received from its leader.
      RequestVote: (state, { lastTerm: theirs, length, term }, { from }) => {
        if (term <= state.term) return ignore
        const own = lastTerm(state.log)
        const isCurrent = theirs > own || (theirs === own && length >= state.log.length)
        return next(seen(state, term), isCurrent ? send(from, { _tag: "Vote", term }) : [])
      },
      Vote: (state, { term }, { from }) => {
        if (state.role !== "candidate" || term !== state.term) return ignore
        const votes = [...new Set([...state.with, from])].toSorted()
        if (!isMajority(votes, state.log)) return next({ ...state, with: votes })
        return appended({ ...state, role: "leader" }, { term, members: null })
      },
      Append: (state, { log, term }, { from }) => {
        if (term < state.term) return ignore
        const known = seen(state, term)
        // A stale message from the same leader must not truncate the log.
        if (isPrefix(log, known.log)) return known === state ? ignore : next(known)
        return next({ ...known, log }, send(from, { _tag: "Acknowledge", term, length: log.length }))
      },
      Acknowledge: (state, { length, term }, { from }) => {
        if (state.role !== "leader" || term !== state.term || length !== state.log.length) return ignore
        if (state.committed.length === state.log.length) return ignore
        const holders = [...new Set([...state.with, from])].toSorted()
        // A leader counts replicas only for an entry of its own term, which commits all earlier entries too (figure 8).
        const isCommitted = isMajority(holders, state.log) && lastTerm(state.log) === state.term
        return next(isCommitted ? { ...state, with: [], committed: state.log } : { ...state, with: holders })
      },
    },
    // The initial leader restarts as a follower too.
    restart: (state) => next({ ...state, role: "follower", with: [] }),
    observed: ["committed"],
  })
}

/** The verdict, and the length of the shortest trace to conflicting committed logs. */
const found = (waits: boolean) => {
  const { always, model } = system({
    name: "membership",
    processes: [
      named("s1", server("s1", true, 3, "s4", waits)),
      named("s2", server("s2", false, 2, "s1", waits)),
      named("s3", server("s3", false, null, null, waits)),
      named("s4", server("s4", false, null, null, waits)),
    ],
    network: unordered({ duplication: "unbounded" }),
    faults: { crashRecovery: { total: "unbounded", of: ["s1", "s2"], maxConcurrent: 1 } },
  })
  const agreement = always((s) => isPrefix(s.committed.s1, s.committed.s2) || isPrefix(s.committed.s2, s.committed.s1))
  const search = new ExplicitSearch(model({ agreement }))
  while (!search.run(60_000));
  const [result] = search.report().properties
  return [result?.verdict, result?.trace && result.trace.steps.length - 1]
}

it("two successive leaders commit conflicting logs, with at most one down at a time", () => {
  // `s1` appends its change, which is not replicated. `s2` stands, gets the votes of s3 and s4 (4 steps), and appends
  // its own change, which s4 acknowledges: two of the remaining three. That takes 9 steps. Then `s1` learns of term 2,
  // stands in term 3, is elected by s3 (a majority of *its* three members), and replicates its log there: 6 steps.
  expect(found(false)).toEqual(["violated", 15])
})

it("holds if a leader waits until an entry of its own term is committed", () => {
  expect(found(true)).toEqual(["holds", undefined])
})
