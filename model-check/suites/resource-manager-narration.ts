/**
 * Shared sentences and state rows for the pages of Gray and Lamport's commit specifications.
 *
 * @module
 */
import type { ProtocolNarration, Sentences } from "../suite-definition/protocol-page.ts"

/** `rm1: prepared, rm2: working` */
const statesOf = (states: { readonly [rm: string]: string }): string =>
  Object.entries(states).map(([rm, state]) => `${rm}: ${state}`).join(", ")

/** The sentences for the steps of resource managers. */
export const RM_WORDS: Sentences = {
  start: "All resource managers are working.",
  rmPrepare: ({ args }) => `${args["rm"]} is prepared: it will follow the decision.`,
  rmChooseToAbort: ({ args }) => `${args["rm"]} aborts unilaterally.`,
  rmRcvCommit: ({ args }) => `${args["rm"]} receives “commit”, and commits.`,
  rmRcvAbort: ({ after, args }) =>
    after.rmState[args["rm"]] === "committed"
      ? `${args["rm"]} receives “abort”, and commits.`
      : `${args["rm"]} receives “abort”, and aborts.`,
}

/** The commit properties, in words. */
export const RM_PROPERTIES: NonNullable<{ readonly [property: string]: string }> = {
  consistent: "no resource manager commits while another aborts",
  decidesOnce: "a decision never changes",
  commits: "it refines the specification of transaction commit",
}

/** Whether all resource managers have committed. */
export const allCommitted = ({ rmState }: any): boolean =>
  Object.values(rmState).every((state) => state === "committed")

/** The state of each resource manager. */
export const RM_STATE: NonNullable<ProtocolNarration["state"]> = { databases: ({ rmState }) => statesOf(rmState) }
