/**
 * Hides the time that a leap or the look-ahead skips from the package whose timer fires late because of it.
 *
 * A cron scheduler notices when its timer is late. It then drops the job, or runs it once for each missed tick, or logs
 * each of them, which takes minutes after a year. So it keeps a clock of its own, on which its timers are punctual. The
 * job that it calls sees the true time. Other packages must see that too, as a queue does that looks for due jobs, so only
 * their monotonic clock stands still, as it does while a machine is suspended.
 *
 * @module
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { mixText } from "../base/hash.ts"
import { callingProject, isCalledBy, type PackageSite, withoutFolder } from "../base/source-place.ts"
import type { Network } from "../remote/connection.ts"
import { currentProgram } from "../remote/program.ts"

/** The timers of a package, each of which was set by the one before. */
export interface TimerChain {
  readonly name: string
  /** If they belong to a cron scheduler, the id of their job. */
  readonly job: number | undefined
  /** The milliseconds that were skipped. */
  lag: number
  /** When it has last made up for a missed run. Trying that time of day first saves the search. */
  lastRun?: number
  /** Present while it is shown the date of `age` milliseconds ago. See `missed-runs.ts`. */
  view?: { readonly age: number; isRead: boolean } | undefined
}

const running = new AsyncLocalStorage<TimerChain>()

/** The places that have scheduled the cron jobs of each program, or else of each execution. */
const scheduled = new WeakMap<object, Array<string>>()

const newJob = (network: Network): number => {
  const place = withoutFolder(callingProject("far") ?? "")
  const places = getOrInsert(scheduled, currentProgram() ?? network, () => [])
  places.push(place)
  return mixText(places.filter((one) => one === place).length, place)
}

/** The chain that a new timer continues or starts. Effect has none, since it reads the clock for the user's code. */
export const chainFor = (network: Network, site: PackageSite, repeats: boolean): TimerChain | undefined => {
  const [chain, { name }] = [running.getStore(), site]
  if (name === "effect") return undefined
  if (chain?.name === name && isCalledBy(name)) return chain
  return { name, job: !repeats && network.horizon.isScheduler?.(site) ? newJob(network) : undefined, lag: 0 }
}

/** Runs the callback of one of its timers. */
export const resume = (chain: TimerChain, callback: () => void): void =>
  chain.lag === 0 && chain.job === undefined ? callback() : running.run(chain, callback)

/** How far a clock is behind for the code that reads it. */
export const lagOf = (clock: "wall" | "monotonic"): number => {
  const chain = running.getStore()
  if (clock === "wall" && chain?.view !== undefined && isCalledBy(chain.name)) {
    chain.view.isRead = true
    return chain.view.age
  }
  const applies = chain !== undefined && chain.lag !== 0 && (clock === "monotonic" || chain.job !== undefined)
  return applies && isCalledBy(chain.name) ? chain.lag : 0
}
