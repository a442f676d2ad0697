/**
 * What the page of the circuit breaker says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const [BREAKER, SERVICE] = ["breaker", "service"]

/** The page of the circuit breaker. */
export const circuitBreakerPage: ProtocolPage = {
  group: "service",
  purpose: "A service is down. Callers are refused at once instead of waiting for it, and it is left alone.",
  idea:
    "A breaker stands before the service. After some failures it opens: it refuses all calls. After a rest it lets one through, to see whether the service is back.",
  surprise: "The service is back, and the breaker never finds out: nobody calls.",
  promises:
    "While it is open, no call reaches the service; after a rest, one does. In the end it is closed, if the service is well and somebody calls.",
  assumes: "Each caller has one call at a time. After a restart, the breaker is closed.",
  doesNotPromise:
    "That something is wrong with the service when it opens. Nor that a call that has failed was not carried out.",
  costs: "One message more, there and back. As a part of the caller's program: none.",
  good: {
    configuration: "two-callers",
    title: "A call has failed; a probe closes the breaker",
    reaches: ({ circuit, replies, state, waits }) =>
      circuit.breaker === "closed" && state.c1.id === 2 && !waits.c1 && state.c2.id === 0 &&
      replies.some({ _tag: "Reply", value: { _tag: "Failed" } }) && replies.size === 2,
  },
  lanes: ([breaker = "", service = "", ...callers]) => [...callers, breaker, service],
  look: (s, process) => {
    if (process === BREAKER) return s.circuit.breaker === "closed" ? "free" : "undone"
    if (process === SERVICE) return s.isWell.service ? "free" : "undone"
    return s.waits[process] ? "waits" : "free"
  },
  looks: { waits: "waits for an answer", undone: "open or half-open; not well" },
  state: {
    is: (s, process) => {
      if (s.status[process] !== "up") return s.status[process]
      if (process === BREAKER) return s.circuit.breaker
      if (process === SERVICE) return s.isWell.service ? "well" : "not well"
      return s.waits[process] ? "waiting" : "free"
    },
  },
  words: {
    start: "The breaker is closed.",
    call: ({ process }) => `${process} calls.`,
    fail: "Something is wrong with the service.",
    recover: "The service is well again.",
    Call: ({ after, before, from, message, process }) => {
      if (process === SERVICE) {
        return before.isWell.service
          ? "The service answers."
          : "The service answers with an error."
      }
      const isPassedOn = after.state.breaker.underWay[from]?.id === message.id ||
        (after.passed.breaker.calls[from]?.length ?? 0) > (before.passed.breaker.calls[from]?.length ?? 0)
      if (!isPassedOn) return `The breaker is ${before.circuit.breaker}, and refuses.`
      return before.circuit.breaker === "half-open"
        ? "The breaker lets the call through as a probe."
        : "The breaker passes the call on."
    },
    Answer: ({ after, before, process }) =>
      process !== BREAKER
        ? `${process} has its answer.`
        : before.circuit.breaker === after.circuit.breaker
        ? "The breaker passes the answer on."
        : "There is an answer, so the breaker closes.",
    Failed: ({ after, before, process }) =>
      process !== BREAKER
        ? `${process} is told that the call has failed.`
        : before.circuit.breaker === after.circuit.breaker
        ? "The breaker counts a failure."
        : "The call has failed, so the breaker opens.",
    Refused: ({ process }) => `${process} is told so at once.`,
    timeout: ({ after, before, timer }) =>
      timer === "rest"
        ? "The breaker has rested: the next call may pass."
        : before.circuit.breaker === after.circuit.breaker
        ? "There is no answer for too long."
        : "There is no answer for too long, so the breaker opens.",
    lose: "A message is lost.",
    crash: "The service crashes.",
    restart: "The service is back.",
  },
  claims: {
    refusesWhileOpen: "while it is open, no call passes",
    oneProbe: "while it is half-open, one call passes",
    learnsFromThese:
      "it opens after so many failures in a row, and closes after an answer: calls from before count for nothing",
    waits: "it rests as long as it is open",
    closes: "it is closed in the end, if the service is well",
    callsEnd: "every caller is told what came of its call",
    opensForAReason: "it opens only when something is wrong with the service",
  },
  configurations: {
    "somebody-calls": { fails: "The service crashes again and again" },
    "two-callers": { fails: "Any call may take too long" },
    "two-failures": {
      fails:
        "The service answers with errors for a while, and one message is lost; the breaker opens after two failures",
    },
    "nobody-calls": {
      fails: "Nobody calls any more",
      story: {
        id: "nobody-calls",
        title: "The service is back, and nobody finds out",
        why: "The breaker learns only from calls. It would let one through, but there is none.",
        end: "The breaker is half-open for ever. A dashboard shows it as a fault.",
        helps: "This is meant so: the next call closes it. Where that is too late, let a health check call.",
        troubles: ["Requests are refused although servers are up"],
      },
    },
    "only-slow": {
      fails: "The service is only slow",
      story: {
        id: "only-slow",
        title: "The service is well, and calls are refused",
        why: "One answer has taken too long. The breaker cannot tell a slow service from one that is down.",
        end: "The breaker is open, and the service would answer.",
        helps: "Let it open only after several failures in a row, and give calls enough time.",
        troubles: ["Requests are refused although servers are up", "A server is taken for dead, and is not"],
      },
    },
    "sabotage-late-answer-counts": {
      fails: "An answer from before counts",
      story: {
        id: "late-answer",
        title: "An old answer closes the breaker",
        why: "The answer was slow. The breaker takes it for that of the probe.",
        end: "The breaker is closed, and nobody has tried whether the service is back.",
        rule: "Let a call count only if the breaker has not changed since it was passed on.",
        troubles: ["Requests go to servers that are down"],
      },
    },
    "sabotage-many-probes": {
      fails: "Every call is a probe",
      story: {
        id: "many-probes",
        title: "All callers try whether the service is back",
        why: "After the rest, the breaker lets every call through until one of them has ended.",
        end: "Both calls reach a service that has barely started.",
        rule: "Let one call through, and refuse all others until it has ended.",
        troubles: ["Everybody comes at the same moment"],
      },
    },
    "sabotage-passes-while-open": { fails: "An open breaker passes calls on" },
    "sabotage-no-second-rest": { fails: "The breaker does not rest again when the probe fails: it is open for ever" },
  },
  next: {
    "balance/health-check": "when there are several servers, of which some are sick",
    "replication/redundant-workers": "how to call again and be charged once",
  },
}
