/**
 * Shared sentences and state rows for the pages of Stateright's registers.
 *
 * @module
 */
import type { ProtocolNarration, Sentences } from "../suite-definition/protocol-page.ts"
import { isClient } from "./client-name.ts"
import { lastResultOf } from "./service-narration.ts"

/** The sentences for the responses to clients. */
export const REGISTER_WORDS: Sentences = {
  start: "Each client starts a write.",
  PutOk: ({ process }) => `${process} receives the acknowledgement, and starts a read.`,
  GetOk: ({ message, process }) => `${process} reads ${message.value}.`,
}

/** Highlights a waiting client, and a server that satisfies a predicate. */
export const registerStyle =
  (matches: (state: any) => boolean): NonNullable<ProtocolNarration["look"]> => (s, process) =>
    isClient(process)
      ? s.state[process].awaiting === null ? "free" : "waits"
      : matches(s.state[process])
      ? "done"
      : "free"

/** The value of each server, and each client's last result. */
export const registerState = (valueOf: (state: any) => string): NonNullable<ProtocolNarration["state"]> => ({
  value: (s, process) => isClient(process) ? "–" : valueOf(s.state[process]),
  answer: (s, process) => isClient(process) ? lastResultOf(s, process) : "–",
})

/** The first client on the left, the others on the right. */
export const registerLanes = (all: ReadonlyArray<string>): ReadonlyArray<string> => {
  const [first = "", ...clients] = all.filter(isClient)
  return [first, ...all.filter((process) => !isClient(process)), ...clients]
}
