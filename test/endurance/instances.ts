/**
 * The workload of a protocol that handles one request, such as a transaction: each request is an instance.
 *
 * @module
 */
import type { Trial, Workload } from "./trial.ts"

/** Clients wait when this many instances are open, so a backlog that still grows is the protocol's. */
const MAX_OPEN = 3

/** How a workload drives one instance. */
export interface Instance {
  /** Starts it, or repeats the start for processes that were down. */
  readonly begin: (instance: string) => void
  /** Whether it has succeeded or failed, or `undefined` while it is open. */
  readonly succeeded: (instance: string) => boolean | undefined
  /** Whether the data agree with the acknowledged outcome, after all faults. */
  readonly isConsistent: (instance: string, succeeded: boolean) => boolean
}

/** Begins an instance in each period. Every instance must finish once the faults have ended. */
export const instances = (trial: Trial, { begin, isConsistent, succeeded }: Instance): Workload => {
  const [open, outcomes] = [new Set<string>(), new Map<string, boolean>()]
  const collect = () => {
    for (const instance of open) {
      const outcome = succeeded(instance)
      if (outcome === undefined) continue
      open.delete(instance)
      outcomes.set(instance, outcome)
      trial[outcome ? "served" : "failed"]++
    }
  }
  return {
    request: (id) => {
      collect()
      if (open.size < MAX_OPEN) open.add(`t${id}`)
      for (const instance of open) begin(instance)
    },
    isIdle: () => {
      collect()
      return open.size === 0
    },
    verify: () => {
      collect()
      trial.expect("recovery", open.size === 0, `${[...open]} never finished`)
      for (const [instance, outcome] of outcomes) {
        trial.expect("safety", isConsistent(instance, outcome), `the data of ${instance} contradict its outcome`)
      }
    },
  }
}
