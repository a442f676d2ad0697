/**
 * One cell of the endurance test: a deployment under steady load, and the checks that all scenarios share.
 *
 * @module
 */
import type { RunnableSystem } from "../../src/runtime/index.ts"
import { type Deployable, Deployment } from "./deployment.ts"

/** The milliseconds between two requests. */
export const PERIOD = 100

/** The bytes that a request may take besides its value. */
const OVERHEAD = 1_000

/** The messages that may wait for an absent peer, besides those of a row's `backlogPerRequest`. */
const BACKLOG = 20

/** What a trial can find wrong. */
export type Check = "stop" | "safety" | "availability" | "recovery" | "stability" | "backlog" | "bytes" | "memory"

/** The clients of a deployment. They count each completed request in `served`. */
export interface Workload {
  /** Runs once in each period. */
  readonly request: (id: number) => unknown
  /** Whether all requests so far have completed. Absent if the protocol has no requests. */
  readonly isIdle?: () => boolean
  /** Checks the data, after the faults and the load have ended. */
  readonly verify?: () => void
}

/** A row of the endurance test. */
export interface Protocol extends Deployable {
  readonly suite: string
  readonly variant?: string
  /** One process of each role. The last two share the link that is cut. */
  readonly roles: ReadonlyArray<string>
  /** The processes without which it must keep serving. If the last role is one, it must also tolerate the cut link. */
  readonly spare?: ReadonlyArray<string>
  /** The system for short outages, if `system` has a timeout that is shorter than they are. */
  readonly patient?: RunnableSystem
  readonly workload: (trial: Trial) => Workload
  /** Whether it stores values of the trial's `valueBytes`. */
  readonly hasValues?: boolean
  /** Whether it keeps every request by design, so that its disk grows. */
  readonly keepsHistory?: boolean
  /** The messages that each request may leave for an absent peer by design. */
  readonly backlogPerRequest?: number
  /** The share of the periods in which it must serve after one lost message. */
  readonly shareAfterLoss?: number
  /** The documented assumptions that scenarios break. The test fails if one of them excuses nothing. */
  readonly assumptions?: ReadonlyArray<
    { readonly text: string; readonly brokenBy: RegExp; readonly forfeits: ReadonlyArray<Check> }
  >
}

const numberOf = (frame: string): number => Number(/^\{"_tag":"Message".*?"number":(\d+)/.exec(frame)?.[1] ?? 0)

/** A deployment that has served requests for a while. */
export class Trial extends Deployment {
  served = 0
  /** The requests that have completed without success, such as aborted transactions. */
  failed = 0
  valueBytes = 10
  readonly failures = new Map<Check, string>()
  readonly #protocol: Protocol
  readonly #workload: Workload
  #isLoaded = true
  /** The bytes of the requests so far. */
  #work = 0

  constructor(protocol: Protocol) {
    super(protocol)
    this.#protocol = protocol
    this.#workload = protocol.workload(this)
    this.start(...this.names)
    let counted = 0
    this.every(PERIOD, () => {
      this.#work += OVERHEAD + (this.served - counted) * this.valueBytes
      counted = this.served
      if (this.#isLoaded) this.#workload.request(this.now / PERIOD)
    })
    // The last millisecond lets a fault start while a request is in flight.
    this.run(1_501)
  }

  expect(check: Check, isRight: boolean, detail: string): void {
    if (!isRight && !this.failures.has(check)) this.failures.set(check, detail)
  }

  /** Runs for a while, and expects a completed request in a share of the periods. */
  serves(check: Check, duration: number, share = 0.4): void {
    const before = this.served
    this.run(duration)
    const reached = (this.served - before) * PERIOD / duration
    this.expect(check, reached >= share, `${Math.round(100 * reached)} % of the throughput before ${this.now} ms`)
  }

  /**
   * Lets a fault last, and repairs it. A sender stops at 100,000 unacknowledged messages, which takes hours to reach. So
   * this checks instead that the messages which wait for `absent` do not grow with time.
   */
  outage(absent: string, isTolerated: boolean, repair: () => void): void {
    const [lastSent, backlogs] = [new Map<string, number>(), new Map<string, Map<number, string>>()]
    const before = this.served + this.failed
    this.onSend = (from, to, frame) =>
      to === absent && lastSent.set(from, Math.max(lastSent.get(from) ?? 0, numberOf(frame)))
    this.run(4_000)
    this.serves("availability", 8_000, isTolerated ? 0.4 : 0)
    const allowed = BACKLOG + (this.#protocol.backlogPerRequest ?? 0) * (this.served + this.failed - before)
    this.onSend = () => {}
    this.onDelivery = (from, to, frame) =>
      to === absent && numberOf(frame) <= lastSent.get(from)! &&
      backlogs.set(from, (backlogs.get(from) ?? new Map()).set(numberOf(frame), JSON.parse(frame).instance))
    repair()
    this.run(1_000)
    this.onDelivery = () => {}
    for (const [from, kept] of backlogs) {
      this.expect("backlog", kept.size <= allowed, `${from} kept ${kept.size} messages`)
      if (!this.#protocol.hasInstances) continue
      // The allowance for many requests would hide the retries of one.
      for (const [instance, { length }] of Map.groupBy(kept.values(), (instance) => instance)) {
        this.expect("backlog", length <= BACKLOG, `${from} kept ${length} messages of ${instance}`)
      }
    }
  }

  /**
   * Ends the load and the partition, expects the requests in flight to succeed, and checks the data. Further load would
   * hide a lost request, since clients repeat it. Returns whether any request was in flight.
   */
  drain(): boolean {
    const { isIdle = () => true } = this.#workload
    const wasBusy = !isIdle()
    this.#isLoaded = false
    this.drops = () => false
    for (let waited = 0; waited < 1_000 && !isIdle(); waited += 10) this.run(10)
    this.expect("recovery", isIdle(), "a request in flight never completes")
    this.expect("availability", this.failed === 0, `${this.failed} requests have failed`)
    this.#verify()
    return wasBusy
  }

  /** Lets the nodes settle, and checks the data. Returns whether no node has stopped. */
  #verify(): boolean {
    this.run(750)
    this.expect("stop", this.stops.length === 0, this.stops[0])
    if (this.stops.length === 0) this.#workload.verify?.()
    return this.stops.length === 0
  }

  /** Expects the throughput to return, ends the load, and checks the data and the costs. */
  finish(): void {
    this.run(2_000)
    this.serves("recovery", 1_500)
    this.#isLoaded = false
    if (!this.#verify()) return
    for (const [kind, bytes] of Object.entries(this.bytes)) {
      const factor = bytes / this.#work / this.names.length
      this.expect("bytes", factor <= 3.5, `${factor.toFixed(1)} times the work ${kind} for each process`)
    }
    for (const name of this.names) {
      const held = this.#protocol.hasInstances ? this.diskBytes(name) : JSON.stringify(this.state(name)).length
      this.expect("memory", held <= 2 * this.#work, `${name} holds ${Math.round(held / this.#work)} times the work`)
    }
  }
}
