/**
 * # Proof of single-decree Paxos with computed values
 *
 * The statements of single-decree Paxos, on proposers that get their values from the input `propose`.
 *
 * @module
 */
import { Schema } from "effect"
import { paxosWithValuesProcesses } from "../../../src/consensus/paxos-with-values.ts"
import type { ProofLanguage } from "../../../src/system/proof/language.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { singleDecreeStatements } from "../single-decree-paxos-proof.ts"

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
    const language = any.system({
      processes: paxosWithValuesProcesses(proposers, quorums, any.budget("rounds"), values, Schema.String),
    })
    return {
      ...singleDecreeStatements(
        any,
        language as ProofLanguage<any, any>,
        { proposers, acceptors, quorums },
        (s, p) => s.state(p).own,
      ),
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
    }
  },
)
