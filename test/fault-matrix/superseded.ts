/**
 * Adds to a fault matrix the only loss that the runtime permits on a network without loss: that of superseded messages.
 *
 * @module
 */
import { Record } from "effect"
import { type AnyModel, fault, type Properties } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import { isModel } from "../../src/model/model.ts"
import type { Processes } from "../../src/system/blueprint.ts"
import { unqueued } from "../../src/system/environment/in-flight.ts"
import { type Channel, channelName, type Envelope } from "../../src/system/environment/network.ts"
import { scoped, withoutSuperseded } from "../../src/system/process/subjects.ts"
import type { AnySystem, FaultMatrix } from "./declaration.ts"

/** The step of an action that has the parameters of `deliver`. */
type Loss = (s: AnyState, args: { readonly channel: Channel; readonly envelope?: Envelope }) => object | false

const subjectOf = ({ definition }: AnySystem, { from, message, to }: Envelope) => {
  const processes: Processes = definition.processes
  const subject = processes.find(({ name }) => name === from)!.process.subjectOf?.(message, to)
  return subject === undefined ? undefined : scoped("main", subject)
}

const queueOf = (system: AnySystem, { channels }: AnyState, channel: Channel) =>
  Array.from(channels[channelName(channel)], (held: any) => ({
    held,
    subject: subjectOf(system, unqueued(system.definition.network, channel, held)),
  }))

const keeping = (channel: Channel, queue: ReturnType<typeof queueOf>) => ({
  channels: { [channelName(channel)]: queue.map(({ held }) => held) },
})

/** Loses any message that has a subject, since a longer run or another instance might supersede it. */
const anyWithSubject = (system: AnySystem): Loss => (s, { channel, envelope }) => {
  if (envelope !== undefined) return subjectOf(system, envelope) !== undefined && { network: { remove: [envelope] } }
  const [first, ...rest] = queueOf(system, s, channel)
  return first?.subject !== undefined && keeping(channel, rest)
}

/** Drops exactly the messages that the runtime would. Only a FIFO channel shows which are the later ones. */
const superseded = (system: AnySystem): Loss => (s, { channel }) => {
  const queue = queueOf(system, s, channel)
  const kept = withoutSuperseded(queue)
  return kept.length < queue.length && keeping(channel, kept)
}

const losing = (system: AnySystem, given: Properties | AnyModel, loss: Loss, onLoss = () => {}): AnyModel => {
  const model = isModel(given) ? given : system.model(given)
  const run: Loss = (s, args) => {
    const update = loss(s, args)
    if (update) onLoss()
    return update
  }
  const { parameters } = model.actions["deliver"]
  return { ...model, actions: { ...model.actions, supersede: fault({ parameters, run }) } }
}

/**
 * The matrix whose safety must survive the loss of any messages with a subject, and whose progress on a FIFO network must
 * survive that of the superseded ones.
 *
 * @param onLoss - called when the check of safety can lose a message.
 */
export const losingSuperseded = (matrix: FaultMatrix, onLoss: () => void): FaultMatrix => ({
  ...matrix,
  safety: (system, environment) => {
    const model = losing(
      system,
      matrix.safety(system, environment),
      anyWithSubject(system),
      onLoss,
    )
    return { ...model, properties: Record.filter(model.properties, ({ kind }) => kind !== "deadlockFree") }
  },
  progress: (system, environment) =>
    environment.network.order === "fifo"
      ? losing(system, matrix.progress(system, environment), superseded(system))
      : {},
})
