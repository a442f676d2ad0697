/**
 * Infers when a process may be waiting for a pooled connection while it has other calls in flight.
 *
 * The sockets show neither the size of a pool nor its queue. Two concurrent statements that get the same connection
 * look exactly like sequential ones, and a pool may even send one under the name of the process that has freed the
 * connection. So the search compares executions, starting with the plain schedule, which runs the processes
 * sequentially:
 *
 * - With an ample pool, the progress of a process usually determines how many connections it holds. If that number
 *   differs between two executions, the server's connections are *contended*.
 * - A process is then *short* of one in each state in which as many are in use as ever, and it holds fewer than some
 *   process has held during a call of the same shape.
 *
 * The inference can err in both directions. If the number of concurrent statements depends on the schedule, an ample
 * pool seems contended, which costs executions. If a branch runs only while the pool is full, its demand is never seen,
 * so the result still lists a race for the last connection among its assumptions.
 *
 * @module
 */
import type { Actor, PendingEvent } from "../base/actor.ts"
import { mixText } from "../base/hash.ts"
import type { Execution } from "../execution/execution.ts"
import { waitersIn } from "./waiting.ts"

type History = Actor["history"]

/** Equal for a request and its reply. */
export const callOf = ({ actor, serial }: PendingEvent): string => `${actor.id} ${serial}`

/** The shape that stands for all calls. An idle process may be waiting with any of them. */
const ANY_CALL = ""

/** The connections to one server that are in use while a process has a call in flight. */
interface Usage {
  readonly server: string
  readonly shape: string
  readonly own: number
  readonly total: number
}

/** The requests and replies in flight, and the statements that wait for a lock, unless their caller has crashed. */
const callsIn = ({ agenda, openCalls }: Execution): Array<PendingEvent> =>
  [
    ...agenda.events.filter(({ message }) => message !== undefined),
    ...openCalls.values().filter(({ connection }) => connection.options.blocked).map(({ request }) => request),
  ].filter(({ actor }) => actor.status !== "crashed")

const awaitsFake = ({ history }: Actor, { openCalls }: Execution): boolean =>
  openCalls.values().some(({ remote, request }) => request.actor.history === history && remote.history !== history)

/** Whether a process can send further statements without receiving a reply first. */
const isRunnable = ({ history }: Actor, { agenda: { events, now } }: Execution): boolean =>
  events.some(({ actor, message, timer }) => actor.history === history && !message && (timer?.due ?? now) <= now)

/** The calls of one process in one execution. */
class CallLog {
  readonly #calls = new Map<string, { readonly shape: string; readonly hash: number; readonly mayBeForeign: boolean }>()
  #sum = 0
  #connections = 0

  /**
   * Notes the process's calls in flight, and the number of its connections.
   *
   * @param hadWaiter - whether the last step may have handed a connection to a waiting statement.
   */
  update(inFlight: ReadonlyArray<PendingEvent>, connections: number, hadWaiter: boolean) {
    // A connection that is handed over keeps its holder.
    const mayBeForeign = hadWaiter && connections <= this.#connections
    this.#connections = connections
    for (const event of inFlight) {
      if (event.message?.call === undefined || this.#calls.has(callOf(event))) continue
      const { shape } = event.message.call
      const hash = mixText(this.#calls.size, shape)
      this.#calls.set(callOf(event), { shape, hash, mayBeForeign })
      this.#sum += hash
    }
    const open = inFlight.flatMap((event) => this.#calls.get(callOf(event)) ?? [])
    return {
      shapes: open.map(({ shape }) => shape),
      /** A hash of the set of completed calls. */
      progress: open.reduce((sum, { hash }) => sum - hash, this.#sum),
      mayHaveForeignCall: open.some((call) => call.mayBeForeign),
    }
  }
}

const raise = (maxima: Map<string, number>, key: string, value: number): void =>
  void maxima.set(key, Math.max(value, maxima.get(key) ?? 0))

/** What the executions of a search have shown about the use of connections. */
export class PoolDemand {
  readonly #contended = new Set<string>()
  /** The connections that a process has first held at each point of its progress. */
  readonly #held = new Map<string, number>()
  /** The most connections in use, by server. */
  readonly #peaks = new Map<string, number>()
  /** The most connections that one process has held, by server and shape. */
  readonly #demands = new Map<string, number>()
  /** The results of `#isShort` on which the reduction has relied. */
  readonly #judged = new Map<string, readonly [Usage, boolean]>()

  /** Returns the function that learns from each state of one execution. */
  observer(): (execution: Execution) => ReadonlyArray<Usage> {
    const logs = new Map<History, CallLog>()
    let hadWaiter = false
    return (execution) => {
      const calls = callsIn(execution)
      const waiters = waitersIn(execution)
      const hasIdleProcess = waiters.length > 0
      const servers = Array.from(execution.addresses.servers, ([server, { lines }]) => ({
        server,
        holders: lines.filter(({ isBusy }) => isBusy).map(({ holder }) => holder.history),
      })).filter(({ holders }) => holders.length > 0)
      const usages: Array<Usage> = []
      for (const process of execution.population.processes) {
        const { history, order } = process
        const heldAmong = (holders: ReadonlyArray<History>): number => holders.filter((one) => one === history).length
        const { mayHaveForeignCall, progress, shapes } = logs.getOrInsertComputed(history, () => new CallLog()).update(
          calls.filter(({ actor }) => actor.history === history),
          heldAmong(servers.flatMap(({ holders }) => holders)),
          hadWaiter,
        )
        for (const { holders, server } of servers) {
          const [own, total] = [heldAmong(holders), holders.length]
          raise(this.#peaks, server, total)
          for (const shape of isRunnable(process, execution) ? [] : shapes) {
            const point = `${server} ${order} ${progress} ${shape}`
            if (this.#held.getOrInsertComputed(point, () => own) !== own) this.#contended.add(server)
          }
          // Otherwise sequential statements would seem concurrent, and would never commute in a full pool.
          for (const shape of mayHaveForeignCall ? [] : [ANY_CALL, ...shapes]) {
            raise(this.#demands, `${server} ${shape}`, own)
          }
          usages.push(...shapes.map((shape) => ({ server, shape, own, total })))
          // An idle process may have several statements queued, and the first reply would hide its wait for the rest.
          if (hasIdleProcess) usages.push({ server, shape: ANY_CALL, own: 1, total })
        }
      }
      hadWaiter = usages.some((usage) => this.#isFull(usage) && (hasIdleProcess || this.#isBelowDemand(usage)))
      // A crashed request keeps its connection, or its place in the queue. So with crashes, a wait ends the reduction.
      if (this.#contended.size > 0 || waiters.some((one) => !awaitsFake(one, execution))) execution.noteSharing(false)
      return usages
    }
  }

  /**
   * Like `observer`, but the function returns whether a process may be waiting for a connection, or for a statement
   * that the pool has sent under another name.
   */
  detector(): (execution: Execution) => boolean {
    const observe = this.observer()
    /** The calls that were in flight when a process was last short. Any of them may belong to another process. */
    let suspects: ReadonlyArray<string> = []
    return (execution) => {
      const isShort = observe(execution).some((usage) => this.#judge(usage))
      const calls = callsIn(execution).map(callOf)
      if (isShort) suspects = calls
      return isShort || calls.some((call) => suspects.includes(call))
    }
  }

  /** Returns whether a detector would now judge an earlier state differently, and if so forgets those judgements. */
  revise(): boolean {
    const isStale = this.#judged.values().some(([usage, wasShort]) => this.#isShort(usage) !== wasShort)
    if (isStale) this.#judged.clear()
    return isStale
  }

  #judge(usage: Usage): boolean {
    const isShort = this.#isShort(usage)
    this.#judged.set(`${usage.server} ${usage.own} ${usage.total} ${isShort} ${usage.shape}`, [usage, isShort])
    return isShort
  }

  #isShort(usage: Usage): boolean {
    return this.#contended.has(usage.server) && this.#isFull(usage) && this.#isBelowDemand(usage)
  }

  #isFull({ server, total }: Usage): boolean {
    return total === this.#peaks.get(server)
  }

  #isBelowDemand({ own, server, shape }: Usage): boolean {
    return own < (this.#demands.get(`${server} ${shape}`) ?? 0)
  }
}
