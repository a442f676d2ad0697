/**
 * The configurations and seeded bugs of acknowledged heartbeats, and of promises that travel in batches.
 *
 * @module
 */
import { slotVotes, withSlotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { receivedIn, ruleDuties, type Rules, ruleViolations, sentIn } from "../../../../spec/step-rules.ts"
import { type LogMessage, majority, multiPaxos, type multiPaxosServer } from "../../../../src/consensus/index.ts"
import { type StateOf, system } from "../../../../src/index.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { omitting } from "../../configuration-rows.ts"
import { countingOnRepeats } from "../../repeats.ts"
import { restricted } from "../../restriction.ts"
import { holds, violated } from "../../rows.ts"
import { type Sabotage, sabotage } from "../../sabotage.ts"
import { duties } from "./duties.ts"
import { always, base, type constants, definitionOf, deployed, leaderProgress, leadersApart } from "./service.ts"

type Message = typeof LogMessage.Type
type Options = Pick<Parameters<typeof multiPaxos>[0], "pacedRetransmission" | "batchBytes"> & {
  readonly hasDuties?: boolean
}

const rules: Rules<StateOf<ReturnType<typeof multiPaxosServer>>> = {
  // Timers are the only events of a server that cannot receive. Any other message would reset an election timer.
  deafServerYields: (step) =>
    step.event._tag !== "Timer" || step.before.role._tag === "Follower" ||
    sentIn<Message>(step).every(({ _tag }) => _tag === "Heartbeat"),
  promisesFit: (step) => sentIn<Message>(step).every((message) => !("votes" in message) || message.votes.length <= 1),
  // The acknowledgement is all that a candidate needs to repeat a lost `Prepare`. Here, a batch has one entry.
  laggingCandidateYields: (step) => {
    const { before: { begun, log } } = step
    const message = receivedIn<Message>(step)
    const mayLeadAgain = begun > 0 && begun < returning.candidacies
    return message?._tag !== "Heartbeat" || log.length - message.chosen <= 1 || !mayLeadAgain
  },
}

const modelOf =
  ({ hasDuties = false, ...options }: Options, rule: string, bug?: Sabotage) =>
  (given: ConstantsOf<typeof constants>) => {
    const definition = definitionOf(given, majority)
    const checked = { [rule]: rules[rule] }
    const plain = withSlotVotes(multiPaxos({ ...definition, ...options }), definition)
    const conduct = ruleViolations(definition.quorums.members, checked)
    const service = system({ ...plain.definition, ghosts: { ...plain.definition.ghosts!, conduct } })
    const properties = (of: typeof service) =>
      countingOnRepeats({
        ...always(of, definition),
        ...slotVotes(of, definition),
        ...leaderProgress(of, definition),
        ...ruleDuties(of, checked),
        ...hasDuties && duties(of, { ...definition, ...options }, definition.quorums.members),
      })
    return bug === undefined ? service.model(properties(service)) : sabotage(service, bug, properties)
  }

/** Redelivered acknowledgements would flip the bit of pacing forever, so a blocked run would have no terminal state. */
const acknowledged = (bug?: Sabotage) => modelOf({ pacedRetransmission: false }, "deafServerYields", bug)
const batched = (bug?: Sabotage) => modelOf({ batchBytes: 1 }, "promisesFit", bug)
const yielding = (bug?: Sabotage) => (given: ConstantsOf<typeof constants>) =>
  restricted(
    "s2 runs once, after two entries and before any heartbeat; its Prepare is lost, and Chosen until s1 runs again",
    (_, { state: { s1, s2 } }: any, { envelope, timer }) => {
      if (timer?.process === "s2" && timer.timer === "election") return s2.begun === 0 && s1.log.length === 2
      if (envelope?.message._tag === "Chosen") return s1.begun === 2
      if (envelope?.message._tag === "Prepare") return envelope.from === "s1"
      return timer?.timer !== "heartbeat" || s2.begun > 0
    },
  )(modelOf({ batchBytes: 1, pacedRetransmission: false, hasDuties: true }, "laggingCandidateYields", bug)(given))

const retrying = { ...deployed, servers: 2, candidacies: 2 }
const returning = { ...retrying, leaders: 2, requests: 2 }
const lagging = { ...base, servers: 2, leaders: 2, requests: 2 }
/** With a third server, entries are chosen without the next leader's vote. */
const outvoted = { ...lagging, servers: 3, clients: 2, contacts: "own" } as const

/** The rows of the suite. */
// dprint-ignore
export const flowControl = [
  holds("acknowledged-heartbeats", "A crash and a lost message, with acknowledged heartbeats", {
    constants: { ...retrying, crashes: 1, losses: 1 }, model: acknowledged(),
  }),
  holds("acknowledged-leader-change", "Two candidates, with acknowledged heartbeats", {
    constants: { ...deployed, servers: 2, leaders: 2 }, model: acknowledged(),
  }),
  holds("promise-in-batches", "A promise exceeds one message", { constants: lagging, model: batched() }),
  holds("promise-in-batches-3", "A lagging candidate receives the votes in batches", {
    constants: outvoted, model: leadersApart(omitting(batched(), "answersWhileLed", "learnsWhileLed")),
  }),
  holds("acknowledged-ballots", "Two of three servers compete, with acknowledged heartbeats", {
    constants: { ...deployed, leaders: 2, requests: 0 }, model: acknowledged(),
  }),
  holds("lagging-candidate", "A candidate lacks more than one batch of the log", {
    constants: returning, model: yielding(),
  }),
  violated(
    "sabotage-lagging-candidate-acknowledged",
    "A server acknowledges every heartbeat, so a candidate takes over however far it lags",
    {
      constants: returning, violates: "laggingCandidateYields", steps: 15,
      model: yielding({
        target: "s",
        property: "laggingCandidateYields",
        change: {
          receive: {
            Heartbeat: (original, state, message) =>
              original(state, { ...message, chosen: Math.max(message.chosen, state.log.length) }),
          },
        },
      }),
    },
  ),
  violated("sabotage-heartbeats-unacknowledged", "Heartbeats are not acknowledged", {
    constants: { ...retrying, acknowledgedHeartbeats: false },
    model: modelOf({}, "deafServerYields", { property: "deafServerYields" }), violates: "deafServerYields", steps: 2,
  }),
  violated("sabotage-ballot-raised", "A candidate starts a higher ballot on every timeout", {
    constants: retrying, violates: "deafServerYields", steps: 2,
    model: acknowledged({
      target: "s",
      property: "deafServerYields",
      change: { timers: { election: (original, state) => original({ ...state, role: { _tag: "Follower" } }) } },
    }),
  }),
  violated("sabotage-promise-too-large", "The size of a promise is not limited", {
    constants: lagging, model: modelOf({ batchBytes: Infinity }, "promisesFit", { property: "promisesFit" }),
    violates: "promisesFit", steps: 12,
  }),
  violated("sabotage-partial-promise-counted", "A candidate takes the first batch for the whole promise", {
    constants: outvoted, violates: "votes in slot 1", steps: 16,
    model: leadersApart(batched({
      target: "s",
      property: "votes in slot 1",
      change: {
        receive: { PartialPromise: (original, state, message) => original(state, { ...message, _tag: "Promise" }) },
      },
    })),
  }),
]
