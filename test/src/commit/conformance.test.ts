import { expect, it } from "vitest"
import { assertConforms } from "../../../model-check/testing/testing.ts"
import { type TransactionOutcome, twoPhaseCommit, type TwoPhaseCommitMessage } from "../../../src/commit/index.ts"
import { type Envelope, unordered } from "../../../src/index.ts"
import { slow } from "../../support/slow.ts"

type Message = typeof TwoPhaseCommitMessage.Type["_tag"]
type Name = "coordinator" | `p${number}`
type Send = (to: Name, message: Message) => void

const participants = ["p1", "p2"] as const

/** A conventional implementation of two-phase commit: mutable objects that exchange messages. */
class Coordinator {
  #decision: "Commit" | "Abort" | undefined
  readonly #yes = new Set<Name>()

  readonly send: Send
  readonly tell: (outcome: TransactionOutcome) => void

  constructor(send: Send, tell: (outcome: TransactionOutcome) => void) {
    this.send = send
    this.tell = tell
    for (const participant of participants) send(participant, "Prepare")
  }

  receive(message: Message, from: Name): void {
    if (message === "DecisionRequest" && this.#decision !== undefined) this.send(from, this.#decision)
    if (this.#decision !== undefined) return
    if (message === "No") this.#decide("Abort")
    if (message === "Yes" && this.#yes.add(from).size === participants.length) this.#decide("Commit")
  }

  timeout(): void {
    if (this.#decision === undefined) this.#decide("Abort")
  }

  #decide(decision: "Commit" | "Abort"): void {
    this.#decision = decision
    for (const participant of participants) this.send(participant, decision)
    this.tell(decision === "Commit" ? "committed" : "aborted")
  }
}

class Participant {
  vote: "none" | "yes" | "no" = "none"
  decision: "none" | "committed" | "aborted" = "none"

  readonly name: Name
  readonly send: Send

  constructor(name: Name, send: Send) {
    this.name = name
    this.send = send
  }

  receive(message: Message, from: Name): void {
    if (message === "DecisionRequest") this.answer(from)
    else if (this.decision !== "none") return
    else if (message === "Commit") this.decision = "committed"
    else if (message === "Abort") this.decision = "aborted"
  }

  answer(from: Name): void {
    if (this.decision === "none" && this.vote === "none") this.refuse()
    if (this.decision !== "none") this.send(from, this.decision === "committed" ? "Commit" : "Abort")
  }

  choose(yes: boolean): void {
    if (!yes) this.vote = "no"
    if (!yes) return this.refuse()
    this.vote = "yes"
    this.send("coordinator", "Yes")
  }

  timeout(): void {
    if (this.vote !== "yes") return this.refuse()
    for (const other of ["coordinator", ...participants] as const) {
      if (other !== this.name) this.send(other, "DecisionRequest")
    }
  }

  refuse(): void {
    this.decision = "aborted"
    this.send("coordinator", "No")
  }
}

/** Seeded bug: responds to a decision request with `Abort` while it is still undecided. */
class HastyParticipant extends Participant {
  override answer(from: Name): void {
    this.send(from, this.decision === "committed" ? "Commit" : "Abort")
  }
}

/** The implementation under test, on a network that the test controls. */
const cluster = (Kind: typeof Participant) => {
  const sent: Array<Envelope<typeof TwoPhaseCommitMessage.Type, Name>> = []
  const told: Array<TransactionOutcome> = []
  const sender = (from: Name): Send => (to, message) =>
    sent.push({ _tag: "Envelope", from, to, message: { _tag: message } })
  return {
    sent,
    told,
    coordinator: new Coordinator(sender("coordinator"), (outcome) => told.push(outcome)),
    nodes: new Map<Name, Participant>(participants.map((name) => [name, new Kind(name, sender(name))])),
  }
}

const conformance = (Kind: typeof Participant) => {
  const { model } = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network: unordered() })
  type Cluster = ReturnType<typeof cluster>
  const choose = (name: Name) => ({ nodes }: Cluster, { yes }: { readonly yes: boolean }) =>
    nodes.get(name)?.choose(yes)
  return assertConforms(model(), {
    system: () => cluster(Kind),
    actions: {
      "p1.vote": choose("p1"),
      "p2.vote": choose("p2"),
      deliver: ({ coordinator, nodes, sent }, { envelope: { from, message, to } }) => {
        sent.splice(sent.findIndex((one) => one.from === from && one.to === to && one.message._tag === message._tag), 1)
        ;(nodes.get(to) ?? coordinator).receive(message._tag, from)
      },
      timeout: ({ coordinator, nodes }, { timer: { process } }) => (nodes.get(process) ?? coordinator).timeout(),
    },
    observe: ({ nodes, sent, told }) => ({
      decision: Object.fromEntries(Array.from(nodes, ([name, { decision }]) => [name, decision])),
      network: sent,
      replies: told.map((value) => ({ _tag: "Reply", from: "coordinator", value } as const)),
    }),
  })
}

slow("a separate implementation of two-phase commit conforms to the model, message by message", async () => {
  const { taken } = await conformance(Participant)
  expect(taken["deliver"]).toBeGreaterThan(100)
})

it("detects a participant that reports an abort while it is undecided", async () => {
  const { message } = await conformance(HastyParticipant).then(() => new Error("it was not"), (error: Error) => error)
  expect(message.split("\n").slice(-8, -2)).toEqual([
    "  4 deliver(p2 → p1: DecisionRequest)",
    "      state.p1.decision: none → aborted",
    "      network: + p1 → coordinator: No, + p1 → p2: Abort, - p2 → p1: DecisionRequest",
    "      timers: - p1.coordinator",
    "  decision.p1 is none, expected aborted",
    "  network lacks {p1 → coordinator: No}",
  ])
})
