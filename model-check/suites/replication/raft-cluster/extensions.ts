/**
 * Exhaustive configurations of the dissertation's extensions: pre-vote, check-quorum, learners, bounded messages,
 * automatic snapshots and client sessions.
 *
 * @module
 */
import { covering, holds } from "../../../suite-definition/suite.ts"
import { withDeployedElections } from "./deployed-elections.ts"
import {
  base,
  changing,
  deafLeader,
  diverged,
  extended,
  inLockstep,
  lagging,
  limited,
  longTimeouts,
  mayGetChunks,
  removedServer,
  resending,
  seeking,
  selfRemoval,
  unreachableJoiner,
  withoutClients,
} from "./scenarios.ts"
import {
  awaitingLeader,
  bounded,
  changes,
  clientConduct,
  crashing,
  duplicating,
  elects,
  leaderDiscovery,
  lemmas,
  makesProgress,
  modelWith,
  reaching,
  safe,
  safeIfSkipped,
  served,
  stable,
} from "./service.ts"

const mayPreVote = ({ role }: any) => role?._tag === "PreCandidate" && role.votes.length === 1
const mayLearn = ({ role }: any) => role?.learner !== undefined

/** The configurations, for the suite `replication/raft-cluster`. */
export const withExtensions = [
  // Figure 4.6 of the dissertation.
  holds(
    "removed-leader-crashes",
    selfRemoval,
    modelWith(
      crashing({ of: ["s1"], changes: 1, isWatched: true }),
      safe,
      lemmas,
      changes,
      makesProgress,
      reaching({
        mayLeadAsNonMember: ({ currentTerm, log, role }) =>
          role._tag === "Leader" && role.nextIndex.s2 > 0 &&
          log.some(({ members, term }: any) => members?.includes("s1") === false && term < currentTerm),
      }),
    ),
  ),
  holds(
    "pre-vote",
    { ...withoutClients, terms: [2, 2, 0] },
    modelWith(
      { isWatched: true, options: extended, timers: longTimeouts },
      safe,
      lemmas,
      reaching({
        mayPreVote,
        mayLeadAgain: ({ currentTerm, role }) => role._tag === "Leader" && currentTerm === 2,
      }),
    ),
  ),
  holds(
    "pre-vote-repeated",
    { ...withoutClients, terms: [1, 2] },
    modelWith({ ...duplicating, isWatched: true, options: extended }, safe, lemmas, reaching({ mayPreVote })),
  ),
  holds(
    "pre-vote-logs-differ",
    { ...withoutClients, terms: [4, 4, 4] },
    withDeployedElections(
      (options) => modelWith({ isWatched: true, past: diverged, options, timers: longTimeouts }, safe, lemmas),
      { preVote: true },
    ),
  ),
  holds(
    "removed-server",
    { ...withoutClients, terms: [1, 0, 2] },
    modelWith(
      removedServer,
      safe,
      stable,
      changes,
      reaching({
        removedMayCampaign: ({ currentTerm, role }) => role._tag === "PreCandidate" && currentTerm === 1,
      }),
    ),
  ),
  holds("check-quorum", changing, modelWith(deafLeader, safe, served)),
  holds(
    "random-timeouts",
    { ...withoutClients, terms: [3, 3] },
    modelWith(inLockstep(5), safe, elects, reaching({ mayLead: ({ role }) => role._tag === "Leader" })),
  ),
  holds(
    "learner-joins",
    { ...base, terms: [1, 0] },
    modelWith(
      { isWatched: true, members: ["s1"], changes: 1, options: extended, timers: longTimeouts },
      safe,
      lemmas,
      changes,
      reaching({ mayLearn }),
    ),
  ),
  holds(
    "learner-unreachable",
    { ...base, terms: [1, 0] },
    modelWith(unreachableJoiner(true), safe, served, reaching({ mayLearn })),
  ),
  holds(
    "batches",
    { ...base, terms: [2, 0] },
    modelWith(
      { ...limited, past: { ...lagging, s1: { term: 1, votedFor: "s1", log: [1, 1, 1] } }, timers: awaitingLeader },
      safe,
      lemmas,
      bounded,
      makesProgress,
      reaching({ mayBeBehind: ({ role }) => role?.behind !== undefined }),
    ),
  ),
  holds(
    "chunks-repeated",
    { ...withoutClients, terms: [2, 0] },
    modelWith(
      { ...duplicating, ...limited, options: { ...limited.options, ...resending }, past: lagging },
      safe,
      lemmas,
      bounded,
      reaching({ mayGetChunks }),
    ),
  ),
  holds(
    "chunks-crash",
    { ...base, terms: [2, 0], crashes: 1 },
    modelWith(
      crashing({ ...limited, of: ["s2"], past: lagging, timers: awaitingLeader }),
      safe,
      lemmas,
      bounded,
      makesProgress,
      reaching({ mayGetChunks }),
    ),
  ),
  covering(
    holds(
      "automatic-snapshots",
      { ...base, terms: [2, 0], requests: 2, crashes: 1 },
      modelWith(
        crashing({ isWatched: true, options: { limits: { snapshotEntries: 1 } } }),
        safe,
        lemmas,
        makesProgress,
      ),
    ),
    "snapshots + crashRecovery + leaderChange",
  ),
  holds(
    "client-redirected",
    { ...base, terms: [0, 1] },
    modelWith(
      { ...duplicating, isWatched: true, seeking: { ...seeking, hints: true } },
      safe,
      clientConduct,
      leaderDiscovery,
      reaching({ mayBeRedirected: ({ isRedirected }) => isRedirected === true }),
    ),
  ),
  covering(
    holds(
      "session-expires",
      { ...base, terms: [1], clients: 2 },
      withDeployedElections((options) =>
        modelWith({ ...duplicating, seeking, options: { ...options, maxSessions: 1 } }, safeIfSkipped)
      ),
    ),
    "sessionExpiry",
  ),
  // Clients that wait for a leader's announcement restart safely too.
  holds(
    "announced-client-crashes",
    { ...base, terms: [1], crashes: 1 },
    withDeployedElections((options) =>
      modelWith(
        crashing({ ...duplicating, options, of: ["c1"] }),
        safeIfSkipped,
        reaching({
          mayAskAfterRestart: ({ asked, session, waiting }) => session !== undefined && asked !== null && !waiting,
        }),
      )
    ),
  ),
]
