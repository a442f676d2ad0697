/**
 * The suite for the lock that gives an application its fencing token. Holders overlap only if one is paused, and then
 * their tokens differ.
 *
 * @module
 */
import { becomesFree, fencedLeaseWaits, fencingTokens, mutualExclusion, noDeadlock } from "../../../spec/lock/index.ts"
import { tokensDiffer } from "../../../spec/lock/token-lock.ts"
import { type Faults, names, type Properties, unordered } from "../../../src/index.ts"
import { minLease, tokenLock } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { becomes } from "../progress.ts"
import { fuzzed, holds, reducedFor } from "../rows.ts"
import { next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { requestsEnd } from "./request-progress.ts"
import { tokenLockPage } from "./token-lock.page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  term: atLeast(1, "ticks for which a client relies on its lease"),
  requests: atLeast(1, "requests per client"),
}

type Constants = ConstantsOf<typeof constants>

interface Scenario extends Timing {
  readonly faults?: Faults
  readonly loss?: number
  readonly duplication?: number
}

const systemOf = ({ clients, requests, term }: Constants, { duplication = 0, faults = {}, loss = 0 }: Scenario) =>
  tokenLock({
    clients,
    lease: { term, lease: minLease(term, {}) },
    requests,
    network: unordered({ loss, duplication }),
    clock: {},
    faults,
  })

type Lock = ReturnType<typeof systemOf>

/** The properties that hold even if a holder is paused. */
const fenced = (lock: Lock): Properties => {
  const { exclusive: _, ...mayHold } = mutualExclusion(lock)
  return {
    ...mayHold,
    tokensDiffer: tokensDiffer(lock),
    tokensIncrease: fencingTokens(lock)["tokensIncrease"],
    noDeadlock: noDeadlock(lock),
    becomesFree: becomesFree(lock),
    ...fencedLeaseWaits(lock),
  }
}

/** A witness of two holders, without which `tokensDiffer` is vacuous. */
const mayOverlap = ({ reachable }: Lock) =>
  reachable(({ phase }) => Object.values(phase).filter((one) => one === "holding").length > 1)

const { broken, modelWith, reducedBroken, violating } = configurationRows(systemOf, [
  mutualExclusion,
  fenced,
  requestsEnd,
], {})

const once = { clients: 2, term: 1, requests: 1 }
const twice = { ...once, requests: 2 }
const pause: Scenario = { faults: { pause: 1 } }
const lossAndCrash: Scenario = { loss: 1, faults: { crashRecovery: 1 } }

/** The suite `lock/token-lock`. */
export const tokenLockSuite: Suite = suite({
  name: "lock/token-lock",
  page: tokenLockPage,
  description: "A lease that gives the application a fencing token for its own resource",
  source: "Kleppmann, How to do distributed locking (2016)",
  constants,
  unreachable: {
    timeoutAndCrash: "no timer sends a message, so there is no step to interrupt",
    ...Object.fromEntries(
      names("c", 7).map((c) => [`${c} receives Released`, "a client ignores the response to its release"]),
    ),
  },
  pairwise: { progress: becomes(({ phase }) => phase === "holding") },
  // dprint-ignore
  configurations: [
    holds("slow-2", "Delayed messages", { constants: once, model: modelWith({}, mutualExclusion, fenced) }),
    holds("loses-and-crashes-2", "A message is lost, and any process crashes and recovers", {
      constants: twice, model: modelWith({ loss: 1, faults: { crashRecovery: 1 } }, mutualExclusion, fenced),
    }),
    holds("duplicates-2", "A message is duplicated", {
      constants: twice, model: modelWith({ duplication: 1 }, mutualExclusion, fenced),
    }),
    holds("paused-2", "Any process is paused", { constants: twice, model: modelWith(pause, fenced, { mayOverlap }) }),
    reducedFor("requests-end-7", "Each client requests the lock once; a message is lost, and any process crashes", {
      constants: { ...once, clients: 7 }, model: modelWith(lossAndCrash, requestsEnd), checks: "requestsEnd",
    }),
    fuzzed("all-faults-5", "Five clients under every kind of fault", {
      constants: { clients: 5, term: 2, requests: 2 }, fuzz: { walks: 100, depth: 120 },
      model: modelWith({ loss: 1, duplication: 1, faults: { crashRecovery: 1, pause: 1 } }, fenced),
      covers: ["loss + duplication + crashRecovery + pause"],
    }),
    violating("two-holders-2", "A client is paused while it holds the lock", {
      constants: once, scenario: pause, violates: "exclusive", steps: 10,
    }),
    broken("sabotage-own-number", "A client uses the number of its request as its token", {
      constants: once, scenario: pause, violates: "tokensDiffer", steps: 10, target: "c",
      bug: { receive: { Granted: (original, state, grant) => original(state, { ...grant, token: grant.request }) } },
    }),
    broken("sabotage-stale-grant", "A client accepts the grant of an earlier request", {
      constants: twice, violates: "exclusive", steps: 11, target: "c",
      bug: { receive: { Granted: (original, state, grant) => original(state, { ...grant, request: state.requests }) } },
    }),
    broken("sabotage-token-reused", "The server gives every holder the same token", {
      constants: once, violates: "tokensIncrease", steps: 7,
      target: "server", bug: { receive: { Acquire: (original, state) => original({ ...state, token: 0 }) } },
    }),
    reducedBroken("sabotage-no-expiry-after-crash-7", "A lease that the server has granted before a crash never ends", {
      constants: { ...once, clients: 7 }, scenario: lossAndCrash, violates: "requestsEnd",
      target: "server", bug: { restart: (_, state) => next(state) },
    }),
    broken("sabotage-endless-term", "A client's term never ends, so it waits forever after a lost message", {
      constants: once, scenario: { loss: 1 }, violates: "noDeadlock", steps: 9,
      target: "c", bug: { timers: { end: (_, state) => next(state) } },
    }),
  ],
})
