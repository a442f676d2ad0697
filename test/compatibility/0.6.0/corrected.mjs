import { fifo, machine, named, system } from "touchstone"
import { paxosCommitAcceptor, PaxosCommitMessage } from "touchstone/commit"

const { next, process, send } = machine({ messages: PaxosCommitMessage })
const propose = (ballot, p1) => send("a1", { _tag: "Phase2a", ballot, values: { p1 } })
const leader = process({
  initial: {},
  start: (state) => next(state, propose(1, "aborted"), propose(2, "prepared"), send("a1", { _tag: "Phase1a", ballot: 3 })),
  receive: { Phase1b: (state) => next(state), Phase2b: (state) => next(state) },
})
const acceptor = paxosCommitAcceptor({ leaders: ["l1"], acceptors: ["a1"], participants: ["p1"] })
const { always, model } = system({ name: "two proposals", processes: [named("l1", leader), named("a1", acceptor)], network: fifo() })

/** Holds only if the acceptor wrongly ignores the second proposal. */
export const proposals = model({ neverPrepared: always((s) => s.accepted.a1.p1?.value !== "prepared") })
