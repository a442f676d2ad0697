/**
 * Calls a circuit breaker, responds for its service, and checks the safety properties.
 *
 * It reads no state of the breaker. A breaker that holds a call back while no probe is in flight must be open. It was
 * not open when it forwarded its last request, so its cool-down cannot have started before that.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { counted } from "../../report/text/count.ts"
import type { World } from "../../simulation/index.ts"
import { attempt, described, type Outcome } from "../kit/outcome.ts"
import { checkFunction } from "../kit/validation.ts"
import type { BreakerPolicy } from "./breaker-subject.ts"

/** How the service ends a request. */
export type Response = "succeeds" | "fails" | "fails with the ignored error"

/** A call that has reached the service. */
export interface Request {
  readonly name: string
  readonly resolve: (result: string) => void
  readonly reject: (error: unknown) => void
}

/** The part of an outage since the breaker has opened. */
interface Outage {
  /** The times at which probes have reached the service. */
  readonly probes: Array<number>
  /** The time of the last request before the breaker was last seen open. */
  restsSince: number
  /** The last call from before the outage that has succeeded in it. */
  lateSuccess?: Request
}

/** The milliseconds in which a breaker must react to a call or a response. */
export const REACTION = 1

/** A breaker and its service. Each method returns once the breaker has reacted. */
export class MonitoredBreaker {
  /** The requests that await a response, oldest first, apart from those in `old`. */
  readonly inFlight: Array<Request> = []
  /** The requests from before the outage that await a response. */
  readonly old: Array<Request> = []
  /** The number of calls that have not ended. */
  pending = 0
  readonly #world: World
  readonly #policy: BreakerPolicy
  readonly #call: () => unknown
  /** An outage may have thousands of failures, and a stack for each would be slow. */
  readonly #error = new Error("the service is down")
  #requests = 0
  #lastArrival = 0
  #lastOutcome: Outcome<unknown> | undefined
  #phase: "neverFailed" | "down" | "healthy" = "neverFailed"
  /** Present while the service is down, once the breaker has opened. */
  #outage: Outage | undefined
  /** The response that a request gets on arrival. Without one, it stays in flight. */
  #immediate: Response | undefined

  constructor(world: World, policy: BreakerPolicy) {
    this.#world = world
    this.#policy = policy
    const service = (): Promise<string> => new Promise((resolve, reject) => this.#arrive(resolve, reject))
    this.#call = checkFunction("breaker of checkBreaker", policy.breaker(service), "that makes one call through it")
  }

  /** Whether the breaker is known to be within a cool-down. */
  get isResting(): boolean {
    return this.#outage !== undefined && this.#world.now < this.#outage.restsSince + this.#policy.coolDown
  }

  /**
   * Makes concurrent calls, and returns how many have reached the service.
   *
   * @param response - the service's immediate response to them, if any.
   */
  async call(count: number, response?: Response): Promise<number> {
    const before = this.#requests
    this.#immediate = response
    this.#lastOutcome = undefined
    for (let made = 0; made < count; made++) void this.#callOnce()
    await sleep(REACTION)
    this.#immediate = undefined
    const forwarded = Math.min(count, this.#requests - before)
    if (forwarded < count) this.#heldBack(count - forwarded, forwarded)
    return forwarded
  }

  /** Ends requests, which the caller has removed from `inFlight` or `old`. */
  async respond(requests: ReadonlyArray<Request>, response: Response): Promise<void> {
    for (const request of requests) {
      this.#world.note(`${request.name} ${response}`)
      if (response === "succeeds" && this.#outage !== undefined) this.#outage.lateSuccess = request
      this.#settle(request, response)
    }
    if (requests.length > 0) await sleep(REACTION)
  }

  /** Starts an outage. The requests in flight become `old`. */
  goDown(): void {
    this.#world.note("the service goes down")
    this.#phase = "down"
    this.old.push(...this.inFlight.splice(0))
  }

  /** Ends the outage. */
  recover(): void {
    this.#world.note("the service is healthy again")
    this.#phase = "healthy"
    this.#outage = undefined
  }

  async #callOnce(): Promise<void> {
    this.pending++
    this.#lastOutcome = await attempt(this.#call)
    this.pending--
  }

  #settle({ reject, resolve }: Request, response: Response): void {
    if (response === "succeeds") resolve("ok")
    else reject(response === "fails" ? this.#error : this.#policy.ignoredError!())
  }

  #arrive(resolve: Request["resolve"], reject: Request["reject"]): void {
    const request = { name: `request ${++this.#requests}`, resolve, reject }
    const response = this.#immediate
    this.#world.note(`${request.name} reaches the service${response === undefined ? "" : `, and ${response}`}`)
    this.#lastArrival = this.#world.now
    if (this.#outage !== undefined) this.#checkProbe(request, this.#outage)
    if (response === undefined) this.inFlight.push(request)
    else this.#settle(request, response)
  }

  #checkProbe({ name }: Request, { lateSuccess, probes: times, restsSince }: Outage): void {
    const { coolDown, probes, rests } = this.#policy
    const { now } = this.#world
    const cause = lateSuccess &&
      `The breaker must ignore the success of ${lateSuccess.name}, which is from before it opened.`
    times.push(now)
    const span = now - (times.at(-1 - probes) ?? -Infinity)
    if (rests && this.isResting) {
      this.#world.fail(
        "rests",
        `${name} reaches the service at most ${now - restsSince} ms into a cool-down of ${coolDown} ms` +
          (cause ? `. ${cause} To accept this, add rests: false.` : ""),
      )
    } else if (span < coolDown) {
      this.#world.fail(
        "limitsProbes",
        `${probes + 1} probes reach the service ${span === 0 ? "concurrently" : `within ${span} ms`}, and none has ` +
          `succeeded. ${
            cause ?? `If the breaker may send more than ${probes}, set probes to that number, or to Infinity.`
          }`,
      )
    }
  }

  #heldBack(count: number, forwarded: number): void {
    this.#world.note(`the breaker holds back ${counted(count, "call")}`)
    if (this.#phase === "neverFailed" || this.#requests === 0) {
      const outcome = this.#lastOutcome && described(this.#lastOutcome)
      const fate = outcome ?? `still waits after ${REACTION} ms`
      this.#world.fail("forwards", `the service has never failed, but a call does not reach it, and ${fate}`)
    } else if (this.#phase === "down" && forwarded === 0 && this.inFlight.length === 0) {
      this.#outage ??= { probes: [], restsSince: 0 }
      this.#outage.restsSince = this.#lastArrival
    }
  }
}
