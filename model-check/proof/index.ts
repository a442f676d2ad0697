/**
 * Proves safety for any number of processes, about the handlers themselves. It needs the optional package `z3-solver`;
 * defining a proof and checking its finite instances do not.
 *
 * @module touchstone/proof
 */
import "../../src/model/validation/supported-runtime.ts"

export type { InstanceValues } from "../../src/system/proof/instance.ts"
export type {
  ProofDefinition,
  ProofFocus,
  ProofHints,
  ProofLanguage,
  ProofSystem,
  ProofView,
  Statement,
  Unknowns,
  ViewOf,
} from "../../src/system/proof/language.ts"
export { type Proof, proof } from "../../src/system/proof/proof.ts"
export type { ProofSummary } from "../../src/system/proof/summary.ts"
export type { ProveOptions } from "./options.ts"
export { ProofFailed, prove, SolverMissing } from "./prove.ts"
export type * from "./result.ts"
export { proofText } from "./text.ts"
