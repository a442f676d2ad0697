/**
 * The deployed Multi-Paxos on slow FIFO links, where timers fire while messages are in flight.
 *
 * @module
 */
import { slotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { asLemma } from "../../../../spec/lemma.ts"
import { type LogMessage, majority } from "../../../../src/consensus/index.ts"
import { andThen, type AnyModel, channelName, encode, type Properties } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { holds, violated } from "../../rows.ts"
import { type Change, next, sabotage } from "../../sabotage.ts"
import { withTiming } from "../timers.ts"
import { always, type constants, definitionOf, deployed, lemmas, serviceOf } from "./service.ts"

type Service = ReturnType<typeof serviceOf>

/** No channel between servers holds two copies of a message that can carry entries. */
const pacing = (service: Service, servers: ReadonlyArray<string>): Properties => ({
  oneCopyInFlight: asLemma(service.always({ from: servers, to: servers }, (s: AnyState, { from, to }) => {
    const queue: ReadonlyArray<typeof LogMessage.Type> = s.channels[channelName({ from, to })]
    const data = queue.filter((message) => "entry" in message || "votes" in message).map((message) => encode(message))
    return new Set(data).size === data.length
  })),
})

const modelOf = (heartbeats: number, change?: Change) => (given: ConstantsOf<typeof constants>): AnyModel => {
  const definition = definitionOf(given, majority)
  const servers = definition.quorums.members
  const service = serviceOf(given, definition)
  const properties = (of: Service): Properties => ({
    ...always(of, definition),
    ...slotVotes(of, definition),
    ...lemmas(of, definition),
    ...pacing(of, servers),
  })
  return withTiming(
    change === undefined
      ? service.model(properties(service))
      : sabotage(service, { target: "s", change, property: "oneCopyInFlight" }, properties),
    "early timeouts",
    `the number of heartbeats is at most ${heartbeats}, and no client retries`,
    ({ repeated }, { timer }) =>
      timer === "election" ||
      (timer === "heartbeat" && servers.reduce((sum, name) => sum + repeated[name], 0) < heartbeats),
  )
}

const slowLink = { ...deployed, servers: 2, network: "fifo", losses: 1 } as const

/** The rows of the suite. */
// dprint-ignore
export const earlyTimeouts = [
  holds("early-heartbeats", "Heartbeats queue behind data, and a message is lost", {
    constants: slowLink, model: modelOf(3),
  }),
  holds("early-election", "Another server starts an election at any time", {
    constants: { ...deployed, leaders: 2, network: "fifo" }, model: modelOf(1), long: true,
  }),
  violated(
    "sabotage-resent-in-flight",
    "Every acknowledgement causes a retransmission, even of a proposal that was sent after the heartbeat",
    {
      constants: { ...slowLink, losses: 0 }, violates: "oneCopyInFlight", steps: 8,
      model: modelOf(1, {
        receive: { HeartbeatAck: (original, state, ack) => original(state, { ...ack, mark: undefined }) },
      }),
    },
  ),
  violated(
    "sabotage-resent-per-heartbeat",
    "The bit never flips, so one lost message is retransmitted for each heartbeat in flight",
    {
      constants: slowLink, violates: "oneCopyInFlight", steps: 10,
      model: modelOf(2, { receive: { HeartbeatAck: (original, state) => andThen(original(), () => next(state)) } }),
    },
  ),
]
