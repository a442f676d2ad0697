/**
 * # Huang's termination detection
 *
 * Termination detection by weight throwing: processes send each other work, and a leader must detect when all work is
 * done. Follows Huang, *Detecting termination of distributed computations by external agents* (ICDCS 1989), and the
 * TLA+ specification `Huang`.
 *
 * The leader starts with weight 1. A process that sends work attaches half of its weight, and a process that becomes
 * idle returns all of its weight to the leader. Weight is conserved, so if the leader is idle and has all of it, no
 * process is active and no work is in flight.
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  bag,
  type BagOf,
  fair,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  remove,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"

type Process = "leader" | `p${number}`

/**
 * The variables of {@link Huang}.
 *
 * @category Liveness
 */
export type Huang = {
  readonly active: RecordOf<Process, Schema.Boolean>
  /** In units of the smallest weight; see {@link Huang}. */
  readonly weight: RecordOf<Process, Schema.Schema<number>>
  /** The weights in flight to each process. Their order does not matter. */
  readonly msgs: RecordOf<Process, BagOf<number>>
}

/**
 * The leader and the other processes.
 *
 * | property | formula |
 * |---|---|
 * | `Safe` | `TerminationDetected ⇒ Terminated` |
 * | `Stable` | `Terminated ⇒ Terminated′` |
 * | `Live` | `Terminated ⤳ TerminationDetected` |
 *
 * where `TerminationDetected ≜ ¬active[leader] ∧ weight[leader] = 1` and
 * `Terminated ≜ ∀ p : ¬active[p] ∧ msgs[p] = {}`.
 *
 * Weights can be halved forever, so a constraint excludes states with a weight below `1 / parts`, or a fraction of it.
 *
 * @param constants - `processes`: the number of processes besides the leader; `parts`: the number of parts into which
 *   the weight is divided, a power of 2.
 * @category Liveness
 */
export const Huang = (
  constants: { readonly processes: number; readonly parts: number },
): Model<Huang> => {
  const { parts, processes } = knownOptions("Huang", constants, ["processes", "parts"])
  wholeNumber("parts", parts)
  const others = names("p", processes)
  const P: ReadonlyArray<Process> = ["leader", ...others]
  // One extra halving is needed to represent the weights that violate the constraint.
  const ONE = 2 * parts
  const weights = range(0, ONE)
  const { action, always, leadsTo, model, step } = variables({
    active: record(P, Schema.Boolean),
    weight: record(P, Schema.Literals(weights)),
    msgs: record(P, bag(weights)),
  })
  const isDetected = (s: State<Huang>): boolean => !s.active.leader && s.weight.leader === ONE
  const isTerminated = (s: State<Huang>): boolean => P.every((p) => !s.active[p] && s.msgs[p].size === 0)
  return model({
    name: "Huang",
    initial: {
      active: (p) => p === "leader",
      weight: (p) => p === "leader" ? ONE : 0,
      msgs: () => [],
    },
    actions: {
      SendMsg: action({ p: P, q: P }, (s, { p, q }) => {
        const half = s.weight[p] / 2
        return s.active[p] && { weight: { [p]: half }, msgs: { [q]: add(half) } }
      }),
      RcvMsg: fair(
        action(
          { p: others, w: weights },
          (s, { p, w }) =>
            s.msgs[p].has(w) && {
              msgs: { [p]: remove(w) },
              weight: { [p]: s.weight[p] + w },
              active: { [p]: true },
            },
        ),
        "weak",
        ["p"],
      ),
      Idle: fair(
        action(
          { p: others },
          (s, { p }) =>
            s.active[p] && {
              active: { [p]: false },
              msgs: { leader: add(s.weight[p]) },
              weight: { [p]: 0 },
            },
        ),
        "weak",
      ),
      RcvLdr: fair(
        action(
          { w: weights },
          (s, { w }) =>
            s.msgs.leader.has(w) && { msgs: { leader: remove(w) }, weight: { leader: s.weight.leader + w } },
        ),
        "weak",
        [],
      ),
      IdleLdr: fair(action((s) => s.active.leader && { active: { leader: false } }), "weak"),
    },
    properties: {
      Safe: always((s) => !isDetected(s) || isTerminated(s)),
      Stable: step((before, after) => !isTerminated(before) || isTerminated(after)),
      Live: leadsTo(isTerminated, isDetected),
    },
    constraint: (s) => P.every((p) => s.weight[p] % 2 === 0),
  })
}
