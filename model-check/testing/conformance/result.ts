/**
 * The result of a kit, and the assertion on it.
 *
 * @module
 */

/**
 * The result of a kit.
 *
 * @category Options and results
 */
export interface KitResult {
  /**
   * - `holds`: every schedule of every workload ran without a violation;
   * - `passed`: the whole budget was spent on a sample of them, without a violation;
   * - `violated`: an execution violates a property;
   * - `incomplete`: none does, but an execution was cut off, no workload reached its case, or this is a replay.
   */
  readonly verdict: "holds" | "passed" | "violated" | "incomplete"
  /** The name of the violated property. */
  readonly property?: string
  /** A readable report: the coverage of the search, or the schedule of the violation. */
  readonly report: string
  /** The executions of the search, not counting those for shrinking. */
  readonly executions: number
  /** The value for the option `replay` that reruns the violation, or else an execution that was cut off. */
  readonly replay?: string
}

/** Throws the report, unless the verdict is `holds` or `passed`. */
export const asserted = async (check: Promise<KitResult>): Promise<KitResult> => {
  const result = await check
  if (result.verdict === "holds" || result.verdict === "passed") return result
  throw new Error(result.report)
}
