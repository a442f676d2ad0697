/**
 * Seeded bugs of Raft. Each removes one rule. The suite checks them in the model, and a conformance test on real
 * servers.
 *
 * @module
 */
import { andThen, ignore, type SequentialObject } from "../../../../src/index.ts"
import { applyOnce, type ClientRequest, type RaftLogEntry, type Sessions } from "../../../../src/replication/index.ts"
import { committedMembers, membersOf } from "../../../../src/replication/raft-cluster/members.ts"
import { termAt } from "../../../../src/replication/raft-cluster/state.ts"
import { type Change, type HandlerOverride, next, send, without } from "../../sabotage.ts"

const withoutAnswers: HandlerOverride = (original, before) =>
  andThen(original(), (state: any) => {
    const { snapshot } = state
    const emptied = { ...snapshot, sessions: { ...snapshot.sessions, answers: {} } }
    return next(snapshot === before.snapshot ? state : { ...state, snapshot: emptied })
  })

/** Runs a leader's handler as if all its entries were of its own term. Its log and its messages keep the true terms. */
const asIfOwnTerm = (original: Parameters<HandlerOverride>[0], state: any) => {
  const { currentTerm, log, snapshot } = state
  const reaction = original({ ...state, log: log.map((entry: RaftLogEntry) => ({ ...entry, term: currentTerm })) })
  if (reaction._tag !== "Next") return reaction
  const withTrueTerms = (entries: ReadonlyArray<RaftLogEntry>, after: number) =>
    entries.map((entry, at) => log[after + at - snapshot.lastIncludedIndex] ?? entry)
  const corrected = (message: any) =>
    message._tag !== "AppendEntries" ? message : {
      ...message,
      prevLogTerm: termAt(state, message.prevLogIndex) || message.prevLogTerm,
      entries: withTrueTerms(message.entries, message.prevLogIndex),
    }
  const after: any = reaction.state
  return next(
    { ...after, log: withTrueTerms(after.log, after.snapshot.lastIncludedIndex) },
    ...reaction.commands.map((command) =>
      command._tag === "Send" ? { ...command, message: corrected(command.message) } : command
    ),
  )
}

/** The seeded bugs of Raft servers that replicate an object. */
export const raftSabotage = (object: SequentialObject<any, any, any>) =>
  ({
    /** A leader does not wait until the previous membership change is committed. */
    changesAtOnce: {
      inputs: {
        change: (original, state) =>
          andThen(
            original({ ...state, commitIndex: state.log.length }),
            (after: any) =>
              next({
                ...after,
                commitIndex: after.commitIndex > state.log.length ? after.commitIndex : state.commitIndex,
              }),
          ),
      },
    },
    /** A leader changes the membership before it has committed an entry of its own term. */
    changesEarly: {
      inputs: {
        change: (original, { log, snapshot, ...state }) => {
          const { currentTerm: term } = state
          const ofOwnTerm = (entry: RaftLogEntry) => ({ ...entry, term })
          const changed = { ...state, log: log.map(ofOwnTerm), snapshot: { ...snapshot, lastIncludedTerm: term } }
          return andThen(
            original(changed),
            (after: any) => next({ ...after, snapshot, log: [...log, ...after.log.slice(log.length)] }),
          )
        },
      },
    },
    voteForgotten: { forgets: ["votedFor"] },
    termForgotten: { forgets: ["currentTerm"] },
    logForgotten: { forgets: ["log"] },
    anyLogWins: {
      receive: { RequestVote: (original, state, message) => original(state, { ...message, lastLogTerm: Infinity }) },
    },
    /** A follower handles the entries of a deposed leader as if it were still in that leader's term. */
    earlierTermAccepted: {
      receive: {
        AppendEntries: (original, { currentTerm, ...state }, { term }) =>
          state.role._tag === "Follower" && term < currentTerm
            ? andThen(original({ ...state, currentTerm: term }), (after: any) => next({ ...after, currentTerm }))
            : original(),
      },
    },
    /** A follower skips the consistency check. */
    notConsistent: {
      receive: {
        AppendEntries: (original, state, message) =>
          original(state, { ...message, prevLogTerm: state.log[message.prevLogIndex - 1]?.term ?? 0 }),
      },
    },
    /** A leader counts the replicas of entries of earlier terms. */
    earlierTermCommitted: {
      receive: {
        Appended: (original, state, { success }) => success ? asIfOwnTerm(original, state) : original(),
      },
    },
    /** A leader replaces its last entry with a new request, unless that entry is committed. */
    entryReplaced: {
      receive: {
        Request: (original, state) => {
          const { commitIndex, log, role, snapshot } = state
          const isReplaced = role._tag === "Leader" && snapshot.lastIncludedIndex + log.length > commitIndex
          return original(isReplaced ? { ...state, log: log.slice(0, -1) } : state)
        },
      },
    },
    /** A leader responds as soon as it has appended a request. */
    answeredEarly: {
      receive: {
        Request: (original, _, __, { from }) =>
          andThen(original(), (state: any) => {
            const { lastIncludedIndex } = state.snapshot
            const requests = state.log.slice(state.commitIndex - lastIncludedIndex)
              .flatMap(({ request }: RaftLogEntry) => request ?? [])
            const { answers } = requests.reduce(
              (before: Sessions, request: ClientRequest) => applyOnce(object, before, request),
              state.sessions,
            )
            return next(state, answers[from] === undefined ? [] : send(from, { _tag: "Response", ...answers[from] }))
          }),
      },
    },
    /** A new leader does not announce itself to the clients. */
    leaderUnannounced: {
      receive: { Vote: (original) => without(original(), ({ message }) => message?._tag === "NewView") },
    },
    /** A server does not deduplicate requests. */
    appliedTwice: {
      receive: (original, { sessions, ...state }) => original({ ...state, sessions: { ...sessions, answers: {} } }),
    },
    /** A snapshot has the object, but not the sessions. */
    snapshotWithoutAnswers: { inputs: withoutAnswers, receive: withoutAnswers },
    /** A server never campaigns once its log has the entry that removes it, as up to release 0.3.0. */
    removedNeverCampaigns: {
      timers: {
        // The server treats its whole log as committed, including its own removal.
        election: (original, state) =>
          andThen(
            original({ ...state, commitIndex: state.snapshot.lastIncludedIndex + state.log.length }),
            (after: any) => next({ ...after, commitIndex: state.commitIndex }),
          ),
      },
    },
    /** A server campaigns only if it is in the latest configuration, or the latest that it knows to be committed. */
    joinedNeverCampaigns: {
      timers: {
        election: (original, state) => {
          if (state.role._tag === "Leader") return original()
          const known = new Set([...membersOf(state), ...committedMembers(state)])
          const log = state.log.map((entry: RaftLogEntry) => ({
            ...entry,
            members: entry.members?.filter((name) => known.has(name)) ?? null,
          }))
          const overlooked = original({ ...state, log })
          return overlooked._tag === "Next" && overlooked.state.role._tag === "Follower"
            ? { ...overlooked, state: { ...overlooked.state, log: state.log } }
            : original()
        },
      },
    },
    /** A leader ignores the rejection of an entry that the follower has acknowledged before. */
    matchIndexKept: {
      receive: {
        Appended: (original, state, message, { from }) =>
          message.index <= state.role.matchIndex?.[from] ? original(state, { ...message, index: 0 }) : original(),
      },
    },
    /** A leader ignores the rejection of a pipelined batch. */
    gapIgnored: {
      receive: {
        Appended: (original, state, message, { from }) =>
          !message.success && state.role.inFlight?.[from]?.includes(message.index)
            ? original(state, { ...message, index: 0 })
            : original(),
      },
    },
    /** A leader takes the rejection of a batch for the response to a probe, and so resends it after each rejection. */
    probeSkipped: {
      receive: {
        Appended: (original, _, message, { from }) =>
          andThen(
            original(),
            (state: any) =>
              state.role.probing?.includes(from) && state.role.matchIndex[from] + 1 === state.role.nextIndex[from]
                ? original(state, { ...message, success: true, index: state.role.matchIndex[from] })
                : next(state),
          ),
      },
    },
    /** A leader ignores the report of a missing chunk. */
    missingChunkIgnored: {
      receive: {
        ChunkReceived: (original, _, { isMissing }) => isMissing ? ignore : original(),
      },
    },
    /** A leader counts its learner's acknowledgement towards a commit, in place of a member's. */
    learnerCounted: {
      receive: {
        Appended: (original, state, message, { from }) => {
          const { role } = state
          const member = membersOf(state).find((name) => role.matchIndex?.[name] < message.index)
          return role.learner?.server === from && message.success && member !== undefined
            ? andThen(original(state, message, { from: member }), (after: any) => original({ ...after, role }))
            : original()
        },
      },
    },
    /** A follower that installs a snapshot discards its whole log, including entries that it has acknowledged. */
    suffixDropped: {
      receive: {
        InstallSnapshot: (original, before) =>
          andThen(original(), (state: any) => next(state.snapshot === before.snapshot ? state : { ...state, log: [] })),
      },
    },
    /** A candidate counts the votes of earlier terms. */
    staleVoteCounted: {
      receive: {
        Vote: (original, state, message) =>
          original(state, { ...message, term: Math.max(message.term, state.currentTerm) }),
      },
    },
    /** A candidate keeps its votes when it starts another election. */
    votesKept: {
      timers: {
        election: (original, { role }) =>
          andThen(original(), (state: any) => next(role._tag === "Candidate" ? { ...state, role } : state)),
      },
    },
    /** A new leader answers a client's probe before it has applied the entries of earlier terms. */
    probeAnsweredEarly: {
      receive: {
        Request: (original, { log, ...state }, { sequence }) =>
          sequence === 0
            ? andThen(original({ ...state, log: [] }), (after: any) => next({ ...after, log }))
            : original(),
      },
    },
  }) satisfies { readonly [rule: string]: Change }
