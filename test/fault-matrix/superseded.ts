/**
 * Adds to a fault matrix the loss that the runtime permits itself on a network without loss: that of superseded messages.
 *
 * @module
 */
import { type AnyModel, fault, type Properties } from "../../src/index.ts"
import type { Action } from "../../src/model/actions/action.ts"
import { isModel } from "../../src/model/model.ts"
import { isSameValue } from "../../src/model/values/encoding.ts"
import type { Processes } from "../../src/system/blueprint.ts"
import { unqueued } from "../../src/system/environment/in-flight.ts"
import { type Channel, channelName, type Envelope } from "../../src/system/environment/network.ts"
import { scoped, withoutSuperseded } from "../../src/system/process/subjects.ts"
import type { AnySystem, FaultMatrix } from "./declaration.ts"

/** The action `supersede`. It reports the tag of each message that it can drop. */
const supersede = ({ definition }: AnySystem, model: AnyModel, report: (tag: string) => void): Action<any> => {
  const processes: Processes = definition.processes
  const { parameters } = model.actions["deliver"]
  const subjectOf = ({ from, message, to }: Envelope) => {
    const subject = processes.find(({ name }) => name === from)!.process.subjectOf?.(message, to)
    return subject === undefined ? undefined : scoped(channelName({ from, to }), subject)
  }
  /** For each of these messages, whether the runtime keeps it. */
  const keeps = (envelopes: ReadonlyArray<Envelope>): ReadonlyArray<boolean> => {
    const all = envelopes.map((envelope) => ({ tag: envelope.message._tag, subject: subjectOf(envelope) }))
    const kept = withoutSuperseded(all)
    for (const one of all) if (!kept.includes(one)) report(one.tag)
    return all.map((one) => kept.includes(one))
  }
  if (definition.network.order === "fifo") {
    return {
      parameters,
      run: ({ channels }, { channel }: { readonly channel: Channel }) => {
        const queue: ReadonlyArray<any> = channels[channelName(channel)]
        const kept = keeps(queue.map((held) => unqueued(definition.network, channel, held)))
        return kept.includes(false) && { channels: { [channelName(channel)]: queue.filter((_, at) => kept[at]) } }
      },
    }
  }
  // An unordered network does not record which message is the later one, so any other one counts.
  return {
    parameters,
    run: ({ network }, { envelope }: { readonly envelope: Envelope }) => {
      const others = [...network]
      others.splice(others.findIndex((other) => isSameValue(other, envelope)), 1)
      return others.some((other) => !keeps([envelope, other])[0]) && { network: { remove: [envelope] } }
    },
  }
}

/** The matrix with any number of such losses. On an unordered network, where more is lost, it checks only safety. */
export const losingSuperseded = (matrix: FaultMatrix, report: (tag: string) => void): FaultMatrix => {
  const losing = (system: AnySystem, given: Properties | AnyModel): AnyModel => {
    const model = isModel(given) ? given : system.model(given)
    return { ...model, actions: { ...model.actions, supersede: fault(supersede(system, model, report)) } }
  }
  return {
    ...matrix,
    safety: (system, environment) => losing(system, matrix.safety(system, environment)),
    progress: (system, environment) =>
      environment.network.order === "fifo" ? losing(system, matrix.progress(system, environment)) : {},
  }
}
