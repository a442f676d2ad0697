/**
 * How the pages of Gray's and Lamport's specifications of commitment tell what resource managers do.
 *
 * @module
 */
import type { ToldProtocol, Words } from "../suite-definition/protocol-page.ts"

/** `rm1: prepared, rm2: working` */
export const statesOf = (states: { readonly [rm: string]: string }): string =>
  Object.entries(states).map(([rm, state]) => `${rm}: ${state}`).join(", ")

/** What resource managers do in all of them. */
export const RM_WORDS: Words = {
  start: "All databases are at work.",
  rmPrepare: ({ args }) => `${args["rm"]} is prepared: it will follow the decision.`,
  rmChooseToAbort: ({ args }) => `${args["rm"]} aborts on its own.`,
  rmRcvCommit: ({ args }) => `${args["rm"]} hears “commit”, and commits.`,
  rmRcvAbort: ({ after, args }) =>
    after.rmState[args["rm"]] === "committed"
      ? `${args["rm"]} hears “abort”, and commits.`
      : `${args["rm"]} hears “abort”, and aborts.`,
}

/** What must hold of them. */
export const RM_CLAIMS: NonNullable<{ readonly [property: string]: string }> = {
  consistent: "no database commits while another aborts",
  decidesOnce: "no database decides twice",
  commits: "it does what a commit protocol must do",
}

/** Whether all have committed. */
export const allCommitted = ({ rmState }: any): boolean =>
  Object.values(rmState).every((state) => state === "committed")

/** The state of each. */
export const RM_STATE: NonNullable<ToldProtocol["state"]> = { databases: ({ rmState }) => statesOf(rmState) }
