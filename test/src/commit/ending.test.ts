import { Schema } from "effect"
import { expect, it } from "vitest"
import {
  paxosCommitParticipant,
  presumedAbortCoordinator,
  presumedAbortParticipant,
  threePhaseParticipant,
  twoPhaseCommitWithPayload,
  twoPhaseCoordinator,
  twoPhaseParticipant,
} from "../../../src/commit/index.ts"
import { composedProcess, react, recovered, sampled, unordered } from "../../../src/index.ts"
import type { AnyProcess, Event } from "../../../src/system/process/process.ts"

const withPayload = (acknowledgements: boolean): ReadonlyArray<AnyProcess> =>
  twoPhaseCommitWithPayload({
    payloads: sampled(Schema.Int, [1]),
    participants: 1,
    maxDecisionRequests: "unbounded",
    network: unordered(),
    acknowledgements,
  }).definition.processes.map(({ process }) => process)

const [coordinator, participant] = withPayload(false)
const [awaiting, acknowledging] = withPayload(true)

const message = (_tag: string, fields = {}): Event => ({ _tag: "Message", message: { _tag, ...fields } })
const input = (input: string, args = {}): Event => ({ _tag: "Input", input, args })
const [prepare, yes, transact] = [message("Prepare"), input("vote", { yes: true }), input("transact", { payload: 1 })]
const [prepareWithPayload, applied] = [message("Prepare", { payload: 1 }), input("applied")]
const roles = { leaders: ["coordinator"], acceptors: ["a1"], participants: ["p1"] }

/** Each run of a participant ends with the outcome, and then its last events. */
const learning = (voting: ReadonlyArray<Event>, ...last: ReadonlyArray<Event>) =>
  ["Commit", "Abort"].map((outcome) => [...voting, message(outcome), ...last])
const deciding = (first: ReadonlyArray<Event>, ...last: ReadonlyArray<Event>) =>
  ["Yes", "No"].map((vote) => [...first, message(vote), ...last])

// Per run, the third column has a letter for the start and for each event: `e` if it may then end, and `-` if not.
// dprint-ignore
const cases: ReadonlyArray<readonly [string, AnyProcess, string, ReadonlyArray<ReadonlyArray<Event>>]> = [
  ["participant of two-phase commit", twoPhaseParticipant("coordinator", []), "ee-e ee-e", learning([prepare, yes])],
  ["participant of three-phase commit", threePhaseParticipant("coordinator", ["p1"], "p1"), "ee-e ee-e", learning([prepare, yes])],
  ["participant of Paxos Commit", paxosCommitParticipant(roles, "p1"), "ee-e ee-e", learning([prepare, yes])],
  ["participant of presumed abort", presumedAbortParticipant("coordinator"), "ee-e ee-e", learning([prepare, input("vote", { vote: "yes" })])],
  ["participant with a payload", participant, "e---e e---e", learning([prepareWithPayload, yes], applied)],
  ["participant with acknowledgements", acknowledging, "e---e e---e", learning([prepareWithPayload, yes], applied)],
  ["coordinator of two-phase commit", twoPhaseCoordinator(["p1"]), "-e -e", deciding([])],
  ["coordinator of presumed abort", presumedAbortCoordinator(["p1"]), "--e -ee", deciding([], message("Ack"))],
  ["coordinator with a payload", coordinator, "e-e e-e", deciding([transact])],
  ["coordinator with acknowledgements", awaiting, "e--e e--e", deciding([transact], message("Ack"))],
]

it.each(cases)("a %s ends only finished work, and then responds as after a crash", (title, process, ends, runs) => {
  const [self, from] = title.startsWith("coordinator") ? ["coordinator", "p1"] : ["p1", "coordinator"]
  const { outcome, respond, unfinished } = process.ending!
  const step = (state: any, event: Event) => {
    const reaction = react(self, process, state, event, { now: 0, from })
    return reaction._tag === "Next" ? reaction : { state, commands: [] }
  }
  const states = runs.map((events) => {
    let { state } = process.start
    return [state, ...events.map((event) => state = step(state, event).state)]
  })
  expect(states.map((run) => run.map((state) => unfinished(state) ? "-" : "e").join("")).join(" ")).toBe(ends)

  for (const state of states.flat().filter((state) => !unfinished(state))) {
    const kept = step(recovered(process, state), { _tag: "Restart" }).state
    for (const _tag of ["DecisionRequest", "Commit", "Abort"].filter((tag) => tag in process.receive)) {
      const sent = step(kept, message(_tag)).commands.flatMap((command) =>
        command._tag === "Send" ? [command.message] : []
      )
      expect([respond(outcome(state), { _tag }, from) ?? []].flat(), `${_tag} in ${JSON.stringify(state)}`).toEqual(
        sent,
      )
    }
  }
  // The outcome of a transaction that an earlier release has ended is unknown.
  expect(respond("", { _tag: "DecisionRequest" }, from)).toBeUndefined()
})

it("an ended participant acknowledges no peer's response, which that peer would reject", () => {
  expect(acknowledging.ending!.respond("committed", { _tag: "Commit" }, "p2")).toBeUndefined()
})

it("a composed process cannot end while one of its roles has unfinished work", () => {
  const { ending, start } = composedProcess({ commit: twoPhaseCoordinator(["p1"]) }) as AnyProcess
  expect(ending?.unfinished(start.state)).toBe("has not decided yet")
})
