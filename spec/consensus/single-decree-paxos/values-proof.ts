/**
 * # Proof of single-decree Paxos with computed values
 *
 * The statements of single-decree Paxos, on proposers that get their values from the input `propose`.
 *
 * @module
 */
import { Schema } from "effect"
import { paxosWithValuesProcesses } from "../../../src/consensus/paxos-with-values.ts"
import type { PaxosDecided } from "../../../src/consensus/single-decree-paxos.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import type { ProofLanguage } from "../../../src/system/proof/language.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { singleDecreeStatements } from "../single-decree-paxos-proof.ts"

/** Whether a proposer has ever replied with a value other than its decision. */
const misreportedBy = <N extends string>(proposers: ReadonlyArray<N>) =>
  ghost({
    of: proposers,
    schema: Schema.Boolean,
    initial: false,
    next: (earlier, { reaction: { commands, state } }: GhostStep<{ readonly decided: string | null }>) =>
      commands.some((one) =>
        one._tag === "SendReply" && (one.value as typeof PaxosDecided.Type).value !== state.decided
      ) || earlier,
  })

/**
 * The proof that Paxos is safe whenever, and however often, its proposers are given values.
 *
 * @category Proofs
 */
export const paxosWithValuesProof: Proof = proof(
  { name: "consensus/single-decree-paxos/values", module: import.meta.url },
  (any) => {
    const proposers = any.names("p", "proposers")
    const acceptors = any.names("a", "acceptors")
    const quorums = any.quorums("quorums", acceptors)
    const values = any.names("v", "values")
    any.fixed("sendsNacks", true)
    const language = any.system({
      processes: paxosWithValuesProcesses(proposers, quorums, any.budget("rounds"), values, Schema.String),
      ghosts: { misreported: misreportedBy(proposers) },
    })
    const { firstValueStays, leadsOnlyInBetween } = proposerStatements(language, proposers)
    return {
      ...singleDecreeStatements(
        any,
        language as ProofLanguage<any, any>,
        { proposers, acceptors, quorums },
        (s, p) => s.state(p).own,
      ),
      firstValueStays,
      truthful: language.always(
        "A proposer replies only with the value that it has decided.",
        (s) => proposers.every((p) => !s.ghost(p, "misreported")),
      ),
      leadsOnlyInBetween,
    }
  },
)

/** The statements that concern each proposer alone. */
export const proposerStatements = (
  language: ProofLanguage<ReturnType<typeof paxosWithValuesProcesses<`p${number}`, `a${number}`, string>>, any>,
  proposers: ReadonlyArray<`p${number}`>,
) => ({
  firstValueStays: language.step(
    "A proposer keeps the first value that it is given, and its decision.",
    (s, t) =>
      proposers.every((p) =>
        (s.state(p).own === null || t.state(p).own === s.state(p).own) &&
        (s.state(p).decided === null || t.state(p).decided === s.state(p).decided)
      ),
  ),
  leadsOnlyInBetween: language.lemma(
    "Before it has a value, and after it has decided, a proposer is idle and has no timer set.",
    (s) =>
      proposers.every((p) => {
        const { decided, own, phase } = s.state(p)
        return (own !== null && decided === null) || (phase._tag === "Idle" && !s.armed(p, "retry"))
      }),
  ),
})
