/**
 * Outages that are long enough for the runtime to drop superseded messages, but shorter than the protocol's timeouts.
 * On a network without loss, they may delay a request, but must not make it fail.
 *
 * @module
 */
import { Record } from "effect"
import { PERIOD, type Protocol, Trial } from "./trial.ts"

/** The nodes' clocks and the protocol's timers are scaled alike, so that only the runtime's own intervals shrink. */
const CLOCK_RATE = 50

/**
 * It starts while a request is in flight, and covers the start of two more, so that one could supersede the other. For
 * the runtime, to which a peer is absent after 5 s, it lasts 11.5 s.
 */
const OUTAGE = 2.3 * PERIOD

const scaled = (milliseconds: any): any => {
  if (typeof milliseconds === "number") return milliseconds * CLOCK_RATE
  return Array.isArray(milliseconds) ? milliseconds.map(scaled) : Record.map(milliseconds, scaled)
}

const withLongTimeouts = (row: Protocol): Protocol => {
  const { definition } = row.patient ?? row.system
  return {
    ...row,
    system: { definition: { ...definition, network: { ...definition.network, loss: 0 } } },
    clockRate: CLOCK_RATE,
    milliseconds: (name) => scaled(row.milliseconds(name)),
  }
}

/** Cuts off each role, in each direction. Returns the failures, and the number of outages that held up a request. */
export const shortOutages = (row: Protocol): { failures: ReadonlyArray<string>; interruptions: number } => {
  const cuts = row.roles.flatMap((name): ReadonlyArray<readonly [string, Trial["drops"]]> => [
    [`nothing reaches ${name}`, (from, to) => from !== name && to === name],
    [`nothing leaves ${name}`, (from, to) => from === name && to !== name],
  ])
  let interruptions = 0
  const failures = cuts.flatMap(([cut, drops]) => {
    const trial = new Trial(withLongTimeouts(row))
    trial.drops = drops
    trial.run(OUTAGE)
    if (trial.drain()) interruptions++
    return Array.from(trial.failures, ([check, detail]) => `${cut}: ${check}: ${detail}`)
  })
  return { failures, interruptions }
}
