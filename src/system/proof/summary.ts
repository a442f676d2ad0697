/**
 * The statements and the scope of a proof, in words.
 *
 * @module
 */
import { encode } from "../../model/values/encoding.ts"
import { show } from "../../model/values/show.ts"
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

/** The parts of a summary's scope, so that a page can state those that several proofs share only once. */
export interface ProofConditions extends Pick<ProofInstance, "unknowns" | "fixed"> {
  /** The faults that a run may have, as one phrase. */
  readonly faults: string
  /** Sentences on what the proof assumes of the system, and on what its claims see. */
  readonly assumptions: ReadonlyArray<string>
  /** Sentences on the fields and messages that it tracks, if it lets the others be arbitrary. That excludes no run. */
  readonly tracked: ReadonlyArray<string>
  /** Sentences on the code that it relies on. */
  readonly trusted: ReadonlyArray<string>
  /** A phrase for each guarantee or fault that it leaves out. */
  readonly excluded: ReadonlyArray<string>
  /** A sentence on the claims that a missing message may falsify, if there can be any. */
  readonly omissions: ReadonlyArray<string>
}

/** A parameter of an input that takes only the listed values. */
export interface ListedInput {
  readonly process: string
  readonly input: string
  readonly parameter: string
  readonly values: ReadonlyArray<unknown>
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

const assumed = (that: string): string => `The proof assumes that ${that}.`

const trackedBy = ({ fields, messages }: ProofFocus, hasNetwork: boolean): ReadonlyArray<string> => [
  `The proof tracks only the fields ${listed(fields)}, and lets all others have any value.`,
  ...hasNetwork
    ? [messages.length === 0 ? "It tracks no message." : `Of the messages, it tracks only ${listed(messages)}.`]
    : [],
]

const assumptionsOf = (instance: ProofInstance, restricted: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { adapter, duplication = true, focus } = instance.system
  return [
    ...[adapter?.timing, adapter?.delivery, adapter?.behaviour].filter((that) => that !== undefined).map(assumed),
    ...restricted.length === 0 ? [] : [restrictionOf(instance, restricted)],
    ...(focus?.assuming ?? []).map(({ that }) => assumed(that)),
    ...duplication ? [] : ["Properties refer only to the messages in flight, not to all that were sent."],
    "Properties also apply to the last state and timers of a crashed process.",
  ]
}

/** The prover refuses the side effects that it finds, but does not run a custom iterator or a `toJSON`, for example. */
const SKIPPED_CODE = "Code that only computes untracked values may be skipped, and is assumed to have no side effects."

const trustedBy = (system: ProofSystem): ReadonlyArray<string> => {
  const { adapter, focus } = system
  // A function that a factory has made has no name of its own.
  const names = new Map<Function, string>(
    Object.entries({ encode, ...adapter?.named }).map(([name, code]) => [code, name]),
  )
  const nameOf = (code: Function): string => names.get(code) ?? (code.name || "an anonymous function")
  const pure = focus?.functions?.map(nameOf) ?? []
  const defined = focus?.definitions?.map(({ call }) => nameOf(call)) ?? []
  return [
    "The translation of the handlers into formulas and the solver Z3 are assumed to be correct.",
    "No integer may exceed 2⁵³.",
    // The prover stops computing a delay at the first construct that is outside the subset.
    ...hasTimers(system) ? ["Computing a timer's delay is assumed to be pure, and not to throw."] : [],
    ...pure.length === 0 ? [] : [`Calls of ${listed(pure)} are assumed to be pure, and not to throw.`],
    ...defined.length === 0 ? [] : [
      `Calls of ${listed(defined)} are assumed to be pure, and to agree with the proof's simpler definitions on the ` +
      "tracked fields.",
    ],
    ...adapter === undefined ? [] : ["The adapter that wraps the deployed handlers is assumed to be correct."],
    ...focus === undefined ? [] : [SKIPPED_CODE],
  ]
}

const excludedBy = (system: ProofSystem): ReadonlyArray<string> => {
  const { adapter, clock = false, duplication = true, focus, recovery = true } = system
  const hasNetwork = hasMessages(system)
  const unmodelled = [
    adapter?.timing === undefined && "timing",
    hasNetwork && adapter?.delivery === undefined && "FIFO order",
  ].filter((phrase) => phrase !== false)
  return [
    "liveness",
    ...adapter?.excludes ?? [],
    unmodelled.length > 0 && `guarantees that depend on ${unmodelled.join(" or ")}`,
    !duplication && "duplicated messages",
    recovery ? "wiped disks" : "restarts",
    clock && "clocks that go back",
    hasNetwork && "closed connections",
    focus !== undefined && "errors in code that handles untracked values",
    "errors from a value that fails its Schema",
  ].filter((phrase) => phrase !== false)
}

/**
 * The conditions of a proof.
 *
 * @param needingMessages - the claims that may become false if a message is missing from `sent`. Only the translation
 *   can tell which they are; without it, their restriction is stated in general terms.
 */
export const conditionsOf = (instance: ProofInstance, needingMessages?: ReadonlyArray<string>): ProofConditions => {
  const { fixed, system, unknowns } = instance
  const restricted = needingMessages ?? []
  const claims = needingMessages === undefined ? "a property that requires a sent message" : listed(restricted)
  const mayOmit = hasMessages(system) && needingMessages?.length !== 0
  return {
    unknowns,
    fixed,
    faults: faultsOf(system, restricted.length > 0),
    assumptions: assumptionsOf(instance, restricted),
    tracked: system.focus === undefined ? [] : trackedBy(system.focus, hasMessages(system)),
    trusted: trustedBy(system),
    excluded: excludedBy(system),
    omissions: mayOmit ? [`The proof of ${claims} leaves out runs with ${omissionsOf(system)}.`] : [],
  }
}

/** A longer list of values is abbreviated. */
const MAX_SHOWN = 5

const limitOf = ({ input, parameter, process, values }: ListedInput): string => {
  const shown = values.length <= MAX_SHOWN
    ? new Intl.ListFormat("en-GB", { type: "disjunction" }).format(values.map((value) => show(value)))
    : `one of ${values.length} values, from ${show(values[0])} to ${show(values.at(-1))}`
  return `The input ${input} of ${process} is covered only if ${parameter} is ${shown}.`
}

/** Describes a proof. Only its translation knows `listedInputs`; the other parameters are those of {@link conditionsOf}. */
export const summaryOf = (
  instance: ProofInstance,
  needingMessages?: ReadonlyArray<string>,
  listedInputs: ReadonlyArray<ListedInput> = [],
): ProofSummary => {
  const conditions = conditionsOf(instance, needingMessages)
  const { assumptions, excluded, faults, fixed, omissions, tracked, trusted, unknowns } = conditions
  return {
    statements: Object.entries(instance.statements).map(([name, { description, kind }]) => ({
      name,
      kind,
      description,
    })),
    scope: [
      `Safety${unknowns.length === 0 ? "" : ` for ${listed(unknowns)},`} under ${faults}.`,
      ...fixed.length === 0 ? [] : [`The proof fixes ${listed(fixed)}.`],
      ...listedInputs.map(limitOf),
      ...tracked,
      ...assumptions,
    ].join(" "),
    trusted: trusted.join(" "),
    notCovered: [`${listed(excluded).replace(/^./, (first) => first.toUpperCase())}.`, ...omissions].join(" "),
  }
}
