/**
 * Proofs: safety claims about a system of any size, with the lemmas that make them inductive.
 *
 * @module
 */
import { withKnownKeys } from "../model/definition.ts"
import { InvalidDefinition } from "../model/errors.ts"
import type { Model } from "../model/model.ts"
import { show } from "../model/show.ts"
import { type InstanceValues, instantiate, type ProofInstance } from "./proof-instance.ts"
import type { ProofDefinition, Statement } from "./proof-language.ts"
import { instanceModel } from "./proof-model.ts"

const ProofTypeId = Symbol.for("touchstone/Proof")

/**
 * What a proof establishes, in words.
 *
 * @category Defining proofs
 */
export interface ProofSummary {
  /** The claims and the lemmas, in the order of the definition. */
  readonly statements: ReadonlyArray<Pick<Statement, "kind" | "description"> & { readonly name: string }>
  /** The sizes, constants and faults for which the claims hold. */
  readonly scope: string
  /** The code and the assumptions that the proof relies on. */
  readonly trusted: string
  /** The guarantees and faults that are outside the proof. */
  readonly notCovered: string
}

/**
 * Claims about a system of any size, ready for `prove`. Made by {@link proof}.
 *
 * @category Defining proofs
 */
export interface Proof {
  /** The name in reports. */
  readonly name: string
  /** The URL of the module that exports the proof. */
  readonly module: string
  /** Declares the unknowns and the system, and returns the statements. */
  readonly define: ProofDefinition
  /** Describes the statements and their scope. It needs no solver, and proves nothing. */
  readonly summary: () => ProofSummary
  /**
   * A finite instance for the model checker, with the claims and lemmas as properties. Sizes and integers that are not
   * given are small: 2, or the least allowed value.
   */
  readonly model: (values?: InstanceValues) => Model<any>
}

const listed = (phrases: ReadonlyArray<string | false>): string =>
  new Intl.ListFormat("en-GB").format(phrases.filter((phrase) => phrase !== false))

const summaryOf = ({ statements, system, unknowns }: ProofInstance): ProofSummary => {
  const { clock = false, duplication = true, processes, recovery = true } = system
  const hasUnforced = processes.some(({ process }) => Object.keys(process.unforced).length > 0)
  const faults = listed([
    "message loss",
    duplication && "duplication",
    "reordering",
    "any timer order",
    clock && "unsynchronised clocks",
    recovery ? "crash-recovery" : "crash-stop",
    recovery && hasUnforced && "loss of unforced writes",
  ])
  return {
    statements: Object.entries(statements).map(([name, { description, kind }]) => ({ name, kind, description })),
    scope: `Safety${unknowns.length === 0 ? "" : ` for ${listed(unknowns)},`} under ${faults}. ` +
      "While a process is down, claims see the state in which it crashed.",
    trusted: "The translation of the handlers into formulas, the Z3 solver, and that no integer exceeds 2⁵³.",
    notCovered: `${
      listed([
        "Liveness",
        "guarantees that depend on timing or FIFO order",
        !duplication && "duplicated messages",
        recovery ? "wiped disks" : "restarts",
        clock && "clocks that go back",
        "closed connections",
      ])
    }.`,
  }
}

/**
 * Defines claims about a system of any size, and the lemmas that make them inductive.
 *
 * @param about - the `name` for reports, and `module: import.meta.url`. The prover loads that module again, so the
 *   module must export the proof.
 * @param define - declares the unknowns and the system, and returns the statements by name.
 * @throws InvalidDefinition when the name or the module is missing.
 *
 * @example
 * ```ts
 * import { Effect, Schema } from "effect"
 * import { check, machine, named } from "touchstone"
 * import { proof } from "touchstone/proof"
 *
 * const { input, next, process } = machine({ durable: { on: Schema.Boolean }, messages: Schema.Never })
 * const latch = process({ initial: { on: false }, inputs: { set: input(() => next({ on: true })) } })
 *
 * export const latches = proof({ name: "latches", module: import.meta.url }, (any) => {
 *   const all = any.names("l", "latches")
 *   const { step } = any.system({ processes: all.map((name) => named(name, latch)) })
 *   return {
 *     staysOn: step("A latch stays on.", (s, t) => all.every((l) => !s.state(l).on || t.state(l).on)),
 *   }
 * })
 * Effect.runSync(check(latches.model(3))).distinct // => 8
 * ```
 *
 * @category Defining proofs
 */
export const proof = (about: { readonly name: string; readonly module: string }, define: ProofDefinition): Proof => {
  const { module, name } = withKnownKeys("the first argument of proof", about, ["name", "module"])
  if (typeof name !== "string" || name === "" || typeof define !== "function") {
    throw new InvalidDefinition({
      reason: "a proof needs a name and a definition: proof({ name, module }, (any) => …)",
    })
  }
  if (!Object.hasOwn(about, "module")) {
    throw new InvalidDefinition({ reason: `the proof ${show(name)} names no module; add module: import.meta.url` })
  }
  const made: Proof = {
    name,
    module,
    define,
    summary: () => summaryOf(instantiate(define, {})),
    model: (values = {}) => instanceModel(name, instantiate(define, values)),
  }
  return Object.assign(made, { [ProofTypeId]: true })
}

/** Whether a value was made by {@link proof}. */
export const isProof = (value: unknown): value is Proof =>
  typeof value === "object" && value !== null && ProofTypeId in value

/** The proofs that a module exports, directly or in an array. */
export const proofsIn = (module: object): ReadonlyArray<Proof> => [
  ...new Set(Object.values(module).flat().filter(isProof)),
]
