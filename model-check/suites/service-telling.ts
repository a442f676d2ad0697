/**
 * How the pages of replicated services tell what clients ask and are answered, and what the view service does.
 *
 * @module
 */
import type { Happening, ToldProtocol, Words } from "../suite-definition/protocol-page.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The messages on their way that have this tag. */
const onTheirWay = ({ channels = {}, network = [] }: any, tag: string): number =>
  [...Object.values<any>(channels).flat(), ...network.map(({ message }: any) => message)]
    .filter(({ _tag }) => _tag === tag).length

/** Whether a message is sent in a step. */
export const isSent = ({ after, before }: Pick<Happening, "after" | "before">, tag: string): boolean =>
  onTheirWay(after, tag) > onTheirWay(before, tag)

/** A client begins an operation on a register. */
export const saysWhatIsAsked = ({ args: { operation }, process }: Happening): string =>
  operation._tag === "Write" ? `${process} wants to write ${operation.value}.` : `${process} wants to read.`

/** What a client of a register was answered last. */
export const answerOf = (s: any, client: string): string => {
  const { completed = [], pending = null } = s.history[client] ?? {}
  const result = completed.at(-1)?.result
  return pending !== null ? "waits" : result === undefined ? "–" : result.value ?? "written"
}

/**
 * The words for clients and the view service.
 *
 * @param first - what the first member of a view is called.
 */
export const serviceWords = (first: string): Words => ({
  start: ({ after }) => `All servers are up. The ${first} is ${after.state.views.view.members[0]}.`,
  ask: saysWhatIsAsked,
  Response: ({ after, before, message: { result }, process }) =>
    before.state[process].waiting === after.state[process].waiting
      ? `${process} has its answer already.`
      : result._tag === "ReadOk"
      ? `${process} has read ${result.value}.`
      : `${process} hears that its value is written.`,
  NewView: ({ after, before, message: { view }, process }) => {
    if (isClient(process)) {
      return isSent({ after, before }, "Request")
        ? `${process} hears of it, and asks again.`
        : `${process} hears which server serves now.`
    }
    if (!view.members.includes(process)) return `${process} hears that it is out.`
    const { members } = before.state[process].view
    if (view.members[0] === process && members[0] !== process) return `${process} is the ${first} now.`
    const out = members.find((server: string) => !view.members.includes(server))
    const back = view.members.find((server: string) => !members.includes(server))
    return `${process} hears that ${out === undefined ? `${back} is back` : `${out} is out`}${
      isSent({ after, before }, "Response") ? ", and answers" : ""
    }.`
  },
  Join: ({ from }) => `${from} may come back, as the last one.`,
  Complete: "All servers have the state again.",
  timeout: ({ timer }) => `The view service takes ${timer} for dead.`,
})

/** The value that a server has, also if it has only passed it on. */
export const valueOf = (s: any, server: string): string => {
  const { sent = [], sessions } = s.state[server]
  const written = sent.findLast(({ operation }: any) => operation._tag === "Write")
  return written?.operation.value ?? sessions?.object ?? "none"
}

/** What is shown of each process. */
export const SERVICE_STATE: NonNullable<ToldProtocol["state"]> = {
  process: (s, process) => s.status[process] ?? "up",
  value: (s, process) => isClient(process) || process === "views" ? "–" : valueOf(s, process),
  answer: (s, process) => isClient(process) ? answerOf(s, process) : "–",
}

/** The first client and the first server on the left, the others on the right, and between them who says who serves. */
export const serviceLanes = (all: ReadonlyArray<string>): ReadonlyArray<string> => {
  const [client = "", ...clients] = all.filter(isClient)
  const [server = "", ...servers] = all.filter((process) => !isClient(process) && process !== "views")
  return [client, server, "views", ...servers, ...clients]
}

/** A client that waits for an answer; or a server of which something is true. */
export const serviceLook =
  (isSo: (state: any, server: string) => boolean): NonNullable<ToldProtocol["look"]> => (s, process) => {
    if (process === "views") return "free"
    if (isClient(process)) return s.state[process].waiting ? "waits" : "free"
    return isSo(s, process) ? "done" : "free"
  }
