/**
 * A write must take effect once, even if its node sends it again because the response is missing.
 *
 * A register shows a second application only if a client has read the value, and another has overwritten it, before the
 * retry arrives. Random faults rarely cause that order, so some executions end with this directed schedule.
 *
 * @module
 */
import type { SampledTransport } from "../../simulation/cluster/sampled-transport.ts"
import type { Packet } from "../../simulation/cluster/transport.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { KitSettings } from "../kit/options.ts"
import { sleep, within } from "../nodes/nodes.ts"
import { MAX_FAILOVER, MIN_ELECTION, type RunningStore } from "./replica-clients.ts"

/** The share of the executions that end with this schedule. */
const SHARE = 1 / 8

/** The packets that are withheld from and for a writer. */
interface Withheld {
  readonly responses: Array<Packet>
  readonly retries: Array<Packet>
}

/**
 * Lets a node send some rounds of requests. From the last on, it receives no response, and its later requests wait too.
 *
 * @param isOneWay - whether the requests to the node count as responses, as they do in message passing.
 */
const withhold = (transport: SampledTransport, name: string, rounds: number, isOneWay: boolean): Withheld => {
  const execution = currentExecution()
  const withheld: Withheld = { responses: [], retries: [] }
  // The requests of one instant are a round.
  const instants = new Set<number>()
  transport.withholds = (packet) => {
    const { callee, caller, kind } = packet
    if (caller.name === name && kind === "request") {
      return instants.add(execution.now).size > rounds && withheld.retries.push(packet) > 0
    }
    const isResponse = kind === "reply" ? caller.name === name : isOneWay && callee.name === name
    return isResponse && instants.size >= rounds && withheld.responses.push(packet) > 0
  }
  return withheld
}

/** In some executions, withholds the response to a write, overwrites the key, and then delivers the retry. */
export const runLateRetry = async (
  { clients, nodes, world }: RunningStore,
  { without }: KitSettings,
): Promise<void> => {
  const execution = currentExecution()
  const sample = execution.sample!
  const live = nodes.filter(({ instance }) => instance !== undefined)
  if (without.includes("late") || without.includes("lost") || live.length < 2) return
  // As a fault of the sample, it is absent from a replay token that does not name it.
  if (!sample.strikes(sample.stream("late retry"), SHARE)) return

  const transport = execution.population.cluster.transport as SampledTransport
  const writer = world.choose("retrying node", live)
  const others = live.filter((node) => node !== writer)
  // A quorum store reads the version in a first round.
  const rounds = world.choose("rounds", [1, 2])
  const { responses, retries } = withhold(transport, writer.name, rounds, world.choose("one-way", [false, true]))
  execution.injected("late", writer.name)
  execution.trace?.note(undefined, `FAULT the responses to the next write at ${writer.name} are withheld`, "partition")
  const written = clients.call(writer, "write", "x")
  await sleep(MIN_ELECTION)
  const isOverwritten = await clients.retry(others, "read", "x", MIN_ELECTION) &&
    await clients.retry(others, "write", "x", MIN_ELECTION)
  transport.withholds = undefined
  if (!isOverwritten) return

  for (const packet of retries) transport.postAfter(1, packet, packet.deliver, "late")
  // Some nodes retry after a timeout, and others after an error.
  await within(world.choose("silence", [0, MAX_FAILOVER, MAX_FAILOVER]), written)
  for (const packet of responses) transport.postAfter(1, packet, packet.fail, "lost")
  await within(MAX_FAILOVER, written)
  await sleep(MIN_ELECTION)
  await clients.retry(others, "read", "x", MIN_ELECTION)
  clients.checkAll()
}
