/**
 * Raft with ReadIndex, and the multi-writer ABD register, with model-written bugs.
 *
 * @module
 */
import { checkReplicatedStore } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const ignore = () => {}

/** Resolves with the first `count` results, and rejects once that many are impossible. */
const firstOf = <A>(count: number, calls: Array<Promise<A>>) =>
  new Promise<Array<A>>((resolve, reject) => {
    const results: Array<A> = []
    let failures = 0
    for (const call of calls) {
      call.then(
        (result) => results.push(result) === count && resolve([...results]),
        () => ++failures > calls.length - count && reject(new Error("no quorum")),
      )
    }
  })

interface Entry {
  readonly term: number
  /** Absent in the no-op that starts a term. */
  readonly write?: readonly [key: string, value: string]
}

interface Raft {
  requestVote(request: { term: number; candidate: number; lastIndex: number; lastTerm: number }): {
    term: number
    isGranted: boolean
  }
  appendEntries(request: { term: number; prev: number; prevTerm: number; entries: Array<Entry>; commit: number }): {
    term: number
    isMatch: boolean
    length: number
  }
}

const HEARTBEAT = 100
const ELECTION_TIMEOUT = 300
const BATCH = 2

const raft = family("Raft", {
  // A restarted server votes twice in one term, and the two leaders commit different entries at one index.
  voteNotPersisted: "linearizability",
  // A candidate with a long log of an old term wins, and overwrites a committed entry.
  comparesOnlyLogLength: "linearizability",
  // A late vote of an earlier term elects a second leader, or one without a committed entry.
  countsStaleVotes: "linearizability",
  // A follower keeps a conflicting entry before the new ones, applies it, and serves it as a later leader.
  ignoresPrevTerm: "linearizability",
  // A late AppendEntries removes acknowledged entries from a follower, which then elects a leader without them.
  alwaysTruncates: "linearizability",
  // A reply also acknowledges the entries that were appended since its request, so an unreplicated write commits.
  matchIndexFromOwnLog: "linearizability",
  // Figure 8 of the paper: an entry of an earlier term is committed by counting replicas, and then overwritten.
  commitsEarlierTerms: "linearizability",
  // A deposed leader acknowledges a write when another leader's entry commits at its index.
  acknowledgesByIndex: "linearizability",
  // A deposed leader serves a stale value.
  readsWithoutQuorum: "linearizability",
  // A new leader serves a read before it knows that the last write has committed.
  readsBeforeNoOp: "linearizability",
}, (bug, options) =>
  checkReplicatedStore<Raft>({
    node({ disk, id, peers }) {
      const others = [...peers.keys()].filter((peer) => peer !== id)
      const quorum = Math.floor(peers.length / 2) + 1
      let term = disk.get<number>("term") ?? 0
      let votedFor = bug === "voteNotPersisted" ? null : disk.get<number | null>("votedFor") ?? null
      /** Index 0 is a sentinel, which always matches. */
      const log = disk.get<Array<Entry>>("log") ?? [{ term: 0 }]
      let role: "follower" | "candidate" | "leader" = "follower"
      let votes = new Set<number>()
      let nextIndex: Array<number> = []
      let matchIndex: Array<number> = []
      let commitIndex = 0
      const values = new Map<string, string>()
      const waiters = new Map<number, (committed: Entry) => void>()
      let timer: ReturnType<typeof setTimeout> | undefined

      const enterTerm = (next: number, vote: number | null) => {
        disk.set("term", term = next)
        disk.set("votedFor", votedFor = vote)
      }
      const resetTimer = () => {
        clearTimeout(timer)
        timer = role === "leader"
          ? setTimeout(heartbeat, HEARTBEAT)
          // oxlint-disable-next-line no-restricted-properties -- the simulation seeds it
          : setTimeout(campaign, ELECTION_TIMEOUT * (1 + Math.random()))
      }
      const observe = (seen: number) => {
        if (seen <= term) return
        enterTerm(seen, null)
        const wasLeader = role === "leader"
        role = "follower"
        if (wasLeader) resetTimer()
      }
      const commitUpTo = (index: number) => {
        while (commitIndex < index) {
          const entry = log[++commitIndex]
          if (entry.write) values.set(...entry.write)
          waiters.get(commitIndex)?.(entry)
          waiters.delete(commitIndex)
        }
      }

      /** Resolves if the peer still accepts this leader. */
      const replicate = async (peer: number) => {
        const prev = nextIndex[peer] - 1
        const entries = log.slice(prev + 1, prev + 1 + BATCH)
        const request = { term, prev, prevTerm: log[prev].term, entries, commit: commitIndex }
        const reply = await peers[peer].appendEntries(request)
        observe(reply.term)
        if (term !== request.term) throw new Error("deposed")
        const before = nextIndex[peer]
        if (reply.isMatch) {
          const last = prev + entries.length
          nextIndex[peer] = Math.max(before, last + 1)
          matchIndex[peer] = Math.max(matchIndex[peer], bug === "matchIndexFromOwnLog" ? log.length - 1 : last)
          const replicated = matchIndex.with(id, log.length - 1).toSorted((a, b) => b - a)[quorum - 1]
          if (log[replicated].term === term || bug === "commitsEarlierTerms") commitUpTo(replicated)
        } else nextIndex[peer] = Math.min(before, prev, reply.length)
        if (nextIndex[peer] !== before && nextIndex[peer] < log.length) replicate(peer).catch(ignore)
      }
      const heartbeat = () => {
        for (const peer of others) replicate(peer).catch(ignore)
        resetTimer()
      }
      const append = (entry: Entry) => {
        log.push(entry)
        disk.set("log", log)
        heartbeat()
      }
      const campaign = () => {
        role = "candidate"
        enterTerm(term + 1, id)
        votes = new Set([id])
        resetTimer()
        const request = { term, candidate: id, lastIndex: log.length - 1, lastTerm: log[log.length - 1].term }
        for (const peer of others) {
          peers[peer].requestVote(request).then((reply) => {
            observe(reply.term)
            if (term !== request.term && bug !== "countsStaleVotes") return
            if (role !== "candidate" || !reply.isGranted || votes.add(peer).size < quorum) return
            role = "leader"
            nextIndex = peers.map(() => log.length)
            matchIndex = peers.map(() => 0)
            append({ term })
          }, ignore)
        }
      }

      resetTimer()
      return {
        requestVote({ candidate, lastIndex, lastTerm, term: candidateTerm }) {
          observe(candidateTerm)
          const termLead = bug === "comparesOnlyLogLength" ? 0 : lastTerm - log[log.length - 1].term
          const isUpToDate = termLead > 0 || (termLead === 0 && lastIndex >= log.length - 1)
          const isGranted = candidateTerm === term && (votedFor ?? candidate) === candidate && isUpToDate
          if (isGranted) {
            enterTerm(term, candidate)
            resetTimer()
          }
          return { term, isGranted }
        },
        appendEntries({ commit, entries, prev, prevTerm, term: leaderTerm }) {
          observe(leaderTerm)
          if (leaderTerm < term) return { term, isMatch: false, length: log.length }
          role = "follower"
          resetTimer()
          const isMatch = prev < log.length && (log[prev].term === prevTerm || bug === "ignoresPrevTerm")
          if (isMatch) {
            const hasNew = entries.some((entry, at) => log[prev + 1 + at]?.term !== entry.term)
            if (hasNew || bug === "alwaysTruncates") {
              log.splice(prev + 1, Infinity, ...entries)
              disk.set("log", log)
            }
            commitUpTo(Math.min(commit, prev + entries.length))
          }
          return { term, isMatch, length: log.length }
        },
        async write(key: string, value: string) {
          if (role !== "leader") throw new Error("not the leader")
          const entry: Entry = { term, write: [key, value] }
          const committed = new Promise<Entry>((resolve) => waiters.set(log.length, resolve))
          append(entry)
          if ((await committed).term !== entry.term && bug !== "acknowledgesByIndex") throw new Error("overwritten")
        },
        async read(key: string) {
          if (role !== "leader") throw new Error("not the leader")
          if (log[commitIndex]?.term !== term && bug !== "readsBeforeNoOp") {
            throw new Error("the no-op is not committed")
          }
          const value = values.get(key)
          if (bug !== "readsWithoutQuorum") await firstOf(quorum - 1, others.map(replicate))
          return value
        },
      }
    },
  }, options))

interface Tagged {
  readonly counter: number
  readonly writer: number
  readonly value: string | null
}

interface Abd {
  query(key: string): Tagged
  update(key: string, tagged: Tagged): void
}

const abd = family("ABD", {
  // One read sees an incomplete write, and a later read misses it.
  noWriteBack: "linearizability",
  // A read returns before its write-back has reached a quorum, and a later read misses the value.
  writeBackNotAwaited: "linearizability",
  // Two writers use the same counter, and replicas keep different values for it.
  noTieBreak: "linearizability",
  // Two concurrent writes on one node get the same tag, and replicas keep different values for it.
  reusesTag: "linearizability",
  // A late update replaces a newer value.
  updatesUnconditionally: "linearizability",
}, (bug, options) =>
  checkReplicatedStore<Abd>({
    node({ disk, id, peers }) {
      const quorum = Math.floor(peers.length / 2) + 1
      const newer = (a: Tagged, b: Tagged) =>
        (b.counter - a.counter || (bug === "noTieBreak" ? 0 : b.writer - a.writer)) > 0 ? b : a
      const query = (key: string) => disk.get<Tagged>(`key ${key}`) ?? { counter: 0, writer: 0, value: null }
      const newest = async (key: string) => (await firstOf(quorum, peers.map((peer) => peer.query(key)))).reduce(newer)
      const store = (key: string, tagged: Tagged) => firstOf(quorum, peers.map((peer) => peer.update(key, tagged)))
      return {
        query,
        update: (key, tagged) =>
          disk.set(`key ${key}`, bug === "updatesUnconditionally" ? tagged : newer(query(key), tagged)),
        async read(key: string) {
          const tagged = await newest(key)
          if (bug === "writeBackNotAwaited") store(key, tagged).catch(ignore)
          else if (bug !== "noWriteBack") await store(key, tagged)
          return tagged.value
        },
        async write(key: string, value: string) {
          const seen = await newest(key)
          const counter = Math.max(seen.counter, bug === "reusesTag" ? 0 : disk.get<number>("counter") ?? 0) + 1
          disk.set("counter", counter)
          await store(key, { counter, writer: id, value })
        },
      }
    },
  }, options))

export const stores = [raft, abd]
