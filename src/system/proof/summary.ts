/**
 * The statements and the scope of a proof, in words.
 *
 * @module
 */
import { encode } from "../../model/values/encoding.ts"
import { writesUnforced } from "../process/unforced.ts"
import type { ProofInstance } from "./instance.ts"
import type { ProofFocus, ProofSystem, Statement } from "./language.ts"

/**
 * A prose description of a proof's statements and scope.
 *
 * @category Defining proofs
 */
export interface ProofSummary {
  /** The claims and the lemmas, in the order of the definition. */
  readonly statements: ReadonlyArray<Pick<Statement, "kind" | "description"> & { readonly name: string }>
  /** The sizes, constants and faults for which the claims hold. */
  readonly scope: string
  /** The code and the assumptions that the proof relies on. */
  readonly trusted: string
  /** The guarantees and faults that are outside the proof. */
  readonly notCovered: string
}

const listed = (phrases: ReadonlyArray<string | false>): string =>
  new Intl.ListFormat("en-GB").format(phrases.filter((phrase) => phrase !== false))

/** Whether there is a network at all. A balancer, for example, is one process without messages. */
const hasMessages = ({ processes }: ProofSystem): boolean =>
  processes.some(({ process }) => process.messages.ast._tag !== "Never")

const hasTimers = ({ processes }: ProofSystem): boolean =>
  processes.some(({ process }) => Object.keys(process.timers).length > 0)

/** The faults that can keep a message out of `sent`. With duplication, the network cannot take one out of it. */
const omissionsOf = ({ duplication = true }: ProofSystem): string =>
  `${duplication ? "" : "message loss or "}a crash between writing and sending`

/** @param isRestricted - whether some claim is proved only without the faults that omit a message. */
const faultsOf = (system: ProofSystem, isRestricted: boolean): string => {
  const { adapter, clock = false, duplication = true, processes, recovery = true } = system
  return listed([
    ...hasMessages(system) && adapter?.delivery === undefined
      ? [(duplication || !isRestricted) && "message loss", duplication && "duplication", "reordering"]
      : [],
    (hasMessages(system) || hasTimers(system)) && adapter?.timing === undefined && "any timer order",
    clock && "unsynchronised clocks that tick one at a time",
    `${recovery ? "crash-recovery" : "crash-stop"}${isRestricted ? " between steps" : ""}`,
    recovery && processes.some(({ process }) => writesUnforced(process)) && "loss of unforced writes",
  ])
}

const restrictionOf = ({ statements, system }: ProofInstance, restricted: ReadonlyArray<string>): string => {
  const hasOthers = Object.values(statements).filter(({ kind }) => kind !== "lemma").length > restricted.length
  return `A missing message may falsify ${listed(restricted)}, which ${restricted.length === 1 ? "is" : "are"} ` +
    `proved only without ${omissionsOf(system)}${hasOthers ? "; any other claim has no such restriction" : ""}.`
}

const assumed = (that: string): string => `It is assumed, and not proved, that ${that}.`

const approximationOf = (
  { assuming = [], fields, messages }: ProofFocus,
  hasNetwork: boolean,
): ReadonlyArray<string> => [
  `Only the fields ${listed(fields)}${hasNetwork ? ` and the messages ${listed(messages) || "(none)"}` : ""} are ` +
  "tracked; all others are arbitrary.",
  ...assuming.map(({ that }) => assumed(that)),
]

const scopeOf = (instance: ProofInstance, restricted: ReadonlyArray<string> = []): string => {
  const { adapter, duplication = true, focus } = instance.system
  const parameters = listed([...instance.unknowns, ...instance.fixed])
  return [
    `Safety${parameters && ` for ${parameters},`} under ${faultsOf(instance.system, restricted.length > 0)}.`,
    ...[adapter?.timing, adapter?.delivery, adapter?.behaviour].filter((that) => that !== undefined).map(assumed),
    ...restricted.length === 0 ? [] : [restrictionOf(instance, restricted)],
    ...focus === undefined ? [] : approximationOf(focus, hasMessages(instance.system)),
    ...duplication ? [] : ["Claims see only the messages in flight, not all that were sent."],
    "While a process is down, claims see the state and the timers with which it crashed.",
  ].join(" ")
}

/** The prover refuses the side effects that it finds, but does not run a custom iterator or a `toJSON`, for example. */
const SKIPPED_CODE =
  "Code that only computes values outside the focus may be skipped, and is assumed to have no side effects."

const trustedBy = (system: ProofSystem): string => {
  const { adapter, focus } = system
  // A function that a factory has made has no name of its own.
  const names = new Map<Function, string>(
    Object.entries({ encode, ...adapter?.named }).map(([name, code]) => [code, name]),
  )
  const nameOf = (code: Function): string => names.get(code) ?? (code.name || "an anonymous function")
  const pure = focus?.functions?.map(nameOf) ?? []
  const defined = focus?.definitions?.map(({ call }) => nameOf(call)) ?? []
  // The prover stops computing a delay at the first construct that is outside the subset.
  if (hasTimers(system)) pure.push("the delays of timers")
  return "The translation of the handlers into formulas, the Z3 solver, and that no integer exceeds 2⁵³." +
    (pure.length === 0 ? "" : ` Also that these do not throw, and have no side effects: ${listed(pure)}.`) +
    (defined.length === 0
      ? ""
      : ` Also that these are pure, and agree with their definitions within the focus: ${listed(defined)}.`) +
    (adapter === undefined ? "" : " Also the adapter that wraps the deployed handlers.") +
    (focus === undefined ? "" : ` ${SKIPPED_CODE}`)
}

const notCoveredBy = (system: ProofSystem, restricted: ReadonlyArray<string> | undefined): string => {
  const { adapter, clock = false, duplication = true, focus, recovery = true } = system
  const hasNetwork = hasMessages(system)
  const unmodelled = [
    adapter?.timing === undefined && "timing",
    hasNetwork && adapter?.delivery === undefined && "FIFO order",
  ].filter((phrase) => phrase !== false)
  const forAll = listed([
    "Liveness",
    ...adapter?.excludes ?? [],
    unmodelled.length > 0 && `guarantees that depend on ${unmodelled.join(" or ")}`,
    !duplication && "duplicated messages",
    recovery ? "wiped disks" : "restarts",
    clock && "clocks that go back",
    hasNetwork && "closed connections",
    focus !== undefined && "errors in code that handles untracked values",
    "errors from a value that fails its Schema",
  ])
  if (!hasNetwork || restricted?.length === 0) return `${forAll}.`
  const claims = restricted === undefined ? "any claim that needs a message to exist" : listed(restricted)
  return `${forAll}. For ${claims}: ${omissionsOf(system)}.`
}

/**
 * Describes a proof.
 *
 * @param needingMessages - the claims that may become false if a message is missing from `sent`. Only the translation
 *   can tell which they are; without it, the summary states their restriction in general terms.
 */
export const summaryOf = (instance: ProofInstance, needingMessages?: ReadonlyArray<string>): ProofSummary => ({
  statements: Object.entries(instance.statements).map(([name, { description, kind }]) => ({ name, kind, description })),
  scope: scopeOf(instance, needingMessages),
  trusted: trustedBy(instance.system),
  notCovered: notCoveredBy(instance.system, needingMessages),
})
