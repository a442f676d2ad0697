/**
 * # Proof of deadline propagation
 *
 * In a chain of any length, no service works on a call for which the previous process has stopped waiting. A process
 * stops only at its deadline, which is later than the next service's, or on that service's response.
 *
 * @module
 */
import { Schema } from "effect"
import { callTimer } from "../../src/service/call.ts"
import { minAllowance } from "../../src/service/deadline.ts"
import { deadlineProcesses } from "../../src/service/deadline/constructors.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { allTimed, timed } from "../timed.ts"

const stamped = { caller: Schema.String, id: Schema.Int, sentAt: Schema.Int }
const messages = Schema.TaggedUnion({
  TimedCall: { ...stamped, request: Schema.Json, left: Schema.Int },
  Answer: { ...stamped, result: Schema.Json },
  Failed: stamped,
})

const adapter = {
  timing:
    "all clocks run at the same rate, timers are neither early nor late, a message arrives within a maximum delay " +
    "or never, the allowance is at least minAllowance, and the caller's timeout exceeds it",
  excludes: ["a process that is paused or crashes while it waits"],
}

/** Whether a service has ever received a call, and whether it has ever made one. */
const pastOf = <N extends string>(services: ReadonlyArray<N>) =>
  ghost({
    of: services,
    schema: Schema.Struct({ wasCalled: Schema.Boolean, hasCalled: Schema.Boolean }),
    initial: { wasCalled: false, hasCalled: false },
    next: (past, { event, reaction: { commands } }: GhostStep<unknown>) => ({
      ...past,
      ...event._tag === "Message" && event.message._tag === "TimedCall" && { wasCalled: true },
      ...commands.some((command) => command._tag === "Send" && command.message._tag === "TimedCall") &&
        { hasCalled: true },
    }),
  })

/**
 * The proof that no service works on a call after its caller has given up, for a chain of any length.
 *
 * @category Proofs
 */
export const deadlineProof: Proof = proof({ name: "service/deadline", module: import.meta.url }, (any) => {
  const services = any.names("s", "services")
  const maxDelay = any.integer("maxDelay", 0)
  const allowance = minAllowance({ min: 0, max: maxDelay }) + any.integer("excess", 0)
  const offset = any.integers("clock offset", services)
  any.fixed("calls", 1)
  const timeout = any.integer("timeout", 1)
  const deployed = deadlineProcesses(services, allowance, any.fixed("mayOutlive", false))
  const chain = deployed.services(any.integers("next timeout", services, 1))
  const caller = {
    name: "c1" as const,
    // The constructor compares two unknowns, which the prover allows only while it builds a process.
    get process() {
      // A timeout that is too short stands for one with which small instances reach the second service.
      const valid = [timeout, 3 * allowance].find((ticks) => ticks >= allowance + 1) ?? allowance + 1
      return timed(deployed.caller(valid), messages, { maxDelay, offset: 0 })
    },
  }
  const { always, lemma } = any.system({
    processes: [caller, ...allTimed(chain, messages, (name) => ({ maxDelay, offset: offset(name) }))],
    ghosts: { past: pastOf(services) },
    duplication: false,
    recovery: false,
    adapter,
  })
  type View = ViewOf<typeof always>
  type Service = (typeof services)[number]

  const callOf = (s: View, service: Service) => s.state(service).underWay["c1"]
  const isPrevious = (name: string, service: Service) =>
    services.indexOf(service) === 0
      ? name === "c1"
      : services.indexOf(name as Service) + 1 === services.indexOf(service)
  /** Tests the process that calls a service, which is the caller or another service. */
  const previous = (service: Service, ofCaller: () => boolean, ofService: (other: Service) => boolean) =>
    services.indexOf(service) === 0
      ? ofCaller()
      : services.every((other) => !isPrevious(other, service) || ofService(other))
  const isAwaitedBeyond = (s: View, service: Service, deadline: number) =>
    previous(service, () => {
      const caller = s.state("c1")
      return caller.time > deadline || (caller.outcome === "waits" && (caller.ends.timeout ?? deadline) > deadline)
    }, (other) => {
      if (s.state(other).time > deadline) return true
      const call = callOf(s, other)
      return call !== undefined && call.until - offset(other) > deadline
    })
  const uses = ["callsHaveTimers", "calledOnce", "callsWereMade"]

  return {
    notInVain: always(
      "While a service has a call, the process that made it is waiting for the response.",
      (s) =>
        services.every((service) => {
          const { time } = s.state(service)
          return callOf(s, service) === undefined || previous(
            service,
            () => s.state("c1").time !== time || s.state("c1").outcome === "waits",
            (other) => s.state(other).time !== time || callOf(s, other)?.isPassedOn === true,
          )
        }),
      { uses: [...uses, "workIsAwaited"] },
    ),

    callsHaveTimers: lemma(
      "A service's call is from the previous process, and has a timer at its deadline.",
      (s) =>
        services.every((service) => {
          const call = callOf(s, service)
          const past = s.ghost(service, "past")
          if (call === undefined) return past.wasCalled || !past.hasCalled
          const deadline = call.until - offset(service)
          return past.wasCalled && past.hasCalled === call.isPassedOn && isPrevious(call.from, service) &&
            s.state(service).ends[callTimer("c1")] === deadline && s.state(service).time <= deadline
        }),
      { uses, excludesFailures: true },
    ),
    calledOnce: lemma(
      "A service gets at most one call, and responds only when it has ended it.",
      (s) =>
        services.every((service) => {
          const past = s.ghost(service, "past")
          const calls = s.sent("TimedCall", { to: service })
          const responses = [...s.sent("Answer", { from: service }), ...s.sent("Failed", { from: service })]
          return calls.every(({ from, id, left, sentAt }) =>
            !past.wasCalled && left > 0 && isPrevious(from, service) &&
            calls.every((other) => other.id === id && other.left === left && other.sentAt === sentAt)
          ) &&
            responses.every(({ to }) => past.wasCalled && callOf(s, service) === undefined && isPrevious(to, service))
        }),
      { uses, excludesFailures: true },
    ),
    callsWereMade: lemma(
      "A service is called only after the previous process has made its call.",
      (s) =>
        services.every((service) =>
          (!s.ghost(service, "past").wasCalled && s.sent("TimedCall", { to: service }).length === 0) ||
          previous(service, () => s.state("c1").outcome !== "free", (other) => s.ghost(other, "past").hasCalled)
        ),
      { uses, excludesFailures: true },
    ),
    callsAreAwaited: lemma(
      "A call in flight is awaited beyond the latest deadline that it can get.",
      (s) =>
        services.every((service) =>
          s.sent("TimedCall", { to: service }).every(({ left, sentAt }) =>
            isAwaitedBeyond(s, service, sentAt + maxDelay + left)
          )
        ),
      { uses },
    ),
    workIsAwaited: lemma("A service's call is awaited beyond its deadline.", (s) =>
      services.every((service) => {
        const call = callOf(s, service)
        return call === undefined || isAwaitedBeyond(s, service, call.until - offset(service))
      }), { uses: [...uses, "callsAreAwaited"] }),
  }
})
