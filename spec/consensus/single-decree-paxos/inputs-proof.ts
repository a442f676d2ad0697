/**
 * # Proof that Paxos keeps its values intact
 *
 * The other proofs start from the logged value, and their values are names, which are never falsy. This one follows a
 * value from `propose` to `Accept`, and includes the empty string. With that, the solver would not prove agreement.
 *
 * @module
 */
import { Schema } from "effect"
import { paxosWithValuesProcesses } from "../../../src/consensus/paxos-with-values.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { hasHeld, ruleClaim } from "../../rule-claims.ts"
import { proposerStatements } from "./values-proof.ts"
import { valueRules } from "./values.ts"

/**
 * The proof that a proposer logs the value that it is given, and proposes it only if no vote was reported.
 *
 * @category Proofs
 */
export const paxosInputsProof: Proof = proof(
  { name: "consensus/single-decree-paxos/inputs", module: import.meta.url },
  (any) => {
    const proposers = any.names("p", "proposers")
    const quorums = any.quorums("quorums", any.names("a", "acceptors"))
    const values = ["", ...any.names("v", "values")]
    any.fixed("sendsNacks", true)
    const language = any.system({
      processes: paxosWithValuesProcesses(proposers, quorums, any.fixed("rounds", "unbounded"), values, Schema.String),
      ghosts: {
        valueIsGiven: hasHeld(proposers, valueRules["valueIsGiven"]),
        adoptsVote: hasHeld(proposers, valueRules["adoptsVote"]),
      },
    })
    return {
      valueIsGiven: ruleClaim(language, proposers, "valueIsGiven", "A proposer logs only the argument of propose."),
      adoptsVote: ruleClaim(
        language,
        proposers,
        "adoptsVote",
        "A proposer proposes the value of a reported vote, or its own if there is none.",
      ),
      ...proposerStatements(language, proposers),
    }
  },
)
