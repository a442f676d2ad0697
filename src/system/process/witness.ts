/**
 * Witnesses, for processes whose empty log would answer a peer: a participant without a vote aborts.
 *
 * @module
 */
import type { AnyProcess, Witness } from "./process.ts"

/** Declares the peer that must accept a new log before the runtime lets the process answer others from it. */
export const withWitness = <P extends AnyProcess>(process: P, witness: Witness): P => ({ ...process, witness })
