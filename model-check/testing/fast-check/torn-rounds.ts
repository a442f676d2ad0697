/**
 * Schedules a quorum protocol round by round, as the turns of the kits do. The first broadcast of a round reaches a bare
 * majority, and a later one often reaches only a minority. Majorities avoid such minorities while they can, and then
 * include them all. So one process collects the remains of several unfinished rounds, such as two different votes in
 * Paxos. Independent choices rarely get there.
 *
 * @module
 */
import type { Random } from "../../engine/walk/random.ts"
import type { ChoicePoint } from "../../engine/walk/scheduler.ts"
import type { StepTraits } from "../../engine/walk/step-traits.ts"

/** The probability that a broadcast is torn, if a message has caused it. */
const TEAR = 0.85

/** The messages that one process has sent in one step, as the instances that deliver them. */
interface Batch {
  readonly deliveries: ReadonlyArray<number>
  /** Whether a message has caused it, rather than a timer, an input or the start. */
  readonly isReaction: boolean
  /** The deliveries to come. They are chosen when the batch has its turn. */
  left?: Array<number>
}

/** A scheduler for one walk. It has no choice before the first broadcast, or when only withheld messages are left. */
export const tornRounds = (traits: StepTraits, random: Random): (point: ChoicePoint) => number | undefined => {
  const known = new Set<number>()
  /** The last batch goes first, so a round ends before the next one starts. */
  const batches: Array<Batch> = []
  /** The processes that torn broadcasts have reached. */
  const touched = new Set<number>()
  let [hasBroadcast, hasDelivered] = [false, false]

  const receiverOf = (delivery: number): number => traits.of(delivery).actor
  const isDelivery = (one: number): boolean => traits.of(one).isGated && traits.of(one).sender !== receiverOf(one)
  const shuffled = (values: ReadonlyArray<number>): Array<number> =>
    values.map((value) => [random.seed(), value]).toSorted(([one], [other]) => one - other).map(([, value]) => value)

  const survivorsOf = ({ deliveries, isReaction }: Batch): Array<number> => {
    const receivers = [...new Set(deliveries.map(receiverOf))]
    if (receivers.length === 1 || (isReaction && !random.chance(TEAR))) return [...deliveries]
    const majority = (receivers.length >> 1) + 1
    const size = isReaction ? Math.max(1, receivers.length - majority) : majority
    const fresh = receivers.filter((one) => !touched.has(one))
    const stale = receivers.filter((one) => touched.has(one))
    const reached = (fresh.length >= size ? fresh : [...stale, ...fresh]).slice(0, size)
    if (isReaction) { for (const one of reached) touched.add(one) }
    return deliveries.filter((one) => reached.includes(receiverOf(one)))
  }

  const nextDelivery = (point: ChoicePoint): number | undefined => {
    for (; batches.length > 0; batches.pop()) {
      const batch = batches.at(-1)!
      batch.left = (batch.left ?? survivorsOf(batch)).filter((one) => point.open.includes(one) && point.changes(one))
      if (batch.left.length > 0) return batch.left.pop()
    }
    return undefined
  }

  return (point) => {
    // Most instances are declared faults, which are excluded before the costly call of the model.
    const steps = [...point.open].filter((one) =>
      !known.has(one) && !traits.of(one).isFault && point.changes(one) && !point.isFault(one)
    )
      .toSorted((one, other) => point.hashOf(one) - point.hashOf(other))
    for (const deliveries of Map.groupBy(shuffled(steps.filter(isDelivery)), (one) => traits.of(one).sender).values()) {
      for (const one of deliveries) known.add(one)
      batches.push({ deliveries, isReaction: hasDelivered })
      hasBroadcast ||= new Set(deliveries.map(receiverOf)).size > 1
    }
    if (!hasBroadcast) return undefined
    const delivery = nextDelivery(point)
    hasDelivered = delivery !== undefined
    const openings = steps.filter((one) => !isDelivery(one))
    return delivery ?? (openings.length > 0 ? random.oneOf(openings) : undefined)
  }
}
