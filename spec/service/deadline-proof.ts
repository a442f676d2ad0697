/**
 * # Proof of deadline propagation
 *
 * For any number of callers and a chain of any length, no service works on a call for which the previous process has
 * stopped waiting. A process stops only at its deadline, which is later than the next service's, or on that service's
 * response. The deployed caller calls once; `deadline/timeout-proof.ts` covers calls that replace each other.
 *
 * @module
 */
import { Schema } from "effect"
import { callTimer } from "../../src/service/call.ts"
import { minAllowance } from "../../src/service/deadline.ts"
import { deadlineProcesses } from "../../src/service/deadline/constructors.ts"
import { named } from "../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { firesAt, synchronous, TIMING } from "./deadline/adapter.ts"

const Callers = Schema.Array(Schema.String)

/** The callers whose call a service has received, and those whose call it has forwarded. */
const pastOf = <N extends string>(services: ReadonlyArray<N>) =>
  ghost({
    of: services,
    schema: Schema.Struct({ received: Callers, forwarded: Callers }),
    initial: { received: [], forwarded: [] },
    next: ({ forwarded, received }, { event, reaction: { commands } }: GhostStep<unknown>) => {
      const callerOf = (message: any): ReadonlyArray<string> => message._tag === "TimedCall" ? [message.caller] : []
      return {
        received: [...received, ...event._tag === "Message" ? callerOf(event.message) : []],
        forwarded: [...forwarded, ...commands.flatMap((one) => one._tag === "Send" ? callerOf(one.message) : [])],
      }
    },
  })

/**
 * The proof that no service works on a call after its caller has given up, for any number of callers and a chain of any
 * length.
 *
 * @category Proofs
 */
export const deadlineProof: Proof = proof({ name: "service/deadline", module: import.meta.url }, (any) => {
  const [callers, services] = [any.names("c", "callers"), any.names("s", "services")]
  const maxDelay = any.integer("maxDelay", 0)
  const allowance = minAllowance({ min: 0, max: maxDelay }) + any.integer("excess", 0)
  const [shift, offset] = [any.integers("timeout shift", callers), any.integers("clock offset", services)]
  const deployed = deadlineProcesses(callers, services, allowance, any.fixed("mayOutlive", false))
  const chain = deployed.services(any.integers("next timeout", services, 1))
  type Caller = (typeof callers)[number]
  type Service = (typeof services)[number]
  // This can be every valid timeout. It is written so that small instances have time to reach the second service.
  const timeoutOf = (c: Caller) => Math.max(allowance + 1, 3 * allowance + shift(c))
  const { always, lemma } = any.system({
    processes: [
      ...callers.map((c) => named(c, synchronous(deployed.caller(c, timeoutOf(c)), maxDelay, 0))),
      ...chain.map(({ name, process }) => named(name, synchronous(process, maxDelay, offset(name)))),
    ],
    ghosts: { past: pastOf(services) },
    duplication: false,
    recovery: false,
    adapter: { timing: TIMING, excludes: ["a process that is paused or crashes while it waits"] },
  })
  type View = ViewOf<typeof always>

  const everyHop = (holds: (c: Caller, service: Service) => boolean) =>
    services.every((service) => callers.every((c) => holds(c, service)))
  const callOf = (s: View, c: Caller, service: Service) => s.state(service).underWay[c]
  const callsTo = (s: View, c: Caller, to: Service) => s.sent("TimedCall", { to }).filter(({ caller }) => caller === c)
  const hasReceived = (s: View, c: Caller, service: Service) => s.ghost(service, "past").received.includes(c)
  const hasForwarded = (s: View, c: Caller, service: Service) => s.ghost(service, "past").forwarded.includes(c)
  const isPrevious = (name: string, c: Caller, service: Service) =>
    services.indexOf(service) === 0 ? name === c : services.indexOf(name as Service) + 1 === services.indexOf(service)
  /** Tests the process that calls a service, which is the caller or another service. */
  const previous = (service: Service, ofCaller: () => boolean, ofService: (other: Service) => boolean) =>
    services.indexOf(service) === 0
      ? ofCaller()
      : services.every((other, index) => index + 1 !== services.indexOf(service) || ofService(other))
  const isAwaitedBeyond = (s: View, c: Caller, service: Service, deadline: number) =>
    previous(service, () => {
      const { outcome, time, timers } = s.state(c)
      return time > deadline || (outcome === "waits" && timers.every(({ end }) => end > deadline))
    }, (other) => {
      if (s.state(other).time > deadline) return true
      const call = callOf(s, c, other)
      return call !== undefined && call.until - offset(other) > deadline
    })
  const uses = ["callsHaveTimers", "calledOnce", "callsWereMade"]

  return {
    notInVain: always(
      "While a service has a call, the process that made it is waiting for the response.",
      (s) =>
        everyHop((c, service) => {
          const { time } = s.state(service)
          return callOf(s, c, service) === undefined || previous(
            service,
            () => s.state(c).time !== time || s.state(c).outcome === "waits",
            (other) => s.state(other).time !== time || callOf(s, c, other)?.isPassedOn === true,
          )
        }),
      { uses: [...uses, "workIsAwaited"] },
    ),

    callsHaveTimers: lemma(
      "A service's call is from the previous process, and has a timer at its deadline.",
      (s) =>
        everyHop((c, service) => {
          const call = callOf(s, c, service)
          if (call === undefined) return hasReceived(s, c, service) || !hasForwarded(s, c, service)
          const deadline = call.until - offset(service)
          return call.call.caller === c && isPrevious(call.from, c, service) &&
            hasReceived(s, c, service) && hasForwarded(s, c, service) === call.isPassedOn &&
            firesAt(s.state(service), callTimer(c), deadline) && s.state(service).time <= deadline
        }),
      { uses, excludesFailures: true },
    ),
    calledOnce: lemma(
      "A service gets at most one call of each caller, and responds only when it has ended it.",
      (s) =>
        everyHop((c, service) => {
          const calls = callsTo(s, c, service)
          const responses = [...s.sent("Answer", { from: service }), ...s.sent("Failed", { from: service })]
          return calls.every(({ from, id, left, sentAt }) =>
            !hasReceived(s, c, service) && left > 0 && isPrevious(from, c, service) &&
            calls.every((other) => other.id === id && other.left === left && other.sentAt === sentAt)
          ) &&
            responses.every(({ caller, to }) =>
              caller !== c ||
              (hasReceived(s, c, service) && callOf(s, c, service) === undefined && isPrevious(to, c, service))
            )
        }),
      { uses, excludesFailures: true },
    ),
    callsWereMade: lemma(
      "A service is called only after the previous process has made its call.",
      (s) =>
        everyHop((c, service) =>
          (!hasReceived(s, c, service) && callsTo(s, c, service).length === 0) ||
          previous(service, () => s.state(c).outcome !== "free", (other) => hasForwarded(s, c, other))
        ),
      { uses, excludesFailures: true },
    ),
    callsAreAwaited: lemma(
      "A call in flight is awaited beyond the latest deadline that it can get.",
      (s) =>
        everyHop((c, service) =>
          callsTo(s, c, service).every(({ left, sentAt }) => isAwaitedBeyond(s, c, service, sentAt + maxDelay + left))
        ),
      { uses },
    ),
    workIsAwaited: lemma("A service's call is awaited beyond its deadline.", (s) =>
      everyHop((c, service) => {
        const call = callOf(s, c, service)
        return call === undefined || isAwaitedBeyond(s, c, service, call.until - offset(service))
      }), { uses: [...uses, "callsAreAwaited"] }),
  }
})
