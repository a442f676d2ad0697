/**
 * The leases, scenarios and features that the suites of the semaphore and the reader–writer lock share.
 *
 * @module
 */
import { type AnyNetwork, type Clock, type Faults, fifo, type Processes, type System } from "../../../src/index.ts"
import { minLeaseGranted } from "../../../src/lock/index.ts"
import type { Pairwise } from "../../suite-definition/witness.ts"
import type { Timing } from "../configuration-rows.ts"
import { acquires } from "../progress.ts"
import { afterEachStep, type Change, changed, next, sabotaged } from "../sabotage.ts"

const TERM = 1
const DELAY = { min: 0, max: 1 }

/** One clock may run twice as fast as another, and timers may be late. */
export const DRIFTING: Clock = { rate: { min: 1, max: 2 }, late: 1 }

/** The clocks and faults of a configuration. */
export interface LeaseScenario extends Timing {
  readonly clock?: Clock
  readonly faults?: Faults
  /** The number of ticks by which the lease is too short. Default: 0. */
  readonly missing?: number
}

/** The options of a lock in a scenario. */
export const leasing = ({ clock = {}, faults = {}, missing = 0 }: LeaseScenario) => ({
  lease: { term: TERM, lease: minLeaseGranted(TERM, clock, DELAY) - missing, mayOverlap: missing > 0 },
  delay: DELAY,
  clock,
  faults,
})

/** The features, for pairwise coverage. */
export const pairwise: Pairwise = {
  features: {
    queue: (s) => s.state.server.queue.length > 0,
    sharing: (s) => s.state.server.held.length > 1,
  },
  progress: acquires,
  excluded: { pause: { violated: "paused" } },
}

/** The server takes every request for a new one. That is a bug with duplicates, and right if clients reuse numbers. */
export const everyRequestIsNew: Change = {
  receive: {
    Acquire: (original, { held, queue }, _, { from }) => {
      const isOther = ({ client }: { readonly client: string }): boolean => client !== from
      return original({ held: held.filter(isOther), queue: queue.filter(isOther) })
    },
  },
}

/**
 * Clients repeat their requests forever. Request numbers are reused to keep the state space finite, which is sound on
 * FIFO channels.
 *
 * @param server - a further change to the server.
 */
export const requestingForever = <L extends Processes>(
  { definition }: Pick<System<L, AnyNetwork, Clock>, "definition">,
  server: Change,
) => {
  const reusingNumbers = afterEachStep((state) => next(state.phase === "idle" ? { ...state, request: 0 } : state))
  return sabotaged(
    { definition: { ...definition, network: fifo({ delay: DELAY }) } },
    "asked for again and again",
    (process, name) =>
      name === "server" ? changed(changed(process, everyRequestIsNew), server) : reusingNumbers(process),
  )
}
