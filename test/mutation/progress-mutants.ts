/**
 * Mutants of the reduced search for liveness. Each drops a condition of its soundness.
 *
 * @module
 */

const inFile = (file: string) => (name: string, from: string, to = "") => ({
  name: `progress: ${name}`,
  file,
  from,
  to,
})

const definition = inFile("../../src/system/compile/progress-messaging.ts")
const messages = inFile("explore/progress-messages.ts")
const exploration = inFile("explore/progress-exploration.ts")
const search = inFile("explore/progress-search.ts")
const waiting = inFile("liveness/waiting-graph.ts")
const quotient = inFile("liveness/quotient.ts")
const goals = inFile("liveness/goals.ts")

/** The mutants, in the form of `engine-mutants.ts`. */
export const progressMutants = [
  definition("any loss goes with unbounded duplication", "blueprint.tracksDeliveries && ", "false && "),
  definition("deliveries may have any fairness", `["deliver", "tick",`, `["tick",`),
  definition("fair groups are allowed", "{}).length > 0", "{}).length < 0"),
  definition("no synchronous timer is fragile", "return isPatient || ", "return "),
  definition("no detector is fragile", ` || detector?.kind === "failStop"`),
  definition("time is not fragile", "return network.delay !== undefined", "return false"),
  definition("no channel is fragile", `budgets.includes("unbounded")`, "false"),
  definition("no guard is fragile", "(messaging.hasTestedAbsence() && isGuarded(action))", "false"),
  definition("dead sends are changes", "deliveries.overlookingSends(() => action.run(s, args))", "action.run(s, args)"),
  definition("a loss only spends its budget", "{ ...update, network: {} }", "{ left: update.left }"),
  definition("a loss in a queue is postponed", "!messaging.waitsForMessages && "),
  definition("a loss is postponed under synchrony", " || !blueprint.isPatient", " || true"),
  definition("a goal may read the tracked messages", ", ...messaging.frozen]", "]"),
  messages("a removal does not litter", "removes || this.#transitions", "this.#transitions"),
  messages("a fault does not litter", "removes || this.#transitions.faults[outcomes[kept]]", "removes"),
  messages("no goal sees a loss", " || this.#readers.names.size === 0", " || true"),
  messages("no guard sees a loss", " && !hasGuards"),
  messages("a goal may read all messages", "...dependences, ...this.#readers.dependences", "...dependences"),
  messages("only one loss is postponed", "deliveries <= lossBudget", "deliveries <= 1"),
  exploration("a refuted round is accepted", "this.messages?.graphs.isRefuted() === true", "false"),
  exploration("stuttering steps fulfil nothing", "obligations.countsStutters && at", "false && at"),
  exploration("obligations stay pending at a bound", "this.model.boundOf === undefined ?", "true ?"),
  exploration("permutations are not recorded", ", quotient.permutation)", ")"),
  search("losses are postponed beyond a cycle", "graph.hasCycle && ", "false && "),
  search("a cut-off behaviour counts as ended", "isCutOff ||= graph.isCutOff"),
  search("a goal recurs beyond the constraint", `kind === "infinitelyOften" && round.outside > 0`, "false"),
  search("a partial graph proves", "if (isWhole) return", "return"),
  search("a view fulfils only known obligations", "if (model.numbers !== undefined) quotient.closeObligations()"),
  waiting("litter starves nothing", "litters ? neglected.filter((one) => !isFragile(one)) : neglected", "neglected"),
  waiting(
    "an instance keeps its names",
    "this.#waiting.permuted(node % this.#width, this.#graph.permutations[step])",
    "node % this.#width",
  ),
  waiting("cycles fulfil no images", "    close(fulfilled)\n"),
  waiting("cycles disable no images", "close(new Set([one])).values()", "[one]"),
  waiting(
    "all nodes have one frame",
    "permutations.chain(permutations.inverse(this.#graph.permutations[step]), frame)",
    "frame",
  ),
  waiting(
    "frames turn the wrong way",
    "permutations.inverse(this.#graph.permutations[step]), frame",
    "this.#graph.permutations[step], frame",
  ),
  quotient("fair actions need no counterpart", "encode(action.fairness ?? null) === ", "true || "),
  quotient("fair groups need no counterpart", "if (other !== undefined && image", "if (other === undefined || image"),
  goals("every kind stops at its goal", `kind !== "eventually" || `),
]
