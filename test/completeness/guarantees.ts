/**
 * The properties of the core protocols that are neither lemmas nor duties. Each states what a protocol's user can rely
 * on, or is expected to fail as a limitation.
 *
 * @module
 */

/** Their names, separated by white space, for each suite. */
export const GUARANTEES: { readonly [suite: string]: string } = {
  "commit/two-phase-commit": `agreement validity stability truthful abortsForCause nonBlocking
    blocksOnlyIfUncertain terminates recovers voteIsGiven samePayload votesOnPayload payloadOutlastsDecision
    transactionReturns payloadIsGiven onlyAppliedErases finishedIsApplied transactionFinishes firstPayloadStays`,
  "consensus/single-decree-paxos": `agreement validity integrity oneChosen decidedIsChosen decisionReplied
    termination decides lastDecides decidedIsGiven proposalReturns recovers valueIsGiven firstValueStays`,
  "consensus/multi-paxos": `prefixAgreement grows validity linearizable logIsChosen answers answersWhileLed
    learnsWhileLed electsLeader toldAlike everybodyIsAnswered recovers`,
  "replication/raft-cluster": `linearizable electionSafety leaderAppendOnly logMatching leaderCompleteness
    stateMachineSafety runsOnce answers achievesWhileLed catchUp leaderStays nobodyWaits learningEnds recovers
    leaseIsExclusive membersStay leaderAppliesLog`,
  "replication/raft-reads": "linearizable achievesWhileLed leaseIsExclusive oldestReadAnswered",
  "lock/optimistic-lock": "noLostUpdate refusedForCause oneSucceeds updatesEnd updated allSucceed",
  "lock/pessimistic-lock": `exclusive onlyTheOwnerReleases extensionsKeepTheOwner noDeadlock becomesFree keepsLock
    requestsEnd starvationFree`,
  "balance/round-robin": "onlyHealthy served somethingHappens evenly noBackendStarves keepsTurn drained",
  "balance/uniform-random":
    `onlyHealthy served somethingHappens probabilityMatchesWeight samplingMatchesDistribution noBackendStarves
    drained equallyLikely evenly`,
  "replication/redundant-workers": "once doneIsDone inTheEnd recovers",
  "replication/failover": `linearizable onePrimary keepsAcknowledged nobodyWaits regainsCopies answers undisturbed
    deafServerYields keepsReachableServers primaryIsGiven`,
  "service/idempotency-key": "once toldIsDone inTheEnd ownResult oncePerClient recovers asRequested",
  "service/transactional-outbox": "onlyCommitted once inTheEnd outlastsFailure asGiven",
  "service/saga": "once inOrder whole ends dataAsReturned",
  "service/circuit-breaker": `refusesWhileOpen oneProbe learnsFromThese closes callsEnd ownAnswer opensForAReason
    ownRequest ownResult`,
  "service/retry-budget": "bounded addUp callsEnd ownRequest ownResult",
  "service/deadline": "notInVain ownDeadline ownRequest worksOnNamedCall endsByDeadline",
}
