/**
 * The statements and the scope of a proof, in words.
 *
 * @module
 */
import type { ProofInstance } from "./instance.ts"
import type { Statement } from "./language.ts"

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

/**
 * Describes a proof.
 *
 * @param needingMessages - the claims that may become false if a message is missing from `sent`. Only the translation
 *   can tell which they are; without it, the summary states their restriction in general terms.
 */
export const summaryOf = (
  { fixed, statements, system, unknowns }: ProofInstance,
  needingMessages?: ReadonlyArray<string>,
): ProofSummary => {
  const { clock = false, duplication = true, focus, processes, recovery = true } = system
  const hasUnforced = processes.some(({ process }) => Object.keys(process.unforced).length > 0)
  const restricted = needingMessages ?? []
  const isRestricted = restricted.length > 0
  const hasOthers = Object.values(statements).filter(({ kind }) => kind !== "lemma").length > restricted.length
  // With duplication, `sent` has every message that was ever sent, and the network cannot take one out of it.
  const omission = `${duplication ? "" : "message loss or "}a crash between writing and sending`
  const faults = listed([
    (duplication || !isRestricted) && "message loss",
    duplication && "duplication",
    "reordering",
    "any timer order",
    clock && "unsynchronised clocks that tick one at a time",
    `${recovery ? "crash-recovery" : "crash-stop"}${isRestricted ? " between steps" : ""}`,
    recovery && hasUnforced && "loss of unforced writes",
  ])
  const parameters = listed([...unknowns, ...fixed])
  const restriction = `A missing message may falsify ${listed(restricted)}, which ${
    restricted.length === 1 ? "is" : "are"
  } proved only without ${omission}${hasOthers ? "; any other claim has no such restriction" : ""}. `
  const excepted = isRestricted ? listed(restricted) : "any claim that needs a message to exist"
  const { assuming = [], functions = [] } = focus ?? {}
  const approximation = focus === undefined
    ? ""
    : `Only the fields ${listed(focus.fields)} and the messages ${
      listed(focus.messages) || "(none)"
    } are tracked; all others are arbitrary. ` +
      assuming.map(({ that }) => `It is assumed, and not proved, that ${that}. `).join("")
  const purity = functions.length === 0
    ? ""
    : ` Also that these have no side effects: ${listed(functions.map(({ name }) => name))}.`
  return {
    statements: Object.entries(statements).map(([name, { description, kind }]) => ({ name, kind, description })),
    scope:
      `Safety${parameters && ` for ${parameters},`} under ${faults}. ${
        isRestricted ? restriction : ""
      }${approximation}` +
      (duplication ? "" : "Claims see only the messages in flight, not all that were sent. ") +
      "While a process is down, claims see the state and the timers with which it crashed.",
    trusted: `The translation of the handlers into formulas, the Z3 solver, and that no integer exceeds 2⁵³.${purity}`,
    notCovered: `${
      listed([
        "Liveness",
        "guarantees that depend on timing or FIFO order",
        !duplication && "duplicated messages",
        recovery ? "wiped disks" : "restarts",
        clock && "clocks that go back",
        "closed connections",
        focus !== undefined && "errors in code that handles untracked values",
        "errors from a value that fails its Schema",
      ])
    }.${needingMessages?.length === 0 ? "" : ` For ${excepted}: ${omission}.`}`,
  }
}
