/**
 * # Proof of the fenced lease
 *
 * Exclusion at the resource for any number of clients, without any assumption about time. Each token belongs to one
 * client, and a client writes only with a token with which it has read. So a write that the resource accepts comes from
 * the last reader.
 *
 * @module
 */
import { fencedLeaseProcesses } from "../../src/lock/fenced-lease.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"
import { withSections } from "./resource.ts"

/**
 * The proof that a lease with fencing tokens protects its resource from any number of clients.
 *
 * @category Proofs
 */
export const fencedLeaseProof: Proof = proof({ name: "lock/fenced-lease", module: import.meta.url }, (any) => {
  const clients = any.names("c", "clients")
  const lease = { lease: any.integer("lease", 1), term: any.integer("term", 1) }
  const { always, lemma, step } = any.system({
    processes: fencedLeaseProcesses(clients, lease, any.fixed("fencing", "all"), any.budget("requests")),
    ghosts: { sections: { ...withSections.ghost, of: ["resource"] as const } },
  })

  const isGranted = (s: ViewOf<typeof always>, client: string, token: number) =>
    s.sent("Granted").some((granted) => granted.to === client && granted.token === token)

  return {
    exclusiveAtResource: always(
      "The resource accepts a write only from the client that read it last.",
      (s) => !s.ghost("resource", "sections").interleaved,
    ),
    tokensIncrease: step(
      "Each new owner gets a greater token.",
      (s, t) =>
        t.state("server").owner === null || t.state("server").owner === s.state("server").owner ||
        t.state("server").token > s.state("server").token,
    ),
    tokensAreRemembered: step(
      "The resource never forgets a token that it has seen.",
      (s, t) => t.state("resource").token >= s.state("resource").token,
    ),
    grantsAreCounted: lemma(
      "No granted token exceeds the server's counter.",
      (s) => s.sent("Granted").every(({ token }) => token <= s.state("server").token),
    ),
    oneClientPerToken: lemma(
      "Each token is granted to one client.",
      (s) =>
        s.sent("Granted").every((one) =>
          s.sent("Granted").every((other) => one.token !== other.token || one.to === other.to)
        ),
    ),
    readsAreGranted: lemma(
      "A client reads only with a token that it was granted.",
      (s) => s.sent("Read").every(({ from, token }) => isGranted(s, from, token)),
    ),
    writesFollowReads: lemma(
      "A client writes only with a token with which it has read.",
      (s) =>
        s.sent("Write").every(({ from, token }) =>
          s.sent("Value").some((read) => read.to === from && read.token === token)
        ),
    ),
    readerIsLastOrStale: lemma(
      "A client that has read was granted its token, and either is the last reader or has a stale token.",
      (s) =>
        s.sent("Value").every(({ to, token }) =>
          isGranted(s, to, token) &&
          (token < s.state("resource").token ||
            (token === s.state("resource").token && s.ghost("resource", "sections").last === to))
        ),
    ),
  }
})
