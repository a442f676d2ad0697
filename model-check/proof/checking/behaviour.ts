/**
 * A sample of a proof's behaviour. The prover's thread loads its own copy of a proof, which differs from the caller's
 * if a file has changed, a module is mocked, or the definition reads a variable that was assigned since.
 *
 * @module
 */
import { createHash } from "node:crypto"
import { encode } from "../../../src/model/values/encoding.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { evaluatorOf } from "./snapshot.ts"
import { Walker } from "./walker.ts"

const SIZE = 3

/** A hash of the summary, of some walks, and of the values of the statements along them. */
export const behaviourOf = (proof: Proof): string => {
  const hash = createHash("sha256")
  try {
    hash.update(encode(proof.summary()))
    const instance = instantiate(proof.define, SIZE)
    const judge = evaluatorOf(instance)
    for (const { after, before } of new Walker(instance, false).steps()) {
      hash.update(encode([after, Object.keys(instance.statements).map((name) => judge(name, before, after))]))
    }
  } catch {
    // The verdict reports a handler that throws. Here it only matters that both copies stop at the same step.
    hash.update("throws")
  }
  return hash.digest("hex")
}
