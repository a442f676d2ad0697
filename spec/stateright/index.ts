/**
 * Ports of the examples of Stateright, a model checker in Rust. Their state counts match Stateright's.
 *
 * @module touchstone/spec/stateright
 */
import "../../src/model/validation/supported-runtime.ts"

export * from "./increment.ts"
export * from "./linearizable-register.ts"
export * from "./paxos-register.ts"
