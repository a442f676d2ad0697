/**
 * The sentences and state rows that the pages of replicated services share.
 *
 * @module
 */
import type { ProtocolNarration, Sentences, StepDetails } from "../suite-definition/protocol-page.ts"
import { isClient } from "./client-name.ts"
import { isSent } from "./step-effects.ts"

/** An operation on a register or a counter, as a noun phrase. */
export const nameOf = (operation: any): string => {
  if (operation?._tag === "Write") return `a write of ${operation.value}`
  if (operation?._tag === "Read") return "a read"
  return operation?._tag === "Increment" || operation === "increment" ? "an increment" : `the operation ${operation}`
}

/** A client invokes an operation. */
export const narrateInvocation = ({ args: { operation }, process }: StepDetails): string =>
  `${process} requests ${nameOf(operation)}.`

/** The last result that a client of a register received. */
export const lastResultOf = (s: any, client: string): string => {
  const { completed = [], pending = null } = s.history[client] ?? {}
  const result = completed.at(-1)?.result
  return pending !== null ? "waiting" : result === undefined ? "–" : result.value ?? "written"
}

/**
 * The sentences for clients and the view service.
 *
 * @param first - the name of the role of a view's first member.
 */
export const serviceNarration = (first: string): Sentences => ({
  start: ({ after }) => `All servers are up. The ${first} is ${after.state.views.view.members[0]}.`,
  ask: narrateInvocation,
  Response: ({ after, before, message: { result }, process }) =>
    before.state[process].waiting === after.state[process].waiting
      ? `${process} has no result for its caller yet.`
      : result._tag === "ReadOk"
      ? `${process} has read ${result.value}.`
      : result._tag === "WriteOk"
      ? `${process} receives the acknowledgement of its write.`
      : `${process} has incremented the counter to ${result.value ?? result}.`,
  Chunk: ({ process }) => `${process} receives a part of the state.`,
  SessionExpired: ({ process }) => `${process} learns that it has no session.`,
  NewView: ({ after, before, message: { view }, process }) => {
    if (isClient(process)) {
      return isSent({ after, before, process }, "Request")
        ? `${process} receives the new view and retries.`
        : `${process} receives the new view.`
    }
    if (!view.members.includes(process)) return `${process} learns that it was removed.`
    const { members } = before.state[process].view
    if (view.members[0] === process && members[0] !== process) return `${process} is the ${first} now.`
    const removed = members.find((server: string) => !view.members.includes(server))
    const joined = view.members.find((server: string) => !members.includes(server))
    if (removed === undefined && joined === undefined) return `${process} receives view ${view.number}.`
    return `${process} learns that ${removed === undefined ? `${joined} has joined` : `${removed} was removed`}${
      isSent({ after, before, process }, "Response") ? ", and responds" : ""
    }.`
  },
  Join: ({ from }) => `The view service receives the join request of ${from}.`,
  Complete: "The view service learns that all members have the state.",
  StateQuery: ({ process }) => `${process} is asked whether it has the state.`,
  HasState: ({ from }) => `The view service learns that ${from} has the state.`,
  timeout: ({ timer }) => `The view service suspects ${timer}.`,
})

/** A server's value, including one that it has only forwarded. */
export const valueOf = (s: any, server: string): string => {
  const { sent = [], sessions } = s.state[server]
  const written = sent.findLast(({ operation }: any) => operation._tag === "Write")
  return written?.operation.value ?? sessions?.object ?? "none"
}

/** The state rows of each process. */
export const SERVICE_STATE: NonNullable<ProtocolNarration["state"]> = {
  process: (s, process) => s.status[process] ?? "up",
  value: (s, process) => isClient(process) || process === "views" ? "–" : valueOf(s, process),
  answer: (s, process) => isClient(process) ? lastResultOf(s, process) : "–",
}

/** The lane order: the first client and the first server, the view service, and then the others. */
export const serviceLanes = (all: ReadonlyArray<string>): ReadonlyArray<string> => {
  const [client = "", ...clients] = all.filter(isClient)
  const [server = "", ...servers] = all.filter((process) => !isClient(process) && process !== "views")
  return [client, server, "views", ...servers, ...clients]
}

/** Highlights a waiting client, and a server that satisfies a predicate. */
export const serviceStyle =
  (matches: (state: any, server: string) => boolean): NonNullable<ProtocolNarration["look"]> => (s, process) => {
    if (process === "views") return "free"
    if (isClient(process)) return s.state[process].waiting ? "waits" : "free"
    return matches(s, process) ? "done" : "free"
  }
