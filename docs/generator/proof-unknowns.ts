/**
 * The unknowns of the shipped proofs in a reader's words. The prover names them as the proof's source does.
 *
 * @module
 */
import type { ProofInstance } from "../../src/system/proof/instance.ts"

/** By the name of an unknown. `null` stands for a device of the proof, which restricts no run of the protocol. */
const WORDS: { readonly [unknown: string]: string | null | undefined } = {
  attempts: "any number of attempts",
  "bound on ids and timeouts": "any number of calls with any ids and timeouts",
  calls: "any number of calls",
  callsPerRetry: "any price of a retry",
  clientCode: null,
  "clock offset": "any offsets between the clocks",
  coolDown: "any cool-down",
  deadline: "any deadline",
  entries: "any number of entries into the critical section",
  excess: null,
  extensions: "any number of extensions",
  failures: "any threshold of failures",
  "first weight": null,
  key: "any assignment of keys to clients",
  "kind of step": "any valid choice of compensations and retriable steps",
  largestIndex: "logs of any length",
  largestNumber: "any sequence and view numbers in responses",
  lease: "any length of the lease",
  listing: "further backends that are absent or have weight 0",
  margin: "any bound on the lateness of timers",
  maxAnnouncements: "any number of announcements",
  maxAttempts: "any limit on attempts",
  maxDecisionRequests: "any number of decision requests",
  maxDelay: "any bound on the delay of messages",
  "next timeout": "any timeout for each service",
  operationCode: null,
  "other rank": null,
  period: "any interval between heartbeats",
  pivot: "any pivot",
  proposal: "any assignment of values to proposers",
  rank: "any order of the candidates",
  refusedAt: "a rejection at any step",
  request: "any integer as a request",
  requests: "any number of requests",
  reserve: "any reserve",
  rounds: "any number of ballots",
  term: "any time for which a client relies on its lease",
  timeout: "any timeout",
  "timeout shift": "any timeout for each caller",
  update: "any amounts to add",
  watched: null,
  weight: "any weights above 0",
  weights: "any weights, while backends join, leave and fail",
}

/** A phrase for each unknown of a proof. Its sizes and quorums keep the prover's phrase: `any number of clients`. */
export const unknownWords = ({ unknowns, values }: ProofInstance): ReadonlyArray<string> =>
  Object.keys(values).flatMap((name, at) => WORDS[name] === null ? [] : WORDS[name] ?? unknowns[at])
