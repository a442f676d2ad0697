/**
 * Ports of public TLA+ specifications, under their original names. Their state counts match those of TLC.
 *
 * @module touchstone/spec/tla
 */
import "../../src/model/validation/supported-runtime.ts"

export { type ACP, ACP_NB, ACP_NB_WRONG, ACP_SB, type ACPConstants } from "./acp.ts"
export * from "./barrier.ts"
export * from "./barriers.ts"
export * from "./chain-replication.ts"
export * from "./consensus.ts"
export * from "./dining-philosophers.ts"
export * from "./distributed-replicated-log.ts"
export * from "./huang.ts"
export * from "./live-hour-clock.ts"
export * from "./lock.ts"
export * from "./paxos-commit.ts"
export * from "./paxos.ts"
export * from "./peterson.ts"
export * from "./prisoners.ts"
export * from "./raft.ts"
export * from "./simple-allocator.ts"
export * from "./transaction-commit.ts"
export * from "./two-phase-backup.ts"
export * from "./two-phase.ts"
export * from "./viewstamped-replication.ts"
export * from "./voting.ts"
