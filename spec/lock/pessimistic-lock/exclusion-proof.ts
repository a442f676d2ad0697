/**
 * # Proof of the pessimistic lock's mutual exclusion
 *
 * No two clients believe that they hold the lock, for any number of clients, requests and extensions.
 *
 * Time is counted in ticks of the server's clock. A client's term starts before its request is sent, and the server's
 * lease after the request arrives. So the lease outlasts the term if it is longer by more than the client's timer can
 * be late. `minLease` computes such a lease from the clocks' drift, jumps and lateness, which is not proved.
 *
 * @module
 */
import { Schema } from "effect"
import { pessimisticLockProcesses } from "../../../src/lock/pessimistic-lock/constructors.ts"
import type { ViewOf } from "../../../src/system/proof/language.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { allTimed, type Time } from "../../timed.ts"

const stamped = { request: Schema.Int, sentAt: Schema.Int }
const messages = Schema.TaggedUnion({
  Acquire: stamped,
  Granted: stamped,
  Refused: stamped,
  Extend: { ...stamped, extension: Schema.Int },
  Extended: { ...stamped, extension: Schema.Int },
  Release: stamped,
  Released: stamped,
  NotOwner: stamped,
})

const adapter = {
  timing: "the lease exceeds the validity by more than a margin, the server's timer is never early, and a client's " +
    "timer is due at most that margin late on the server's clock, and has fired by then if the client holds the lock",
  excludes: ["a client that is paused while it holds the lock", "whether minLease leaves such a margin"],
}

/** The end of the term that belongs to an extension. */
const endOf = ({ ends }: Time<"even" | "odd">, extension: number) => extension % 2 === 0 ? ends.even : ends.odd

/**
 * The proof that the pessimistic lock is exclusive, for any number of clients, if the lease exceeds the term by more
 * than the clients' timers can be late.
 *
 * @category Proofs
 */
export const pessimisticLockExclusionProof: Proof = proof(
  { name: "lock/pessimistic-lock/exclusion", module: import.meta.url },
  (any) => {
    const clients = any.names("c", "clients")
    const [term, margin] = [any.integer("term", 1), any.integer("margin", 0)]
    const lease = term + margin + any.integer("excess", 1)
    const budgets = { requests: any.fixed("requests", "unbounded"), extensions: any.fixed("extensions", "unbounded") }
    const resendsExtend = any.fixed("resendsExtend", true)
    const lateness = { margin, isAwake: ({ phase }: { readonly phase: string }) => phase === "holding" }
    const deployed = pessimisticLockProcesses(clients, { lease, term }, { ...budgets, resendsExtend })
    const { always, lemma } = any.system({
      processes: allTimed(deployed, messages, (name) => name === "server" ? undefined : lateness),
      adapter,
    })

    /** The server keeps the lock for the client until that term has ended, with its margin. */
    const isCovered = (s: ViewOf<typeof always>, c: (typeof clients)[number], end: number | null) => {
      const { ends: { expire }, owner, request, time } = s.state("server")
      return end !== null &&
        (time > end + margin ||
          (owner === c && request === s.state(c).requests && expire !== null && expire > end + margin))
    }
    const hasStarted = (end: number | null, time: number) => end !== null && end <= time + term

    return {
      exclusive: always("No two clients believe at the same time that they hold the lock.", (s) => {
        const { time } = s.state("server")
        const holders = clients.filter((c) => s.state(c).phase === "holding" && s.state(c).time === time)
        return holders.every((c) => holders.every((d) => c === d))
      }, { uses: ["clientsWait", "grantsAreCovered"] }),

      serverExpires: lemma("The server's lease ends at most a whole lease from now.", (s) => {
        const { ends: { expire }, owner, time } = s.state("server")
        return expire === null ? owner === null : expire <= time + lease
      }),
      clientsWait: lemma(
        "A client has the timers of its current and its requested validity.",
        (s) =>
          clients.every((c) => {
            const state = s.state(c)
            const { asked, ends, extension, phase, time } = state
            if (phase !== "holding") {
              return extension === 0 && asked === 0 &&
                (phase === "idle" || (phase === "waiting" && hasStarted(ends.even, time)))
            }
            const [current, requested] = [endOf(state, extension), endOf(state, asked)]
            return extension >= 0 && (asked === extension || asked === extension + 1) &&
              current !== null && time <= current + margin && hasStarted(requested, time)
          }),
        { uses: ["numbersAreUsed"] },
      ),
      numbersAreUsed: lemma("No message has a number that its client has not used yet.", (s) =>
        clients.every((c) => {
          const { asked, phase, requests } = s.state(c)
          const isUsed = ({ extension, request }: { readonly extension: number; readonly request: number }) =>
            request < requests ||
            (request === requests && (phase === "idle" || (phase === "holding" && extension <= asked)))
          const { owner, request } = s.state("server")
          return (owner !== c || request <= requests) &&
            s.sent("Acquire", { from: c }).every(({ request }) => request <= requests) &&
            s.sent("Granted", { to: c }).every(({ request }) => request <= requests) &&
            s.sent("Extend", { from: c }).every(isUsed) && s.sent("Extended", { to: c }).every(isUsed) &&
            s.sent("Release", { from: c }).every(({ request }) =>
              request < requests || (request === requests && phase === "idle")
            )
        }), { usesLocally: ["clientsWait"] }),
      termsStartFirst: lemma("A validity starts before its request is sent.", (s) =>
        clients.every((c) => {
          const state = s.state(c)
          const { asked, ends, extension, phase, requests } = state
          return s.sent("Acquire", { from: c }).every(({ request, sentAt }) =>
            phase !== "waiting" || request !== requests || hasStarted(ends.even, sentAt)
          ) &&
            s.sent("Extend", { from: c }).every((sent) =>
              phase !== "holding" || sent.request !== requests || sent.extension <= extension ||
              hasStarted(endOf(state, asked), sent.sentAt)
            )
        }), { uses: ["clientsWait", "numbersAreUsed"] }),
      grantsAreCovered: lemma(
        "The server's lease covers each validity that it has granted.",
        (s) =>
          clients.every((c) => {
            const state = s.state(c)
            const { asked, ends, extension, phase, requests } = state
            if (phase === "idle") return true
            if (phase === "waiting") {
              const { owner, request } = s.state("server")
              const isGranted = (owner === c && request === requests) ||
                s.sent("Granted", { to: c }).some((sent) => sent.request === requests)
              return !isGranted || isCovered(s, c, ends.even)
            }
            return isCovered(s, c, endOf(state, extension)) &&
              s.sent("Extended", { to: c }).every((sent) =>
                sent.request !== requests || sent.extension <= extension || isCovered(s, c, endOf(state, asked))
              )
          }),
        { uses: ["serverExpires", "clientsWait", "numbersAreUsed", "termsStartFirst"] },
      ),
    }
  },
)
