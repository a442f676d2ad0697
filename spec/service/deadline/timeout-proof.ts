/**
 * # Proof that no call outlives its timeout
 *
 * The callers here call as often as they like, with any ids and timeouts, so their calls replace each other. Messages
 * may be duplicated, and processes may crash. Each call's request is the time at which its caller gives up, which lets
 * the claim tell the calls apart.
 *
 * @module
 */
import { callTimer } from "../../../src/service/call.ts"
import { minAllowance } from "../../../src/service/deadline.ts"
import { deadlineProcesses, impatientCaller } from "../../../src/service/deadline/constructors.ts"
import { named } from "../../../src/system/blueprint.ts"
import { type AnyProcess, type Context, ignore } from "../../../src/system/process/process.ts"
import { machine } from "../../../src/system/process/shipped-machine.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { firesAt, synchronous, TIMING } from "./adapter.ts"

const { input, next, process } = machine({ durable: {} }) as any

/** For each call, a new deployed caller takes its first step. Only the id is replaced, which it would set to 1. */
const repeatedCaller = (self: string, to: string, allowance: number, numbers: ReadonlyArray<number>): AnyProcess =>
  process({
    initial: {},
    inputs: {
      call: input({ id: numbers, spare: numbers }, (state: object, { id, spare }: any, context: Context) => {
        const timeout = allowance + 1 + spare
        const { inputs, start } = impatientCaller({ self, to, timeout, allowance, request: context.now + timeout })
        const { commands } = inputs.call.on(start.state, {}, context) as any
        const sends = commands.filter(({ _tag }: any) => _tag === "Send")
        return next(state, sends.map((send: any) => ({ ...send, message: { ...send.message, id } })))
      }),
    },
    receive: { Answer: () => ignore, Failed: () => ignore },
  })

/**
 * The proof that no service has a call after its caller's timeout, for any number of callers, calls and services.
 *
 * @category Proofs
 */
export const deadlineTimeoutProof: Proof = proof(
  { name: "service/deadline/timeout", module: import.meta.url },
  (any) => {
    const [callers, services] = [any.names("c", "callers"), any.names("s", "services")]
    const maxDelay = any.integer("maxDelay", 0)
    const allowance = minAllowance({ min: 0, max: maxDelay }) + any.integer("excess", 0)
    const numbers = any.below(any.integer("bound on ids and timeouts", 1))
    const offset = any.integers("clock offset", services)
    const chain = deadlineProcesses(callers, services, allowance, any.fixed("mayOutlive", false))
      .services(any.integers("next timeout", services, 1))
    const { always, lemma } = any.system({
      processes: [
        ...callers.map((c) => named(c, synchronous(repeatedCaller(c, services[0], allowance, numbers), maxDelay, 0))),
        ...chain.map(({ name, process }) => named(name, synchronous(process, maxDelay, offset(name)))),
      ],
      unreachable: { "c input timeout": "the request records when a caller gives up, so it needs no timer" },
      adapter: { timing: TIMING, excludes: ["pauses of a service"] },
    })
    const givesUp = ({ request }: { readonly request: unknown }) => request as number

    return {
      beforeTimeout: always(
        "A service has a call only before the time at which its caller gives up.",
        (s) =>
          services.every((service) =>
            callers.every((c) => {
              const held = s.state(service).underWay[c]
              return held === undefined || s.state(service).time < givesUp(held.call)
            })
          ),
        { uses: ["deadlinesAreEarly"] },
      ),
      deadlinesAreEarly: lemma(
        "A service's call has a timer at its deadline, which is before its caller gives up.",
        (s) =>
          services.every((service) =>
            callers.every((c) => {
              const state = s.state(service)
              const held = state.underWay[c]
              if (held === undefined) return true
              const deadline = held.until - offset(service)
              return held.call.caller === c && firesAt(state, callTimer(c), deadline) &&
                state.time <= deadline && deadline < givesUp(held.call)
            })
          ),
        { uses: ["callsAreEarly"], excludesFailures: true },
      ),
      callsAreEarly: lemma(
        "Even after the longest delay, a call's deadline is before its caller gives up.",
        (s) => s.sent("TimedCall").every((call) => call.left > 0 && call.sentAt + maxDelay + call.left < givesUp(call)),
        { uses: ["deadlinesAreEarly"], excludesFailures: true },
      ),
    }
  },
)
