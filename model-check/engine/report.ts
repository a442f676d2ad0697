/**
 * What an exploration finds out.
 *
 * @module
 */
import type { Fairness } from "../../src/model/action.ts"
import type { Assumption, Property } from "../../src/model/model.ts"
import type { PlainState, Trace } from "../../src/model/trace.ts"

/**
 * - `holds`: the whole state space was explored and nothing speaks against it; or, of a single property that is `reachable`, a state
 *   was found;
 * - `violated`: there is a counterexample;
 * - `incomplete`: neither; a limit, an error or an interrupt ended the exploration, or it was a search by walks.
 */
export type Verdict = "holds" | "violated" | "incomplete"

/** Why a behaviour that goes on for ever is fair to an action. */
export interface KeptFairness {
  readonly action: string
  /** The arguments for which fairness is promised of the action. */
  readonly parameters: { readonly [name: string]: unknown }
  readonly strength: Fairness
  /**
   * In the cycle, the action is `taken`; its timer is `reset`; a view has `renumbered` its arguments, which then name
   * another instance; it is `disabled` somewhere, which satisfies weak fairness; or it is `never enabled`.
   */
  readonly kept: "taken" | "reset" | "renumbered" | "disabled" | "never enabled"
  /** The entry of the trace that the step leads to, or in whose state the action is not enabled. */
  readonly step?: number
}

/**
 * The result for one property.
 *
 * @typeParam S - the states, where the variables of the model are known.
 */
export interface PropertyResult<S = PlainState> {
  readonly name: string
  readonly kind: Property["kind"]
  readonly verdict: Verdict
  /** The arguments for which it is violated (`always`, `step`) or was reached (`reachable`). */
  readonly parameters?: { readonly [name: string]: unknown }
  /** A counterexample (breadth-first or by iterative deepening, a shortest one); for `reachable`, a path to the state that was asked for. */
  readonly trace?: Trace<S>
  /** Of a counterexample that goes on for ever: why it breaks no promise of fairness. */
  readonly fairness?: ReadonlyArray<KeptFairness>
  /** In a search by walks: the numbers of a walk that follows the trace, `walks(model)(replay)`. */
  readonly replay?: ReadonlyArray<number>
}

/** How often an action was enabled, and how many states it was the first to reach. An action never enabled is suspect. */
export interface ActionCoverage {
  readonly name: string
  readonly enabled: number
  readonly fresh: number
}

/** Something that was never put to the test in the whole state space, so that what is said of it says nothing. */
export interface Vacuous {
  readonly kind: "property" | "action" | "milestone"
  readonly name: string
  readonly reason: string
  /** The action or milestone without which it cannot be reached: where that is not put to the test either, it is the cause. */
  readonly needs?: string
  /** It may be so by design, and a suite need not say why: that no behaviour ends, or that nobody crashes in the middle of such a step. */
  readonly mayBe?: true
}

/** A variable, or a part of one, that is larger the deeper a state lies: why a search may find no end. */
export interface Growing {
  /** As traces name it. */
  readonly variable: string
  /** Whether it holds more and more, gets longer, or is a number that goes away from 0. */
  readonly how: "more" | "longer" | "higher" | "lower"
  /** Its size, on average, half way down and in the deepest level: how much it holds, or the number. */
  readonly from: number
  readonly to: number
  /** What most of that is by which it has grown, if this can be said. */
  readonly mostly?: string
}

/** Why an exploration ended before the whole state space was seen. */
export type Stopped =
  | "max-states"
  | "max-depth"
  | "max-seconds"
  | "max-walks"
  | "memory"
  | "interrupted"
  | "error"
  | "violation"

/** Where an exploration stands. */
export interface Progress {
  /** Distinct states found; 0 in a search by walks, which does not count them. */
  readonly distinct: number
  /** Initial states, plus one per enabled action instance of each expanded state, stuttering steps included; the steps of walks. */
  readonly generated: number
  /** Levels of the breadth-first search, the initial level being 1; else the states of the longest path followed. */
  readonly depth: number
  /** States found and not yet expanded. */
  readonly queue: number
  /** Walks made, where the search is one by walks. */
  readonly walks?: number
  /** Calls of the model's functions: actions, properties, mappings. */
  readonly userCalls: number
  /** Bytes that the exploration holds now. */
  readonly memoryBytes: number
  readonly seconds: number
}

/**
 * The result of an exploration, complete or not.
 *
 * @typeParam S - the states, where the variables of the model are known.
 */
export interface Report<S = PlainState> extends Progress {
  readonly model: string
  readonly verdict: Verdict
  readonly properties: ReadonlyArray<PropertyResult<S>>
  readonly coverage: ReadonlyArray<ActionCoverage>
  /** States in which actions are enabled, and none of them changes anything. */
  readonly stuttering: number
  /**
   * States outside of the model's constraint: counted and checked, and not explored further; absent where there is no constraint.
   * If there are any, the verdict is true within the constraint only.
   */
  readonly outside?: number
  /** Where states count as one that differ only in which name is which: the lists of these names. */
  readonly symmetric?: ReadonlyArray<ReadonlyArray<string>>
  /** What was never put to the test; given when the whole state space was explored, for only then it is known. */
  readonly vacuous?: ReadonlyArray<Vacuous>
  /** The milestones that were reached; given when the whole state space was explored. */
  readonly reached?: ReadonlyArray<string>
  /** What has happened and a reader should know, one sentence each: see {@link touchstone!Model.remarks}. Absent where there is nothing. */
  readonly remarks?: ReadonlyArray<string>
  /** Everything that the verdicts rest on besides the model's actions. Absent if there is nothing. */
  readonly assumptions?: ReadonlyArray<Assumption>
  /** The most bytes that the exploration held at any time. */
  readonly peakMemoryBytes: number
  /** An upper bound of the probability that a fingerprint collision hid a state; 0 in exact mode. */
  readonly collisionProbability: number
  /** Where a limit ended it: what is larger the deeper a state lies, if there is anything. */
  readonly growing?: ReadonlyArray<Growing>
  /** Why it ended early; absent when the whole state space was explored. */
  readonly stopped?: Stopped
}

/**
 * The state graph of a small model.
 *
 * @typeParam S - the states, where the variables of the model are known.
 */
export interface StateGraph<S = PlainState> {
  readonly states: ReadonlyArray<S>
  /** The initial states, as indices. */
  readonly initial: ReadonlyArray<number>
  /** One edge per enabled action instance, stuttering steps included. */
  readonly edges: ReadonlyArray<{
    readonly from: number
    readonly to: number
    readonly action: string
    readonly parameters: { readonly [name: string]: unknown }
  }>
}
