/**
 * The result of a proof, as `prove` returns it and `touchstone prove --json` prints it.
 *
 * @module
 */
import type { Envelope } from "../../src/system/environment/network.ts"
import type { Event } from "../../src/system/process/process.ts"
import type { ProofSummary } from "../../src/system/proof/summary.ts"

/**
 * A state of a finite instance of a proof.
 *
 * @category Results
 */
export interface Snapshot {
  /** The local states by process. */
  readonly state: { readonly [process: string]: { readonly [field: string]: unknown } }
  /** The ghosts by process and name. */
  readonly ghosts: { readonly [process: string]: { readonly [ghost: string]: unknown } }
  /** The messages that were sent; with `duplication: false`, those in flight. */
  readonly messages: ReadonlyArray<Envelope>
  /** The timers that are set. */
  readonly timers: ReadonlyArray<{ readonly process: string; readonly timer: string; readonly isDue: boolean }>
  /** The clocks by process, if the system has them. */
  readonly clocks: { readonly [process: string]: number }
}

/**
 * A step of a finite instance of a proof.
 *
 * @category Results
 */
export interface Occurrence {
  /** The process that steps. */
  readonly process: string
  /** Its event. `Restart` includes the crash before it; `Tick` advances the clock of the process. */
  readonly event: Event | { readonly _tag: "Tick"; readonly now: number }
  /** The sender of a message. */
  readonly from?: string
  /** The unforced fields that the crash has reset. */
  readonly lost?: ReadonlyArray<string>
}

/**
 * A line of source code.
 *
 * @category Results
 */
export interface SourceLine {
  /** The absolute path. */
  readonly file: string
  /** The number of the line, from 1. */
  readonly line: number
  /** Its text. */
  readonly text: string
}

/**
 * Whether the model checker finds a violation in a finite instance, starting from the initial state.
 *
 * @category Results
 */
export interface Reachability {
  /** `violated`: the statement is false. `holds`: not in this instance. `incomplete`: not among the states explored. */
  readonly verdict: "violated" | "holds" | "incomplete"
  /** The instance that was explored. */
  readonly values: { readonly [unknown: string]: unknown }
  /** The number of distinct states explored. */
  readonly states: number
  /** An error outside the scope of the proof that ended the search, such as a value that fails its Schema. */
  readonly error?: string
  /** The steps of the shortest violation, if there is one. */
  readonly trace?: ReadonlyArray<{ readonly action: string; readonly parameters: { readonly [name: string]: unknown } }>
}

/**
 * A counterexample to induction: a state that satisfies every invariant, and a step from it that breaks a statement. The
 * state need not be reachable. If the model checker has found it, it is the last step of the trace in `reachability`;
 * a tick of the clock there gives only the trace.
 *
 * @category Results
 */
export interface Counterexample {
  /** The statement that is false after the step. Absent if the handler fails instead. */
  readonly statement?: string
  /** Why the handler fails, or the statement cannot be evaluated, and where. */
  readonly failure?: { readonly reason: string; readonly source?: SourceLine }
  /** The handler, such as `coordinator receives Yes`. Absent for the initial state, and for a step that changes nothing. */
  readonly handler?: string
  /** The sizes and the other unknowns. */
  readonly values: { readonly [unknown: string]: unknown }
  /** The state before the step. Absent if the initial state is the counterexample. */
  readonly before?: Snapshot
  /** The process that steps, and its event. */
  readonly step?: Occurrence
  /** The state after the step, computed by the real handler. */
  readonly after?: Snapshot
  /** Whether the statement can really be violated. Absent if that search was interrupted, or ended with an error. */
  readonly reachability?: Reachability
  /** The error that ended the search for a real violation, such as a dependence on insertion order. */
  readonly searchError?: string
  /** Set if the solver accepted the induction, and a test of the real code refutes it all the same. */
  readonly contradictsSolver?: true
}

/**
 * A reason for the verdict `refused`.
 *
 * @category Results
 */
export interface ProofRefusal {
  /** The construct, and what to do. */
  readonly reason: string
  /** The handler or the statement that was being translated. */
  readonly within?: string
  /** The line with the construct; else that of its handler, statement, `machine` or proof. Old results may lack it. */
  readonly source?: SourceLine
}

/**
 * The verdict on a proof, with its evidence.
 *
 * @category Results
 */
export type ProofVerdict =
  | {
    /** Every claim and lemma holds for all values of the unknowns. */
    readonly verdict: "proved"
    /** The number of queries to the solver. */
    readonly queries: number
    /** How many steps and states of the model checker were compared with the formulas. */
    readonly compared: { readonly steps: number; readonly states: number }
    /** The steps of the real handlers from mutated states on which the induction was tested. Absent up to 0.10.0. */
    readonly mutatedSteps?: number
    /** The smallest instances, in which the model checker found no violation. Absent in results up to 0.6.0. */
    readonly checked?: ReadonlyArray<Reachability>
    /** The lemmas that count `s.sent`. They are proved of distinct messages: one that is sent again counts once. */
    readonly countingDistinct?: ReadonlyArray<string>
  }
  | {
    /** The statements are not inductive: one is false, or a lemma is missing. */
    readonly verdict: "not-inductive"
    /** The smallest counterexample that was found. */
    readonly counterexample: Counterexample
  }
  | {
    /** The solver reached its limit on work, and found no counterexample. */
    readonly verdict: "unknown"
    /** The obligations that remain: that a statement is preserved, or that a failure is impossible. */
    readonly open: ReadonlyArray<Pick<Counterexample, "statement" | "handler" | "failure">>
  }
  | ProofRefusal & {
    /** The code is outside the subset that can be translated, or the proof is vacuous. */
    readonly verdict: "refused"
    /** The other refusals, if there are several. */
    readonly more?: ReadonlyArray<ProofRefusal>
  }

/**
 * The result of a proof: its name, what it states, and the verdict.
 *
 * @category Results
 */
export type ProofResult = { readonly name: string } & ProofSummary & ProofVerdict
