/**
 * The variants of Raft with a rule turned off, for cheaper models and for the files of earlier releases. Each
 * replaces some functions of the deployed server or client.
 *
 * Without `pipelining` and `emptyHeartbeats`, every message starts at `nextIndex`, as in figure 2 of the paper.
 *
 * @module
 */
import { Struct } from "effect"
import type { MachineRole } from "../../system/composition/role.ts"
import { untyped } from "../../system/process/machine.ts"
import { andThen, type AnyProcess, ignore } from "../../system/process/process.ts"
import type { RulesOf } from "../../system/rules/settings.ts"
import { type becomeLoyal, campaign, type ignoresCandidates, type preCampaign } from "./election.ts"
import {
  type fillWindow,
  isRemoved,
  lastSent,
  type sendFirstBatch,
  sendFromNextIndex,
  type sendHeartbeat,
  sendProbe,
  type sendSnapshot,
} from "./flow-control.ts"
import { type addLearner, addMember } from "./membership.ts"
import { type RaftOptions, resetsMatchIndex, type Settings } from "./options.ts"
import { batchAfter, snapshotFor } from "./payload.ts"
import { isLagging, needsSnapshot, type Progress, withProgress } from "./progress.ts"
import { type isFarBehind, type mustCommitInherited, type newLeader, type rejected, stepBack } from "./replication.ts"
import type { mayBeLost, outgrowsSnapshot } from "./snapshots.ts"
import { lastIndex, server, type State, type Step, withField } from "./state.ts"

const { next, send } = server

type Rules = RulesOf<"raftServer">

/** The functions that are marked as `replaceable`. */
interface Deployed {
  readonly addLearner: typeof addLearner
  readonly becomeLoyal: typeof becomeLoyal
  readonly fillWindow: typeof fillWindow
  readonly ignoresCandidates: typeof ignoresCandidates
  readonly isFarBehind: typeof isFarBehind
  readonly isRemoved: typeof isRemoved
  readonly mayBeLost: typeof mayBeLost
  readonly mustCommitInherited: typeof mustCommitInherited
  readonly newLeader: typeof newLeader
  readonly outgrowsSnapshot: typeof outgrowsSnapshot
  readonly preCampaign: typeof preCampaign
  readonly rejected: typeof rejected
  readonly sendFirstBatch: typeof sendFirstBatch
  readonly sendHeartbeat: typeof sendHeartbeat
  readonly sendProbe: typeof sendProbe
  readonly sendSnapshot: typeof sendSnapshot
  readonly stepBack: typeof stepBack
}

type Variant = { readonly [name in keyof Deployed]?: (deployed: Deployed[name]) => Deployed[name] }

const withoutPreVote: Variant = { preCampaign: () => campaign }

/** Only a lease makes a server ignore candidates. */
const withoutStickiness: Variant = {
  ignoresCandidates: () => (_, { isLoyal }) => isLoyal,
  becomeLoyal: () => (_, state) => state,
}

const withoutCheckQuorum: Variant = {
  newLeader: (deployed) => (settings, state) => withField(deployed(settings, state), "active", undefined),
}

/** Inherited entries wait for the next write. */
const withoutNoOp: Variant = { mustCommitInherited: () => () => false }

const withoutLearners: Variant = { addLearner: () => addMember }

/** Only the number of entries causes a snapshot. */
const withoutByteCount: Variant = { outgrowsSnapshot: () => () => false }

/** `matchIndex` only increases, as in figure 2. */
const withoutMatchIndexReset: Variant = {
  isRemoved: () => () => false,
  stepBack: (deployed) => (settings, state, progress, index, lastLogIndex) =>
    index === progress.matchIndex ? ignore : deployed(settings, state, progress, index, lastLogIndex),
}

/** One batch is in flight, and each new entry is sent with all unacknowledged ones. */
const withoutPipelining: Variant = {
  fillWindow: () => (settings, state, progress) => {
    if (isRemoved(settings, state, progress)) return next(state)
    return (needsSnapshot(state, progress.nextIndex) ? sendProbe : sendFromNextIndex)(settings, state, progress)
  },
  isFarBehind: () => ({ batchEntries }, gap) => gap > batchEntries,
}

/** With pipelining, the snapshot data in a heartbeat: enough to resume a transfer after a loss. */
const HEARTBEAT_CHUNK = 1_024

/** Each heartbeat resends the unacknowledged data, unless that is a whole pipeline. The leader never probes. */
const withoutEmptyHeartbeats = ({ pipelining }: Rules): Variant => {
  const resendSnapshot = (settings: Settings, state: State, progress: Progress, maxChunk?: number): Step => {
    const message = snapshotFor(settings, state, progress, maxChunk)
    // Under the rules of figure 2, a small snapshot is resent with each new entry, like a short run of entries.
    const isBehind = pipelining || message._tag === "SnapshotChunk" ||
      lastIndex(state) >= progress.nextIndex + settings.batchEntries
    return next(
      withProgress(state, { ...progress, mode: isBehind ? "snapshot" : "replicate", inFlight: [], isBehind }),
      send(progress.follower, message),
    )
  }
  return {
    sendProbe: () => sendFromNextIndex,
    sendSnapshot: () => resendSnapshot,
    sendFirstBatch: () => (settings, state, progress) => {
      const batch = batchAfter(settings, state, progress.nextIndex - 1)
      const isBehind = batch.prevLogIndex + batch.entries.length < lastIndex(state)
      // A batch that each heartbeat resends needs no record.
      const after = withProgress(state, { ...progress, mode: "replicate", inFlight: [], isBehind })
      return next(after, send(progress.follower, batch))
    },
    sendHeartbeat: () => (settings, state, progress) => {
      const last = lastSent(progress)
      if (isLagging(progress) && progress.inFlight.length > 0 && !needsSnapshot(state, last + 1)) {
        return next(state, send(progress.follower, batchAfter(settings, state, last, 0)))
      }
      return pipelining && needsSnapshot(state, progress.nextIndex)
        ? resendSnapshot(settings, state, progress, HEARTBEAT_CHUNK)
        : sendFromNextIndex(settings, state, progress)
    },
    // The next heartbeat resends a single batch or a chunk anyway.
    rejected: () => (settings, state, progress, index, lastLogIndex) =>
      progress.inFlight.includes(index) && isLagging(progress)
        ? sendFromNextIndex(settings, state, progress)
        : stepBack(settings, state, progress, index, lastLogIndex),
    mayBeLost: () => () => false,
  }
}

/** The replacements for the rules that are off. No two variants replace the same function. */
export const replacementsFor = (options: RaftOptions, rules: Rules): Variant => ({
  ...!rules.preVote && withoutPreVote,
  ...!rules.stickyLeader && withoutStickiness,
  ...!rules.checkQuorum && withoutCheckQuorum,
  ...!rules.leaderNoOp && withoutNoOp,
  ...!rules.learners && withoutLearners,
  ...!rules.compactsByBytes && withoutByteCount,
  ...!resetsMatchIndex(options, rules) && withoutMatchIndexReset,
  ...!rules.pipelining && withoutPipelining,
  ...!rules.emptyHeartbeats && withoutEmptyHeartbeats(rules),
})

/** The rules for membership. Without `idempotentChanges`, their only input is `change`. */
export const membershipVariant = (deployed: MachineRole<typeof server>, rules: Rules): MachineRole<typeof server> =>
  rules.idempotentChanges || deployed.inputs === undefined
    ? deployed
    : { ...deployed, inputs: { change: deployed.inputs["change"] } }

/** A client that ignores hints, or after a timeout tries the server after the one that a hint named. */
export const clientVariant = <P extends AnyProcess>(deployed: P, { hints, keepsTurn }: RulesOf<"raftClient">): P => {
  if (hints && keepsTurn) return deployed
  const NotLeader: AnyProcess["receive"][string] = (...event) =>
    hints
      ? andThen(deployed.receive["NotLeader"](...event), (state) => untyped.next(Struct.omit(state, ["redirectedBy"])))
      : ignore
  return { ...deployed, receive: { ...deployed.receive, NotLeader } }
}
