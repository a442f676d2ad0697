/**
 * The table of the reference protocols, in the README and on the home page. Only the protocols, their main properties
 * and the limits of proofs are written here. The rest comes from the suites, the fuzzing plan, the proofs and the kits' guides.
 *
 * @module
 */
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"
import { proofs } from "../../model-check/suites/proofs.ts"
import { fuzzedProperties, fuzzedSize } from "../../test/fuzz/references.ts"
import { largeEnough } from "./evidence.ts"
import { kitOf } from "./kit-section.ts"
import { provedOf } from "./subject.ts"

/** A row: the protocol's suite, its label, and the properties that a reader would look for first. */
export type Reference = readonly [suite: string, label: string, ...properties: ReadonlyArray<string>]

/** The rows of the table. */
export const REFERENCES: ReadonlyArray<Reference> = [
  ["commit/two-phase-commit", "Two-phase commit (2PC)", "agreement", "validity", "terminates"],
  ["consensus/single-decree-paxos", "Paxos", "agreement", "validity", "decides"],
  ["consensus/multi-paxos", "Multi-Paxos", "prefixAgreement", "linearizable"],
  ["replication/raft-cluster", "Raft", "electionSafety", "leaderCompleteness", "linearizable"],
  ["lock/optimistic-lock", "Optimistic lock", "noLostUpdate", "oneSucceeds"],
  ["lock/pessimistic-lock", "Pessimistic lock", "exclusive", "becomesFree"],
  ["balance/round-robin", "Round robin", "onlyHealthy", "evenly"],
  ["balance/uniform-random", "Random balancing", "onlyHealthy", "asLikelyAsWeighted"],
  ["replication/redundant-workers", "Redundant workers", "once", "inTheEnd"],
  ["replication/failover", "Failover", "linearizable", "keepsAcknowledged"],
  ["service/idempotency-key", "Idempotency key", "once", "ownResult"],
  ["service/transactional-outbox", "Transactional outbox", "onlyCommitted", "once"],
  ["service/saga", "Saga", "whole", "once", "ends"],
  ["service/circuit-breaker", "Circuit breaker", "refusesWhileOpen", "closes"],
  ["service/retry-budget", "Retry budget", "bounded", "callsEnd"],
  ["service/deadline", "Deadline propagation", "notInVain"],
]

/** The main limits of the proofs. A protocol's page has the whole scope. */
const PROOF_LIMITS: { readonly [suite: string]: string } = {
  "consensus/multi-paxos": "no batches",
  "replication/raft-cluster": "fixed membership",
  "balance/round-robin": "fixed membership",
  "balance/uniform-random": "fixed membership; not uniformity",
  "service/idempotency-key": "no expiry; one request per client; a counting object",
  "service/transactional-outbox": "no expiry; a counting object",
  "service/saga": "orchestrated; three steps",
  "service/retry-budget": "one retrier; ten calls per retry",
}

/** Where the table's links lead, which differs between the repository and the site. */
export interface Urls {
  readonly ofSuite: (name: string) => string
  readonly ofGuide: (file: string) => string
}

const names = (properties: ReadonlyArray<string>): string => properties.map((name) => `\`${name}\``).join(", ")

/**
 * Each property with the number of exhaustive configurations that check it, and are large enough for it to fail.
 *
 * @throws if a property has none.
 */
const checkedCell = (suite: Suite, properties: ReadonlyArray<string>): string =>
  properties.map((property) => {
    const { length } = largeEnough(suite, property).filter(({ expected }) => !isFuzzed(expected))
    if (length > 0) return `\`${property}\` (${length})`
    throw new Error(
      `the reference table names ${property}, but ${suite.name} has no exhaustive configuration that checks it and is as large as one that violates it`,
    )
  }).join(", ")

const fuzzedCell = (suite: Suite, properties: ReadonlyArray<string>): string => {
  const checked = fuzzedProperties(suite)
  const fuzzed = properties.filter((name) => checked.includes(name))
  return fuzzed.length === 0 ? "no" : `${fuzzedSize(suite)}: ${names(fuzzed)}`
}

const provedCell = (suite: Suite): string => {
  const proof = proofs.find(({ name }) => name === suite.name)?.summary()
  const [claims, limits] = [names(provedOf({ proof }).map(({ name }) => name)), PROOF_LIMITS[suite.name]]
  return limits === undefined ? claims || "no" : `${claims} (${limits})`
}

const kitCell = (suite: Suite, { ofGuide }: Urls): string => {
  const kit = kitOf(suite)
  return kit === undefined ? "none" : `[\`${kit.name}\`](${ofGuide(kit.guide)}#${kit.anchor})`
}

/**
 * The table, as Markdown.
 *
 * @throws if a row names a suite or a property for which there is no evidence.
 */
export const referenceTable = (urls: Urls, references = REFERENCES): string => {
  const rows = references.map(([name, label, ...properties]) => {
    const suite = suites.find((suite) => suite.name === name)
    if (suite === undefined) throw new Error(`the reference table names ${name}, which is not a suite`)
    const page = `[${label}](${urls.ofSuite(name)})`
    return [
      page,
      checkedCell(suite, properties),
      fuzzedCell(suite, properties),
      provedCell(suite),
      kitCell(suite, urls),
    ]
  })
  const head = [
    "protocol",
    "model checked (configurations)",
    "fuzzed with fast-check",
    "proved for any size",
    "kit for your code",
  ]
  const line = (cells: ReadonlyArray<string>): string => `| ${cells.join(" | ")} |`
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n")
}
