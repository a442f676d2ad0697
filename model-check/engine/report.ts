/**
 * The results of an exploration.
 *
 * @module
 */
import type { Fairness } from "../../src/model/actions/action.ts"
import type { CaughtError } from "../../src/model/caught-error.ts"
import type { ModelCall } from "../../src/model/errors.ts"
import type { Assumption, Property } from "../../src/model/model.ts"
import type { AppliedRules } from "../../src/model/shipped-rules.ts"
import type { PlainState, Trace } from "../../src/model/trace.ts"

/**
 * The verdict on a model or a property:
 * - `holds`: the whole state space was explored without a violation; or, for a `reachable` property, a witness was
 *   found;
 * - `violated`: there is a counterexample;
 * - `incomplete`: neither; a limit, an error or an interrupt ended the search, or it used random walks.
 *
 * @category Reports
 */
export type Verdict = "holds" | "violated" | "incomplete"

/**
 * How an infinite counterexample satisfies the fairness assumption of one action or group.
 *
 * @category Reports
 */
export interface FairnessWitness {
  /** The name of the action, or of the fair group. */
  readonly action: string
  /** For a group: its actions. */
  readonly actions?: ReadonlyArray<string>
  /** The arguments to which the fairness assumption applies. */
  readonly parameters: { readonly [name: string]: unknown }
  readonly strength: Fairness
  /**
   * How the cycle satisfies the assumption:
   * - `taken`: the action is taken;
   * - `reset`: its timer is reset;
   * - `renumbered`: a view renumbers its arguments, so that they name another instance;
   * - `disabled`: it is disabled in some state, which satisfies weak fairness;
   * - `never enabled`: it is disabled in all states.
   */
  readonly kept: "taken" | "reset" | "renumbered" | "disabled" | "never enabled"
  /**
   * The index of the trace entry that shows how the assumption is satisfied: either the state after the step, or a
   * state in which the action is disabled.
   */
  readonly step?: number
}

/**
 * The result for one property.
 *
 * @typeParam S - the type of the model's states, if known.
 *
 * @category Reports
 */
export interface PropertyResult<S = PlainState> {
  readonly name: string
  readonly kind: Property["kind"]
  readonly verdict: Verdict
  /** The arguments for which the property is violated (`always`, `step`) or was reached (`reachable`). */
  readonly parameters?: { readonly [name: string]: unknown }
  /**
   * A counterexample or, for a `reachable` property, a witness trace. With `bfs`, `dfid` and `symbolic`, the
   * counterexample is a shortest one.
   */
  readonly trace?: Trace<S>
  /**
   * For an infinite counterexample: how it satisfies each fairness assumption. Empty if no action is declared `fair`.
   * Random walks list only the assumptions whose actions are enabled in the cycle, and none under a view.
   */
  readonly fairness?: ReadonlyArray<FairnessWitness>
  /** For random walks: the choices that reproduce the trace, as in `walks(model)(replay)`. */
  readonly replay?: ReadonlyArray<number>
  /** For random walks and a `reachable` property: the number of walks that reached it. */
  readonly reachedBy?: number
}

/**
 * How often an action was enabled, and how many states it was the first to reach. An action that is never enabled often
 * indicates a mistake in the model.
 *
 * @category Reports
 */
export interface ActionCoverage {
  readonly name: string
  readonly enabled: number
  /**
   * The number of states that this action was the first to reach. It is 0 for symbolic search, which does not find
   * states one at a time.
   */
  readonly fresh: number
}

/**
 * A property, action or milestone that was never exercised in the whole state space, so that the check proves nothing
 * about it.
 *
 * @category Reports
 */
export interface Vacuous {
  readonly kind: "property" | "action" | "milestone"
  readonly name: string
  readonly reason: string
  /**
   * The action or milestone that is a prerequisite of this milestone. If the prerequisite is vacuous too, it is the
   * root cause.
   */
  readonly needs?: string
  /**
   * The name of your callback, such as a saga's step, if it rejects every request. This fails `--strict` even if
   * `mayBe` is set.
   */
  readonly callback?: string
  /**
   * Set if the vacuity may be intended, so that a suite need not explain it. Examples: no behaviour terminates; no
   * process crashes in the middle of a given step; a shipped protocol does not use one of its actions.
   */
  readonly mayBe?: true
}

/**
 * A variable or field that grows with search depth, and may make the state space infinite.
 *
 * @category Reports
 */
export interface Growing {
  /** The name of the variable or field, as traces show it. */
  readonly variable: string
  /** Whether it gains elements, gets longer, or is a number that moves away from 0. */
  readonly how: "more" | "longer" | "higher" | "lower"
  /**
   * The variable's average size or value at half the search depth (`from`) and at the deepest level (`to`). If only the
   * extremes of a number grow, the extremes are reported instead of the averages.
   */
  readonly from: number
  readonly to: number
  /** The kind of element that accounts for most of the growth, if any does. */
  readonly mostly?: string
  /** Present if the variable gains copies of one element: the highest number of copies at the deepest level. */
  readonly copies?: number
}

/**
 * The cost of one function of a model, summed over all its arguments.
 *
 * @category Reports
 */
export interface FunctionProfile {
  /** The kind of function. The kinds `mapping` and `abstract action` occur only in a refinement check. */
  readonly kind: ModelCall["kind"] | "abstract action"
  readonly name: string
  /** For a system's deliveries and timeouts: the type of the message, or the name of the timer. */
  readonly handler?: string
  readonly calls: number
  /** The time spent in these calls, including the validation and interning of their results. */
  readonly seconds: number
  /** `seconds` as a fraction of the profiled time, from 0 to 1. */
  readonly share: number
  /** The variables, or parts of them, that a sample of the calls has read; the most often read first. */
  readonly reads: ReadonlyArray<string>
  /** The mean number of values and set elements that a sampled call has read. */
  readonly readsPerCall: number
}

/**
 * The reason why an exploration stopped before covering the whole state space.
 *
 * @category Reports
 */
export type Stopped =
  | "max-states"
  | "max-depth"
  | "max-seconds"
  | "max-walks"
  | "memory"
  | "interrupted"
  | "error"
  | "violation"

/**
 * The running counts of an exploration.
 *
 * @category Reports
 */
export interface Progress {
  /** The number of distinct states found; 0 for random walks, which do not count them. */
  readonly distinct: number
  /**
   * For symbolic search only: `distinct` as a decimal string, which is exact above 2⁵³ too. This search counts `generated`
   * when it ends, and has no queue. Its `depth` is 0 unless it proceeds level by level.
   */
  readonly distinctExact?: string
  /**
   * The number of initial states, plus one per enabled action instance in each expanded state, including stuttering
   * steps. For random walks, the number of steps.
   */
  readonly generated: number
  /**
   * The number of levels of a breadth-first search, with the initial states as level 1. For other searches, the number
   * of states on the longest path.
   */
  readonly depth: number
  /** The number of states found but not yet expanded. */
  readonly queue: number
  /**
   * While a check with liveness properties or two phases is running, the current phase:
   * - `safety`: a search for the safety properties alone, with reductions or threads;
   * - `liveness graph`: the exploration of the unreduced state graph, which checks the safety properties too;
   * - `liveness cycles`: a search for fair cycles in that graph.
   *
   * The counts of states are those of the current phase.
   */
  readonly phase?: "safety" | "liveness graph" | "liveness cycles"
  /** For random walks: the number of walks so far. */
  readonly walks?: number
  /** The number of calls to model functions: actions, properties and mappings. */
  readonly userCalls: number
  /** The current memory usage of the exploration, in bytes. */
  readonly memoryBytes: number
  readonly seconds: number
}

/**
 * An audit that covered only a sample, so that a mistake in the model may have gone unnoticed.
 *
 * @category Reports
 */
export type Unaudited =
  /** The search resumed from a checkpoint of `states` states, and compared only `audited` of them with the model. */
  | { readonly kind: "checkpoint"; readonly states: number; readonly audited: number }
  /**
   * The insertion order of these variables varies. A limit stopped the audit of the calls that were made before the
   * variation was found.
   */
  | { readonly kind: "order"; readonly variables: ReadonlyArray<string> }
  /**
   * These functions, such as `action save`, distinguish equal objects by reference, or `-0` from `0`. A state records
   * neither distinction. A second search, on plain objects, has checked only `states` states, too few to confirm the
   * verdicts. Without `functions`, a limit stopped the audit of the calls that were made before `-0` was written.
   */
  | { readonly kind: "identity" | "negativeZero"; readonly functions: ReadonlyArray<string>; readonly states: number }

/**
 * The calls that an audit has left out, although it might have found a mistake in them.
 *
 * @category Reports
 */
export interface SampledAudit {
  /**
   * - `purity`: the calls were not repeated;
   * - `order`: they read a value whose insertion order varies, and were not repeated in all its orders;
   * - `identity`: they received or wrote an object, and were not repeated with equal objects shared and copied; or they
   *   received too many zeros to negate each;
   * - `aliasing`: they were repeated with all equal objects shared and with none, but not in every case in between.
   */
  readonly audit: "purity" | "order" | "identity" | "aliasing"
  /** The number of these calls. Like `userCalls`, it depends on the search and on the number of threads. */
  readonly skipped: number
  /** Their functions, such as `action save`. */
  readonly functions: ReadonlyArray<string>
}

/**
 * The cost of testing that no function depends on an insertion order that varies.
 *
 * @category Reports
 */
export interface AuditCost {
  /**
   * The number of times that a call was repeated on values with another insertion order. These repetitions are not
   * counted in `userCalls`.
   */
  readonly trials: number
  /** The sets, maps and records that caused most of the `trials`. */
  readonly variables: ReadonlyArray<string>
}

/** A note on a run. */
export type Remark =
  | {
    /**
     * The subject of the remark: the `model`; an `undecided` property; a feature that the `plan` turned off; the effect
     * of a `reduction`; or how the `search` went.
     */
    readonly kind: "model" | "undecided" | "plan" | "reduction" | "search"
    readonly text: string
  }
  /** A remark about the obligation at this index of the model's `obligations`. */
  | { readonly kind: "obligation"; readonly text: string; readonly index: number }
  | { readonly kind: "unaudited"; readonly text: string; readonly unaudited: Unaudited }
  | { readonly kind: "cost"; readonly text: string; readonly auditCost: AuditCost }
  | { readonly kind: "caught"; readonly text: string; readonly error: CaughtError }

/**
 * The result of a complete or partial exploration.
 *
 * @typeParam S - the type of the model's states, if known.
 *
 * @category Reports
 */
export interface Report<S = PlainState> extends Progress, AppliedRules {
  readonly model: string
  readonly verdict: Verdict
  readonly properties: ReadonlyArray<PropertyResult<S>>
  readonly coverage: ReadonlyArray<ActionCoverage>
  /** The number of states in which actions are enabled but none changes the state. */
  readonly stuttering: number
  /**
   * The number of states outside the model's constraint, which are counted and checked but not expanded. Absent if
   * there is no constraint. If it is positive, the verdict applies only within the constraint.
   */
  readonly outside?: number
  /** With symmetry reduction: the groups of names that were permuted. */
  readonly symmetric?: ReadonlyArray<ReadonlyArray<string>>
  /**
   * The properties, actions and milestones that were never exercised. Present only if the whole state space was
   * explored.
   */
  readonly vacuous?: ReadonlyArray<Vacuous>
  /** The milestones that were reached. Present only if the whole state space was explored. */
  readonly reached?: ReadonlyArray<string>
  /** The properties that symbolic search cannot decide. They are `incomplete`, and a remark gives each reason. */
  readonly undecided?: ReadonlyArray<string>
  /** The audits that covered only a sample; a remark explains each. Absent if there are none. */
  readonly unaudited?: ReadonlyArray<Unaudited>
  /**
   * The calls that each audit has left out; the option `auditAll` audits them too. If a verdict rests on a sample for
   * `order` or `identity`, a remark says so. Absent if there are none.
   */
  readonly sampledAudits?: ReadonlyArray<SampledAudit>
  /**
   * The cost of testing for a dependence on insertion order. Present only if these tests made up at least a third of a
   * long search. A remark gives the remedy.
   */
  readonly auditCost?: AuditCost
  /** Notes on the run, one sentence each; see {@link touchstone!Model.remarks}. Absent if there are none. */
  readonly remarks?: ReadonlyArray<string>
  /**
   * The remarks together with their kinds. `remarks.ts` writes both this field and `remarks`.
   *
   * @internal
   */
  readonly typedRemarks?: ReadonlyArray<Remark>
  /** The distinct errors that shipped protocols caught in your callbacks. Absent if there are none. */
  readonly caught?: ReadonlyArray<CaughtError>
  /** The assumptions on which the verdicts depend, besides the model's actions. Absent if there are none. */
  readonly assumptions?: ReadonlyArray<Assumption>
  /** The peak memory usage of the exploration, in bytes. */
  readonly peakMemoryBytes: number
  /** An upper bound on the probability that a fingerprint collision hid a state; 0 in exact mode. */
  readonly collisionProbability: number
  /**
   * The variables that grow with search depth, if any. Present only if a limit ended the search, or while a large
   * search is still running.
   */
  readonly growing?: ReadonlyArray<Growing>
  /** With the option `profile`: the functions that the search called, the costliest first. */
  readonly profile?: ReadonlyArray<FunctionProfile>
  /**
   * A function that took at least a third of one sampled second of the search. Its figures refer to that second only.
   * Present only in a search of over 20 seconds without the option `profile`.
   */
  readonly bottleneck?: FunctionProfile
  /** The reason for stopping early. Absent if the whole state space was explored, and searched for fair cycles. */
  readonly stopped?: Stopped
}

/**
 * The state graph of a small model.
 *
 * @typeParam S - the type of the model's states, if known.
 *
 * @category Reports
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
