/**
 * # Proof that the optimistic lock reports only real updates
 *
 * An update is also lost if its client reports success for a write that the store has refused.
 *
 * @module
 */
import { Schema } from "effect"
import { optimisticLockProcesses } from "../../../src/lock/optimistic-lock/constructors.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"

/** The clients to which the store has responded in a step that changed the version. */
const writersOf = (clients: ReadonlyArray<string>) =>
  ghost({
    of: ["store"],
    schema: Schema.Array(Schema.String),
    initial: [],
    next: (writers, { before, reaction: { commands, state } }: GhostStep<{ readonly version: number }>) =>
      state.version === before.version
        ? writers
        : clients.filter((c) => writers.includes(c) || commands.some((one) => one._tag === "Send" && one.to === c)),
  })

/**
 * The proof that a client of an optimistic lock reports success only after its write, for any number of clients.
 *
 * @category Proofs
 */
export const optimisticLockOutcomeProof: Proof = proof(
  { name: "lock/optimistic-lock/outcome", module: import.meta.url },
  (any) => {
    const clients = any.names("c", "clients")
    const [update, maxAttempts] = [any.integers("update", clients), any.integer("maxAttempts", 1)]
    const { always, lemma } = any.system({
      processes: optimisticLockProcesses(clients, update, maxAttempts, any.fixed("compares", "version")),
      ghosts: { writers: writersOf(clients) },
    })
    return {
      updatedIsWritten: always(
        "A client reports success only if the store has applied its write.",
        (s) => clients.every((c) => s.state(c).phase !== "updated" || s.ghost("store", "writers").includes(c)),
      ),
      acknowledgedIsWritten: lemma(
        "The store acknowledges only writes that it has applied.",
        (s) => s.sent("Written").every(({ to }) => s.ghost("store", "writers").includes(to)),
      ),
    }
  },
)
