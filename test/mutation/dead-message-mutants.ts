/**
 * Mutants of the removal of dead messages. Each omits a check that its soundness depends on.
 *
 * @module
 */

/** The mutants, in the form of `engine-mutants.ts`. */
export const deadMessageMutants = [
  {
    name: "dead messages: a refuted round is accepted",
    file: "explore/dead-message-search.ts",
    from: "if (this.#graphs.isRefuted()) return false",
    to: "",
  },
  {
    name: "dead messages: decided properties stay closed in the next round",
    file: "explore/exploration.ts",
    from: "checks.predicates.reopen()",
    to: "",
  },
  {
    name: "dead messages: resending a dead message to a set ends a deadlock",
    file: "explore/dead-message-reduction.ts",
    from: "if ((kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)",
    to: "",
  },
  {
    name: "dead messages: replies need not be dead",
    file: "reduce/dead-messages/local-graphs.ts",
    from: "echoes < MAX_ECHOES &&",
    to: "echoes < MAX_ECHOES ||",
  },
  {
    name: "dead messages: summaries exclude their symmetric images",
    file: "reduce/dead-messages/local-graphs.ts",
    from: "else this.#link(summary, image, transposition)",
    to: "",
  },
  {
    name: "dead messages: a read refutes no earlier removal",
    file: "reduce/dead-messages/local-graphs.ts",
    from: "read === 0 ? [] : this.#inert",
    to: "read >= 0 ? [] : this.#inert",
  },
  {
    name: "dead messages: a delivery that changes a ghost is inert",
    file: "../../src/system/compile/messaging.ts",
    from: "isRecorded || changesGhost",
    to: "isRecorded",
  },
  {
    name: "dead messages: a recorded delivery is inert",
    file: "../../src/system/compile/messaging.ts",
    from: "isRecorded || changesGhost",
    to: "changesGhost",
  },
  {
    name: "dead messages: a handler may read the clock",
    file: "../../src/system/compile/probe.ts",
    from: "readsTime ? undefined : reaction",
    to: "reaction",
  },
  {
    name: "dead messages: guards may wait for messages that cannot drain",
    file: "../../src/system/compile/messaging.ts",
    from: "new MonotonicityAudit(drains(compiled, model))",
    to: "new MonotonicityAudit(true)",
  },
  {
    name: "dead messages: a guard on crashes does not matter",
    file: "../../src/system/compile/messaging.ts",
    from: "echoes = isOwn(compiled, model, \"crash\")",
    to: "echoes = true",
  },
  {
    name: "dead messages: a full backlog does not matter to a deadlock",
    file: "../../src/system/compile/messaging.ts",
    from: "hasBacklog && hasQueues &&",
    to: "false &&",
  },
]
