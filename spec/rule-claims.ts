/**
 * Step rules as the claims of a proof. A statement sees only states, so it cannot compare the argument of an input with
 * what the process stores. A rule can, and the suites check the same rule.
 *
 * @module
 */
import { Schema } from "effect"
import { ghost, type GhostStep } from "../src/system/process/ghost.ts"
import type { ProofDefinition, ProofLanguage, Statement } from "../src/system/proof/language.ts"
import { type Proof, proof } from "../src/system/proof/proof.ts"

/** A ghost that records whether a rule has held in every step of each of these processes. */
export const hasHeld = <S>(of: ReadonlyArray<string>, rule: (step: GhostStep<S>) => boolean) =>
  ghost({ of, schema: Schema.Boolean, initial: true, next: (held, step: GhostStep<S>) => rule(step) && held })

/** The claim that none of these processes breaks a rule. Its ghost {@link hasHeld} must have the name `rule`. */
export const ruleClaim = (
  { always }: Pick<ProofLanguage<any, any>, "always">,
  of: ReadonlyArray<string>,
  rule: string,
  description: string,
): Statement => always(description, (s) => of.every((name) => s.ghost(name, rule)))

/**
 * A proof that has gained claims or samples since its release. Its `model()` stays as it was, because a checkpoint
 * resumes only with the same variables, properties and steps. `prove` model-checks the extended definition.
 */
export const extendedProof = (
  about: Parameters<typeof proof>[0],
  definition: (isExtended: boolean) => ProofDefinition,
): Proof => ({ ...proof(about, definition(true)), model: proof(about, definition(false)).model })
