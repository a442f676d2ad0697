/**
 * Builds the remarks of a report. A remark's text is meant for users. Code must test its `kind`, and not parse the
 * text.
 *
 * @module
 */
import { type CaughtError, describeCaught } from "../../src/model/caught-error.ts"
import type { AuditCost, Remark, Report, Unaudited } from "./report.ts"

/**
 * Only this many caught errors are described in remarks. An error's text may contain values, so there can be thousands.
 */
const DESCRIBED_ERRORS = 5

/** The remark on an error that a step has caught. */
export const caughtRemark = (error: CaughtError): Remark => ({ kind: "caught", text: describeCaught(error), error })

/** Describes the first few caught errors, one sentence each. If there are more, a last sentence gives the total. */
export const caughtSentences = (caught: ReadonlyArray<CaughtError>): ReadonlyArray<string> => [
  ...caught.slice(0, DESCRIBED_ERRORS).map(describeCaught),
  ...caught.length > DESCRIBED_ERRORS ? [`the result's \`caught\` lists all ${caught.length} distinct errors`] : [],
]

const count = (states: number): string => states.toLocaleString("en-US")

const describeUnaudited = (unaudited: Unaudited): string => {
  switch (unaudited.kind) {
    case "checkpoint":
      return `only a sample of the checkpoint was compared with the model (${count(unaudited.audited)} of ` +
        `${count(unaudited.states)} states); if code or data that the model uses has changed, use a new folder`
    case "order":
      return `the insertion order of ${unaudited.variables.join(", ")} varies, and only a sample of the calls was ` +
        "tested for a dependence on it; to rule one out, store the entries in a sorted array"
    default: {
      if (unaudited.functions.length === 0) {
        return "the model writes -0, and a limit ended the test of earlier calls for a dependence on the sign of a " +
          "zero; write x + 0 where x may be -0"
      }
      if (unaudited.opaque !== undefined) {
        return `the class instances in ${unaudited.opaque.join(", ")} may hold objects that the audit cannot ` +
          `replace, so ${unaudited.functions.join(", ")} could not be tested for comparisons by reference; use ` +
          "public, writable fields that the Schema encodes under the same names"
      }
      const [subject, remedy] = unaudited.kind === "identity"
        ? ["which objects are the same", "compare an ID, or use isDeepStrictEqual"]
        : ["the sign of a zero", "write x + 0 where x may be -0"]
      const checked = unaudited.states === 0 ? "this was not" : `only ${count(unaudited.states)} states were`
      return `the result of ${unaudited.functions.join(", ")} can depend on ${subject}, which a state does not ` +
        `record, and ${checked} checked on plain objects; ${remedy}`
    }
  }
}

/** Creates the remark that an audit covered only a sample. */
export const unauditedRemark = (unaudited: Unaudited): Remark => ({
  kind: "unaudited",
  unaudited,
  text: describeUnaudited(unaudited),
})

/** Creates the remark that testing other insertion orders took a large share of the search. */
export const costRemark = (auditCost: AuditCost): Remark => ({
  kind: "cost",
  auditCost,
  text: `the insertion order of ${auditCost.variables.join(", ")} varies, so ${count(auditCost.trials)} calls were ` +
    "repeated in other orders; for a faster check, use a set(…) or record(…) variable, or insert in sorted order",
})

/** Builds the report fields that hold these remarks, without duplicates. */
export const remarkFields = (
  remarks: ReadonlyArray<Remark>,
): Pick<Report, "auditCost" | "caught" | "remarks" | "typedRemarks" | "unaudited"> => {
  const byText = new Map(remarks.map((remark) => [remark.text, remark]))
  if (byText.size === 0) return {}
  const typedRemarks = [...byText.values()]
  const caught = typedRemarks.flatMap((remark) => remark.kind === "caught" ? [remark.error] : [])
  const others = typedRemarks.flatMap(({ kind, text }) => kind === "caught" ? [] : [text])
  const unaudited = typedRemarks.flatMap((remark) => remark.kind === "unaudited" ? [remark.unaudited] : [])
  const cost = typedRemarks.findLast((remark) => remark.kind === "cost")
  return {
    remarks: [...others, ...caughtSentences(caught)],
    typedRemarks,
    ...(caught.length > 0 && { caught }),
    ...(unaudited.length > 0 && { unaudited }),
    ...(cost !== undefined && { auditCost: cost.auditCost }),
  }
}

/** Appends remarks to a report. */
export const withRemarks = (report: Report, ...remarks: ReadonlyArray<Remark>): Report => ({
  ...report,
  ...remarkFields([...report.typedRemarks ?? [], ...remarks]),
})

/** The remark of a search that has not expanded the states that meet all goals. Reports compare it by identity. */
export const STOPPED_AT_GOALS: Remark = {
  kind: "reduction",
  text: "the reduced search stopped wherever all goals were met, so it would miss an error in a later step",
}

/** Whether a search has ended its paths at the goals, and no other has taken all the later steps. */
export const lacksLaterSteps = ({ typedRemarks }: Pick<Report, "typedRemarks">): boolean =>
  typedRemarks?.includes(STOPPED_AT_GOALS) === true
