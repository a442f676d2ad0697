/**
 * # Proof that the optimistic lock applies each update at most once
 *
 * Without duplication, a client has one write or one response in flight, and writes again only after a rejection. With
 * duplication the claim is false (`refusal-overtakes`).
 *
 * @module
 */
import { Schema } from "effect"
import { optimisticLockProcesses } from "../../../src/lock/optimistic-lock/constructors.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import type { ViewOf } from "../../../src/system/proof/language.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"

/** For each client, the number of steps in which the store has changed the version and responded to it. */
const writes = ghost({
  of: ["store"],
  schema: Schema.Record(Schema.String, Schema.Int),
  initial: {},
  next: (writes, { before, reaction: { commands, state } }: GhostStep<{ readonly version: number }>) => {
    const [writer] = commands.flatMap((command) => command._tag === "Send" ? [command.to] : [])
    if (state.version === before.version || writer === undefined) return writes
    return { ...writes, [writer]: (writes[writer] ?? 0) + 1 }
  },
})

/**
 * The proof that an optimistic lock applies each update at most once if no message is duplicated, for any number of
 * clients.
 *
 * @category Proofs
 */
export const optimisticLockOnceProof: Proof = proof(
  { name: "lock/optimistic-lock/once", module: import.meta.url },
  (any) => {
    const clients = any.names("c", "clients")
    const [update, maxAttempts] = [any.integers("update", clients), any.integer("maxAttempts", 1)]
    const { always, lemma } = any.system({
      processes: optimisticLockProcesses(clients, update, maxAttempts, any.fixed("compares", "version")),
      ghosts: { writes },
      duplication: false,
    })
    const writesOf = (s: ViewOf<typeof always>, c: string) => s.ghost("store", "writes")[c] ?? 0

    return {
      atMostOnce: always(
        "The store applies the update of each client at most once.",
        (s) => clients.every((c) => writesOf(s, c) <= 1),
      ),
      readsOnce: lemma(
        "A client's read is answered only once.",
        (s) =>
          clients.every((c) => s.sent("Read", { from: c }).length === 0 || s.sent("Current", { to: c }).length === 0),
      ),
      oneInFlight: lemma(
        "Until its update is applied, a client is reading, or has at most one write or one rejection in flight.",
        (s) =>
          clients.every((c) => {
            const [sent, refused] = [s.sent("CompareAndSet", { from: c }), s.sent("Refused", { to: c })]
            const stages = [s.state(c).phase === "reading", sent.length > 0, refused.length > 0, writesOf(s, c) !== 0]
            return stages.every((isIn, at) =>
              !isIn || stages.every((isInOther, other) => other === at || !isInOther)
            ) &&
              sent.every((one) => sent.every((other) => isSameValue(one, other))) &&
              refused.every((one) => refused.every((other) => isSameValue(one, other))) &&
              (writesOf(s, c) === 1 || (writesOf(s, c) === 0 && s.sent("Written", { to: c }).length === 0))
          }),
      ),
    }
  },
)
