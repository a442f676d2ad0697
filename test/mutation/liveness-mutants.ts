/**
 * Mutants of liveness checking: bugs known from other checkers, and plausible ones here. Each must be killed, and
 * nearly all by random models.
 *
 * @module
 */

const COMPONENTS = "liveness/fair-components.ts"
const TARJAN = "liveness/strong-components.ts"
const ACCOUNTS = "liveness/accounts.ts"
const LASSO = "liveness/lasso.ts"
const LIVENESS = "liveness/liveness.ts"
const ESCAPES = "liveness/fair-cycle-search.ts"
const GRAPH = "liveness/step-graph.ts"

/** The mutants, in the form of `engine-mutants.ts`. */
export const livenessMutants = [
  {
    name: "liveness: the kernel treats every action as fair",
    file: "kernel/kernel.ts",
    from: "isFair ? FAIR_STEP : 0",
    to: "FAIR_STEP",
  },
  {
    name: "liveness: the kernel reports no back edges",
    file: "explore/kernel-driver.ts",
    from: "if (found[index] !== FRESH) liveness.addEdge(parent, found[index])",
    to: "if (found[index] !== FRESH) continue",
  },
  {
    name: "liveness: a successor beyond a partial graph is in it",
    file: "liveness/expander.ts",
    from: "to < 0 || to >= states ?",
    to: "to < 0 ?",
  },
  {
    name: "liveness: a cycle check loses the current page",
    file: "explore/cycle-checks.ts",
    from: "    this.#expanders.unpark()\n",
    to: "",
  },
  {
    name: "liveness: an early check ends the search while other properties are open",
    file: "explore/cycle-checks.ts",
    from: " && (!isEarly || findings.hasAllTraces)",
    to: "",
  },
  {
    name: "liveness: an early check keeps a lasso that may not be the shortest",
    file: "explore/findings.ts",
    from: "if (lengthOf(violation.found) <= longest) ",
    to: "",
  },
  {
    name: "liveness: an early check that fails leaves its successors in the batch",
    file: "explore/expanders.ts",
    from: "    successors.count = 0\n",
    to: "",
  },
  {
    name: "liveness: an early check that fails leaves its unit of work open",
    file: "explore/expanders.ts",
    from: "transitions.calls.slice.done(0)",
    to: "",
  },
  {
    name: "liveness: a checkpoint before a cycle check lacks the current page",
    file: "checkpoint/resumable-search.ts",
    from: "frontier.isHeldBack = isBeforeCheck",
    to: "frontier.isHeldBack = false",
  },
  {
    name: "liveness: a refinement holds if its safety part does",
    file: "../check/plan-report.ts",
    from: "[result.name]) ? result : other",
    to: "[result.name]) ? other : other",
  },
  {
    name: "liveness: a behaviour may stop in any state",
    file: COMPONENTS,
    from: "if (!this.mayStop(state)) return false",
    to: "",
  },
  {
    name: "liveness: a behaviour stops only where nothing else is possible",
    file: COMPONENTS,
    from: "if (this.#enabledBy(step).length > 0) return false",
    to: "return false",
  },
  {
    name: "liveness: a behaviour may stop in a truncated state",
    file: COMPONENTS,
    from: "    if (this.#isTruncated(state)) return false\n",
    to: "",
  },
  {
    name: "liveness: components are not decomposed recursively",
    file: COMPONENTS,
    from: "        else if (left.length > 0) waiting.push(left)\n",
    to: "",
  },
  {
    name: "liveness: a step out of a component fulfils an obligation",
    file: COMPONENTS,
    from: "        if (!this.isInternal(state, step)) continue\n",
    to: "",
  },
  {
    name: "liveness: strong fairness is weak",
    file: COMPONENTS,
    from: "?.strength === \"strong\") unfulfilled.add(obligation)",
    to: "?.strength === \"strong\" && states === component.length) unfulfilled.add(obligation)",
  },
  {
    name: "liveness: weak fairness is strong",
    file: COMPONENTS,
    from: "?.strength === \"strong\") unfulfilled.add(obligation)",
    to: "!== undefined) unfulfilled.add(obligation)",
  },
  {
    name: "liveness: weak fairness is ignored",
    file: COMPONENTS,
    from: "      else if (states === component.length) return new Int32Array()\n",
    to: "",
  },
  {
    name: "liveness: transient faults recur infinitely often",
    file: TARJAN,
    from: " && this.#graph.mayRecur(node, step)",
    to: "",
  },
  {
    name: "liveness: low links are not propagated to the parent",
    file: TARJAN,
    from: "Math.min(low[path[depth - 1]], low[node])",
    to: "low[path[depth - 1]]",
  },
  {
    name: "liveness: a component needs no accepting state",
    file: TARJAN,
    from: "open.subarray(size, end).some(isVisited)",
    to: "true",
  },
  {
    name: "liveness: faults are subject to fairness",
    file: "liveness/obligations.ts",
    from: "const isTaken = !isFault && (",
    to: "const isTaken = (",
  },
  {
    name: "liveness: obligations ignore their arguments",
    file: "liveness/obligations.ts",
    from: "const key = purpose + encode(obligation)",
    to: "const key = purpose + obligation.action",
  },
  {
    name: "liveness: the obligations of disabled actions are not reported",
    file: "liveness/obligations.ts",
    from: "instances.flatMap((_, instance) => this.#declared(instance))",
    to: "instances.flatMap((): Array<Obligation> => [])",
  },
  {
    name: "liveness: a step that two actions share counts for one",
    file: LASSO,
    from: "if (this.#graph.to[other] !== this.#graph.to[step]) continue",
    to: "if (other !== step) continue",
  },
  {
    name: "liveness: a cycle need not come to a state in which a weakly fair action is not enabled",
    file: ACCOUNTS,
    from: "(this.#weak & ~enabled)",
    to: "this.#weak",
  },
  {
    name: "liveness: a cycle need not take a strongly fair action that is enabled in it",
    file: ACCOUNTS,
    from: " | (enabled & ~this.#weak)",
    to: "",
  },
  {
    name: "liveness: a cycle takes every strongly fair action, also one that is never enabled in it",
    file: ACCOUNTS,
    from: "isStrong(obligation) ? UNSEEN : OUTSTANDING",
    to: "OUTSTANDING",
  },
  {
    name: "liveness: a fairness witness is off by one step",
    file: LASSO,
    from: "kept, step: taken + 1",
    to: "kept, step: taken",
  },
  {
    name: "liveness: cycles are looked for only where a behaviour can stop",
    file: LIVENESS,
    from: "      if (labels.hasBackEdge(state, position)) return true\n",
    to: "",
  },
  {
    name: "liveness: behaviours that stop are forgotten",
    file: LIVENESS,
    from: "      if (isVisited(state) && (!labels.is(state, MUST_LEAVE) || this.#isCutOff(state))) return true\n",
    to: "",
  },
  {
    name: "liveness: every step is fair",
    file: LIVENESS,
    from: "if ((kinds & FAIR_STEP) !== 0 &&",
    to: "if (kinds !== 0 &&",
  },
  {
    name: "liveness: edges within a level are not back edges",
    file: LIVENESS,
    from: "from >= last || to < last",
    to: "to < last && from >= last",
  },
  {
    name: "liveness: `eventually` is also checked from non-initial states",
    file: ESCAPES,
    from: "const isEntry = (state: number) => state < this.#explored.level(1)",
    to: "const isEntry = always",
  },
  {
    name: "liveness: `leadsTo` ignores its trigger",
    file: ESCAPES,
    from: "isWithin: isMissing, isEntry: isTriggered, isVisited: always",
    to: "isWithin: isMissing, isEntry: always, isVisited: always",
  },
  {
    name: "liveness: `leadsTo` ignores a goal that holds in the triggering state",
    file: ESCAPES,
    from: "!isWithin(number) || !isEntry(number)",
    to: "!isEntry(number)",
  },
  {
    name: "liveness: `eventuallyAlways` is broken only where it is never true again",
    file: ESCAPES,
    from: "{ isWithin: always, isEntry: always, isVisited: isMissing }",
    to: "{ isWithin: isMissing, isEntry: always, isVisited: isMissing }",
  },
  {
    name: "liveness: a behaviour ends at the constraint",
    file: ESCAPES,
    from: "stems.states.find((state) => this.#isOpen(graph.number(state)))",
    to: "undefined",
  },
  {
    name: "liveness: states beyond the constraint get no special treatment",
    file: ESCAPES,
    from: "if (this.#isOpen(state)) return",
    to: "if (state < 0) return",
  },
  {
    name: "liveness: fair steps that reach the goal are dropped",
    file: ESCAPES,
    from: "if (stays || this.#obligations.effects[effect].enables.length > 0)",
    to: "if (stays)",
  },
  {
    name: "liveness: the last state has no steps",
    file: GRAPH,
    from: "starts[source + 1] : this.#steps",
    to: "starts[source + 1] : starts[source]",
  },
  {
    name: "liveness: ranks in the graph restart with each word",
    file: GRAPH,
    from: "return this.#prefixCounts[word] + popCount(",
    to: "return popCount(",
  },
  {
    name: "liveness: a new back edge overwrites the known ones",
    file: "liveness/labels.ts",
    from: "target[at + word] = known | (~(",
    to: "target[at + word] = (known & LABEL_MASK) | (~(",
  },
  {
    name: "liveness: steps out of states of another class count as listed",
    file: "step/recent.ts",
    from: "saltLo = classOf(words[record * stride + NUMBER])",
    to: "saltLo = 0",
  },
  {
    name: "liveness: steps out of states of another depth count as listed",
    file: "step/recent.ts",
    from: "        saltHi = words[record * stride + DEPTH]\n",
    to: "",
  },
  {
    name: "liveness: a stuttering step is fair",
    file: "step/step-kind.ts",
    from: "changes && isFair ? CHANGE | FAIR_STEP : kind",
    to: "isFair ? kind | FAIR_STEP : kind",
  },
  {
    name: "liveness: a self-loop fulfils no obligation",
    file: TARJAN,
    from: "&& this.#hasSelfLoop(node)",
    to: "&& false",
  },
  {
    name: "liveness: a step recurs although its prerequisites are unfulfilled",
    file: COMPONENTS,
    from: "if (this.#effect(step).needs.length > 0) conditional.push(step)",
    to: "",
  },
  {
    name: "liveness: pending obligations are ignored",
    file: "liveness/expander.ts",
    from: "if (pending !== NO_EFFECT) this.#unbatched.push(before, state, pending, NOWHERE)",
    to: "",
  },
  {
    name: "liveness: truncated states have no edge beyond the bound",
    file: COMPONENTS,
    from: "this.#isTruncated(state) ? [BEYOND] : []",
    to: "[]",
  },
  {
    name: "liveness: each action of a fair group is fair individually",
    file: "liveness/obligations.ts",
    from: "      action: group,\n      actions,\n",
    to: "      action: group,\n      actions: [action],\n",
  },
  {
    name: "liveness: a fair group ignores its parameters",
    file: "liveness/obligations.ts",
    from: "parameters: argumentsOf(each),",
    to: "parameters: {},",
  },
  {
    name: "liveness: the shorter lasso of leadsToAlways lacks the trigger",
    file: ESCAPES,
    from: ", isAlsoVisited: isTriggered })",
    to: " })",
  },
]
