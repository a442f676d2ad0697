/**
 * Proofs: safety claims about a system of any size, with the lemmas that make them inductive.
 *
 * @module
 */
import type { AnyModel } from "../../model/model.ts"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import { type InstanceValues, instantiate } from "./instance.ts"
import type { ProofDefinition } from "./language.ts"
import { instanceModel } from "./model.ts"
import { nextSerial, type Serial } from "./serial.ts"
import { type ProofSummary, summaryOf } from "./summary.ts"

const ProofTypeId = Symbol.for("touchstone/Proof")

/** The definition given to {@link proof}, and the serial number of that call. */
interface Origin extends Pick<Proof, "define"> {
  readonly serial: Serial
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
  readonly model: (values?: InstanceValues) => AnyModel
}

/**
 * Defines claims about a system of any size, and the lemmas that make them inductive.
 *
 * @param about - the `name` for reports, and `module: import.meta.url`. The prover loads that module again, so the
 *   module must export this very proof. A factory of proofs takes the name and the module from its caller.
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
    throw invalid("a proof needs a name and a definition: proof({ name, module }, (any) => …)")
  }
  if (!Object.hasOwn(about, "module")) {
    throw invalid(`the proof ${show(name)} names no module; add module: import.meta.url`)
  }
  const made: Proof = {
    name,
    module,
    define,
    summary: () => summaryOf(instantiate(define, {})),
    model: (values = {}) => instanceModel(name, instantiate(define, values)),
  }
  const origin: Origin = { define, serial: nextSerial(module, name) }
  return Object.assign(made, { [ProofTypeId]: origin })
}

/** The serial number of a proof. A copy with another definition has none. */
export const serialOf = (given: Proof): Serial | undefined => {
  const { define, serial }: Origin = Reflect.get(given, ProofTypeId)
  return define === given.define ? serial : undefined
}

/** Whether a value was made by {@link proof}. */
export const isProof = (value: unknown): value is Proof =>
  typeof value === "object" && value !== null && ProofTypeId in value

/** The proofs that a module exports, directly or in an array. */
export const proofsIn = (module: object): ReadonlyArray<Proof> => [
  ...new Set(Object.values(module).flat().filter(isProof)),
]
