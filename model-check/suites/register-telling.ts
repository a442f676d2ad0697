/**
 * How the pages of Stateright's registers tell what clients ask and are answered.
 *
 * @module
 */
import type { ToldProtocol, Words } from "../suite-definition/protocol-page.ts"
import { answerOf } from "./service-telling.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** What clients are answered. */
export const REGISTER_WORDS: Words = {
  start: "Each client wants to write.",
  PutOk: ({ process }) => `${process} hears that it is written, and reads.`,
  GetOk: ({ message, process }) => `${process} has read ${message.value}.`,
}

/** A client that waits, and a server of which something is true. */
export const registerLook = (isSo: (state: any) => boolean): NonNullable<ToldProtocol["look"]> => (s, process) =>
  isClient(process)
    ? s.state[process].awaiting === null ? "free" : "waits"
    : isSo(s.state[process])
    ? "done"
    : "free"

/** The value of each server, and what each client was answered last. */
export const registerState = (valueOf: (state: any) => string): NonNullable<ToldProtocol["state"]> => ({
  value: (s, process) => isClient(process) ? "–" : valueOf(s.state[process]),
  answer: (s, process) => isClient(process) ? answerOf(s, process) : "–",
})

/** The first client on the left, the others on the right. */
export const registerLanes = (all: ReadonlyArray<string>): ReadonlyArray<string> => {
  const [first = "", ...clients] = all.filter(isClient)
  return [first, ...all.filter((process) => !isClient(process)), ...clients]
}
