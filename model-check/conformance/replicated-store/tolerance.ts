/**
 * The failures that a replicated store tolerates, if they are not those of a majority protocol.
 *
 * @module
 */
import { wholeNumber } from "../../../src/model/validation/whole-number.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { checkOneOf, checkShape } from "../kit/validation.ts"

/**
 * The failures that a design such as primary-backup tolerates. A node fails by crashing, restarting or being isolated.
 *
 * @typeParam Node - the type of a node.
 *
 * @category Nodes
 */
export interface Tolerance<Node = any> {
  /** The number of nodes that may fail, 5 s apart and with no other fault, while the others continue to serve. */
  readonly failures: number
  /** The ids of the nodes that may be among them. The default is all that are not `reliable`. */
  readonly of?: ReadonlyArray<number>
  /** The ids of nodes that never crash, such as a view service. Their messages can still be lost or late. */
  readonly reliable?: ReadonlyArray<number>
  /**
   * Whether a node that has been back for 5 s no longer counts as failed. It may crash again while it rejoins. The
   * default is `false`. A function is a readiness probe: a restarted node has rejoined as soon as it returns `true`, and
   * the next node may fail immediately, as in a rolling restart.
   */
  readonly rejoins?: boolean | ((node: Node) => boolean)
  /**
   * What the design guarantees under any other faults:
   *
   * - `"recovers"`, the default: it stays linearizable, and serves again once all nodes are up and connected;
   * - `"blocks"`: it stays linearizable, but may stop serving, as when all copies in memory are lost. The kit then
   *   misses a bug whose only effect is to block the store after overlapping failures;
   * - `"unsafe"`: nothing, so the kit injects no other faults.
   */
  readonly beyond?: "recovers" | "blocks" | "unsafe"
}

/**
 * Fills in the defaults.
 *
 * @throws {@link SimulationError} if the tolerance does not fit a cluster of this size.
 */
export const toleranceOf = (kit: string, given: Tolerance, size: number): Required<Tolerance> => {
  const what = `tolerates of ${kit}`
  checkShape(what, given, {
    failures: "integer",
    of: "list?",
    reliable: "list?",
    rejoins: typeof given.rejoins === "function" ? "function" : "boolean?",
    beyond: "string?",
  })
  const ids = Array.from({ length: size }, (_, id) => id)
  const { beyond = "recovers", failures, rejoins = false, reliable = [] } = given
  const fallible = ids.filter((id) => !reliable.includes(id))
  const of = [...new Set(given.of ?? fallible)]
  checkOneOf(`beyond in ${what}`, beyond, ["recovers", "blocks", "unsafe"])
  for (const id of reliable) checkOneOf(`the id of a reliable node in ${what}`, id, ids)
  for (const id of of) checkOneOf(`the id of a failing node in ${what}`, id, fallible)
  wholeNumber(`failures in ${what}`, failures, 0, { maximum: Math.min(of.length, size - 1), error: invalid })
  return { beyond, failures, of, rejoins, reliable }
}

/** What a pass under a tolerance leaves out. */
export const limitsOf = ({ beyond, failures, of, rejoins, reliable }: Required<Tolerance>): Array<string> => {
  const listed = (ids: ReadonlyArray<number>): string => ids.map((id) => `n${id}`).join(", ")
  const tolerated = `at most ${failures} of ${listed(of) || "the nodes"} fail, 5 s apart and with no other fault`
  return [
    {
      recovers: `Progress is required if ${tolerated}; or else once all nodes are back.`,
      blocks: `Progress is required only if ${tolerated}.`,
      unsafe: `Safety and progress are checked only if ${tolerated}.`,
    }[beyond],
    ...failures === 0 || typeof rejoins === "function" ? [] : [
      rejoins
        ? "No other node fails just as one has rejoined; a readiness probe as rejoins in tolerates lifts this."
        : "A node that has failed need not be able to take over again; { rejoins: true } in tolerates lifts this.",
    ],
    ...reliable.length > 0 ? [`No crash hits ${listed(reliable)}.`] : [],
  ]
}
