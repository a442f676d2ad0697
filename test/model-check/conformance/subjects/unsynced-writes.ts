/**
 * Protocols on a disk that needs syncs. Each model-written bug acts on a write that a crash can still lose.
 *
 * @module
 */
import {
  type AtomicCommitSubject,
  type BufferedDisk,
  checkAtomicCommit,
  checkConsensus,
  checkReplicatedStore,
  type CommitState,
} from "../../../../model-check/conformance/index.ts"
import type { NodeContext } from "../../../../model-check/simulation/index.ts"
import { synod } from "./consensus.ts"
import { family } from "./family.ts"
import { Server } from "./raft.ts"

const ignore = (): void => {}

/** A participant that has lost its vote never asks for the decision, which violates `progress`. */
const COMMIT_BUGS = {
  "votes before the sync": "progress",
  "decides before the sync": "agreement",
  "joins a sync that began earlier": "agreement",
  "tells an unsynced decision": "agreement",
  "skips the sync for a retried prepare": "progress",
  "trusts its log after a restart": "agreement",
}

type CommitBug = keyof typeof COMMIT_BUGS

/** A log with group commit: one sync runs at a time, and serves all callers that have waited for it. */
const logOn = (disk: BufferedDisk, bug: CommitBug | undefined) => {
  const states = disk.get<Record<string, CommitState>>("log") ?? {}
  let running: Promise<void> | undefined
  let isDirty = bug !== "trusts its log after a restart"
  const start = (): Promise<void> | undefined => {
    if (running !== undefined || !isDirty) return running
    isDirty = false
    return running = disk.sync().finally(() => running = undefined)
  }
  return {
    states,
    append(id: string, state: CommitState): void {
      isDirty = true
      disk.write("log", Object.assign(states, { [id]: state }))
    },
    flush: () => running && isDirty && bug !== "joins a sync that began earlier" ? running.then(start) : start(),
  }
}

/** Two-phase commit with presumed abort. A participant never syncs the decision, since it can ask for it again. */
export const groupCommit = (bug: CommitBug | undefined): AtomicCommitSubject<any, any, BufferedDisk> => ({
  recovers: true,
  transactions: 3,
  state: (participant, id) => participant.states[id] ?? "working",
  participant({ coordinator, disk, vetoes }) {
    const { append, flush, states } = logOn(disk, bug)
    const poll = (id: string) => coordinator.decision(id).then((end?: CommitState) => end && append(id, end), ignore)
    setInterval(() => Object.keys(states).filter((id) => states[id] === "prepared").forEach(poll), 2_000)
    return {
      states,
      end: append,
      async prepare(id: string) {
        const isRetry = id in states
        if (!isRetry) append(id, vetoes.includes(id) ? "aborted" : "prepared")
        const flushed = isRetry && bug === "skips the sync for a retried prepare" ? undefined : flush()
        if (bug !== "votes before the sync") await flushed
        return states[id] !== "aborted"
      },
    }
  },
  coordinator({ disk, participants }) {
    const { append, flush, states } = logOn(disk, bug)
    const started = new Set<string>()
    return {
      async decision(id: string) {
        const known = states[id] ?? (started.has(id) ? undefined : "aborted")
        if (bug !== "tells an unsynced decision") await flush()
        return known
      },
      async run(id: string) {
        started.add(id)
        const votes = await Promise.all(
          participants.map((one) => one.prepare(id).catch(() => one.prepare(id)).catch(() => false)),
        )
        append(id, votes.includes(false) ? "aborted" : "committed")
        const flushed = flush()
        if (bug !== "decides before the sync") await flushed
        for (const one of participants) one.end(id, states[id]).catch(ignore)
        return states[id] === "committed"
      },
    }
  },
})

export const syncedCommit = family(
  "two-phase commit with syncs",
  COMMIT_BUGS,
  (bug, options) => checkAtomicCommit(groupCommit(bug), options),
)

/**
 * Adapts a node that uses `disk.set` and one-way messages: its writes are unsynced, and each message waits for a sync of
 * the writes before it.
 *
 * @param early - the type of the messages that do not wait.
 * @param waitsForOwn - whether such a message does wait for a sync that it has started itself.
 */
export const syncing = (
  { disk, id, peers }: NodeContext<any, BufferedDisk>,
  early?: string,
  waitsForOwn = false,
): NodeContext<any> => {
  let isDirty = true
  let synced = Promise.resolve()
  const set = (key: string, value: unknown): void => {
    isDirty = true
    disk.write(key, value)
  }
  const gated = (peer: any) => ({
    async receive(...args: Array<any>) {
      const waits = args.at(-1).type !== early || (waitsForOwn && isDirty)
      if (isDirty) synced = disk.sync()
      isDirty = false
      if (waits) await synced
      return peer.receive(...args)
    },
  })
  return { id, disk: { get: disk.get, set, delete: (key) => set(key, undefined) }, peers: peers.map(gated) }
}

const PAXOS_MESSAGES = {
  "promises before the sync": "1b",
  "votes before the sync": "2b",
}

export const syncedPaxos = family(
  "Paxos with syncs",
  {
    "promises before the sync": "agreement",
    "votes before the sync": "agreement",
  },
  (bug, options) =>
    checkConsensus({ node: (context) => synod()(syncing(context, bug && PAXOS_MESSAGES[bug])) }, options),
)

const RAFT_MESSAGES = {
  "votes before the sync": "Vote",
  "acknowledges entries before the sync": "Appended",
  "counts its own entries before the sync": "Append",
  "acknowledges a heartbeat before the sync": "Appended",
}

export const syncedRaft = family(
  "Raft with syncs",
  {
    "votes before the sync": "linearizability",
    "acknowledges entries before the sync": "linearizability",
    "counts its own entries before the sync": "linearizability",
    "acknowledges a heartbeat before the sync": "linearizability",
  },
  (bug, options) =>
    checkReplicatedStore({
      node: (context) => new Server(syncing(context, bug && RAFT_MESSAGES[bug], bug?.includes("heartbeat"))),
    }, options),
)
