/**
 * The suite for the semaphore with leases, with client and server crashes, a paused client, and a lease that is too
 * short. Seeded bugs follow.
 *
 * @module
 */
import { Schema, Struct } from "effect"
import { noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { notOvertaken, permitsHeld } from "../../../spec/lock/shared-lock.ts"
import { sharedLockWaits } from "../../../spec/lock/timer-discipline.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import {
  type AnyModel,
  ghost,
  type GhostStep,
  ignore,
  names,
  type StateOf,
  system,
  unordered,
} from "../../../src/index.ts"
import { semaphore, type sharedLockServer } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { type Change, mute, next, withBug, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { semaphorePage } from "./semaphore.page.ts"
import { DRIFTING, everyRequestIsNew, type LeaseScenario, leasing, pairwise, requestingForever } from "./shared-lock.ts"

const constants = {
  permits: atLeast(1, "permits"),
  clients: atLeast(1, "clients"),
  requests: atLeast(1, "permit requests per client"),
}

type Constants = ConstantsOf<typeof constants>

interface Scenario extends LeaseScenario {
  readonly duplication?: number
  readonly loss?: number
}

const semaphores = (constants: Constants, { duplication = 0, loss = 0, ...scenario }: Scenario) => {
  const { definition } = semaphore({ ...constants, ...leasing(scenario) })
  return system({ ...definition, network: unordered({ delay: definition.network.delay, duplication, loss }) })
}

/** Safety properties, which hold under all tolerated faults. */
const safety = (system: ReturnType<typeof semaphores>, { permits }: Constants) => ({
  ...permitsHeld(system, permits),
  notOvertaken: notOvertaken(system),
})

/** Adds deadlock freedom and the expected terminal states, for configurations without crash-recovery. */
const allProperties = (system: ReturnType<typeof semaphores>, constants: Constants) => ({
  ...safety(system, constants),
  noDeadlock: noDeadlock(system),
  ...sharedLockWaits(system),
  clientsEnd: endsIn(system, names("c", constants.clients), { phase: "idle", request: constants.requests }),
  serverEnds: endsIn(system, ["server"], { held: [], queue: [] }),
})

/** A run ends only when `c1` has completed all its requests but the last, which it cannot repeat. */
const despiteLoss = (system: ReturnType<typeof semaphores>, { requests }: Constants) => ({
  asksAgain: endsIn(system, ["c1"], { request: requests }),
})

const { again, broken, modelWith, violating } = configurationRows(semaphores, [allProperties, despiteLoss], {})

const leased = modelWith({}, allProperties)

/** Clients and the server crash and recover, and lose the messages that they have not sent yet. */
const crashing = modelWith({ faults: { crashRecovery: 1 } }, safety, sharedLockWaits, { noDeadlock })

const recovers = (process: string): Scenario => ({ faults: { crashRecovery: { total: 1, of: [process] } } })

/** Clients request permits forever. */
const unboundedRequests = (bug: Change = {}) => (constants: Constants): AnyModel => {
  const looping = requestingForever(semaphores(constants, {}), bug)
  return looping.model({ starvationFree: starvationFree(looping) })
}

type ServerState = StateOf<ReturnType<typeof sharedLockServer>>

/** Counts how often the server of one permit has prolonged its lease while another client waited. */
const renewals = ghost({
  of: ["server"],
  schema: Schema.Int,
  initial: 0,
  next: (count, { before, reaction: { commands, state } }: GhostStep<ServerState>) =>
    before.queue.length > 0 && before.held[0]?.client === state.held[0]?.client
      ? count + commands.filter(({ _tag }) => _tag === "SetTimer").length
      : 0,
})

const unsent = mute.receive

/** The clients receive no grant, and keep asking. */
const grantsLost = (change: Change = {}) => (constants: Constants): AnyModel => {
  const { definition } = semaphores(constants, {})
  const cutOff = withBug(definition.processes, { target: "server", change: { receive: unsent, timers: unsent } })
  const { always, model, reachable } = system({
    ...definition,
    processes: withBug(cutOff, { target: "server", change }),
    ghosts: { renewals },
  })
  return model({
    renewedOnce: always(({ renewals }) => renewals.server <= 1),
    mayRenew: reachable(({ renewals }) => renewals.server === 1),
  })
}

const base = { permits: 1, clients: 2, requests: 1 }

/** Every kind of fault after which a client need not ask again, with drifting clocks. */
const faulty: Scenario = {
  clock: DRIFTING,
  duplication: 1,
  faults: { crashStop: { total: 1, of: ["c1", "c2"] }, crashRecovery: 2 },
}

const allFaults = modelWith(faulty, safety, sharedLockWaits, { noDeadlock })

/** The suite `semaphore`. */
export const semaphoreSuite: Suite = suite({
  name: "lock/semaphore",
  page: semaphorePage,
  description: "Clients that acquire permits of a semaphore, with leases",
  source: "Dijkstra, Cooperating sequential processes (1965), and Gray and Cheriton, Leases (1989)",
  constants,
  pairwise,
  // dprint-ignore
  configurations: [
    holds("two-of-three", "No faults; two permits and three clients", {
      constants: { ...base, permits: 2, clients: 3 }, model: leased,
    }),
    holds("one-of-three", "Three clients queue for one permit", { constants: { ...base, clients: 3 }, model: leased }),
    holds("uneven-clocks-2", "One clock runs twice as fast", {
      constants: base, model: modelWith({ clock: DRIFTING }, allProperties),
    }),
    holds("ask-twice-2", "No faults; one permit and two clients", {
      constants: { ...base, requests: 2 }, model: leased,
    }),
    holds("crashes-2", "Any process crashes and recovers", { constants: { ...base, requests: 2 }, model: crashing }),
    holds("nobody-starves-2", "No faults; both clients request repeatedly", {
      constants: base, model: unboundedRequests(),
    }),
    // The permits of crashed clients are returned.
    holds("stops-2", "A client crashes permanently", {
      constants: base, model: modelWith({ faults: { crashStop: { total: 1, of: ["c1", "c2"] } } }, allProperties),
    }),
    holds("lost-message-1", "One client; a message is lost", {
      constants: { ...base, clients: 1, requests: 2 }, model: modelWith({ loss: 1 }, safety, despiteLoss),
    }),
    holds("lost-message-2", "A message is lost", {
      constants: { ...base, requests: 2 }, model: modelWith({ loss: 1 }, safety, sharedLockWaits),
    }),
    holds("grants-lost-2", "Every grant is lost, and the clients retry", {
      constants: { ...base, requests: 3 }, model: grantsLost(),
    }),
    fuzzed("all-faults-5", "Five clients; crashes, recoveries and drifting clocks", {
      constants: { permits: 2, clients: 5, requests: 2 }, model: allFaults, fuzz: { walks: 50, depth: 120 },
      covers: ["queue + sharing + duplication + crashStop + crashRecovery"],
    }),
    fuzzed("loss-and-crashes-5", "Five clients; lost and duplicated messages, and crashes", {
      constants: { permits: 2, clients: 5, requests: 3 },
      model: modelWith({ ...faulty, loss: 2 }, safety, sharedLockWaits), fuzz: { walks: 50, depth: 120 },
      covers: ["queue + sharing + loss + duplication + crashStop + crashRecovery"],
    }),
    // A client is paused, and still believes that it has a permit when it resumes.
    violating("paused", "A client is paused while it has a permit", {
      constants: base, scenario: { faults: { pause: { total: 1, of: ["c1"] } } }, violates: "atMost", steps: 11,
    }),
    violating("lease-too-short", "The lease is one tick too short", {
      constants: base, scenario: { clock: DRIFTING, missing: 1 }, violates: "atMost", steps: 10,
    }),
    broken("sabotage-given-to-all", "The server grants a permit to every requester", {
      constants: base, violates: "atMost", steps: 6,
      target: "server", bug: { receive: { Acquire: (original, state) => original({ ...state, held: [] }) } },
    }),
    broken("sabotage-endless", "A client ignores the end of its term", {
      constants: base, violates: "atMost", steps: 11, target: "c", bug: { timers: { term: (_, state) => next(state) } },
    }),
    broken("sabotage-request-forgotten", "A client does not persist its last request number", {
      constants: { ...base, requests: 2 }, scenario: recovers("c1"), violates: "atMost", steps: 13,
      target: "c", bug: { forgets: ["request"] },
    }),
    broken("sabotage-grants-forgotten", "The server does not persist its grants", {
      constants: base, scenario: recovers("server"), violates: "atMost", steps: 8,
      target: "server", bug: { forgets: ["held", "queue"] },
    }),
    // The server persists a grant, crashes before sending it, and does not resend it after the restart.
    broken("sabotage-grant-not-repeated", "The server does not resend its grants after a restart", {
      constants: base, scenario: recovers("server"), violates: "noDeadlock", steps: 12,
      target: "server", bug: { restart: (original) => without(original(), ({ _tag }) => _tag === "Send") },
    }),
    broken("sabotage-asks-once", "A waiting client cannot repeat its request", {
      constants: { ...base, clients: 1, requests: 2 }, scenario: { loss: 1 }, violates: "asksAgain", steps: 2,
      target: "c", bug: { inputs: { acquire: (original, { phase }) => phase === "waiting" ? ignore : original() } },
    }),
    violated("sabotage-renewed-forever", "Each repeated request renews its lease, although others wait", {
      constants: { ...base, requests: 3 }, violates: "renewedOnce", steps: 8,
      model: grantsLost({
        receive: {
          Acquire: (original, state: ServerState) =>
            original({ ...state, held: state.held.map(Struct.omit(["isRenewed"])) }),
        },
      }),
    }),
    broken("sabotage-endless-lease", "The server never expires a lease", {
      constants: base, scenario: { faults: { crashStop: { total: 1, of: ["c1"] } } }, violates: "noDeadlock", steps: 9,
      target: "server", bug: { timers: (_, state) => next(state) },
    }),
    broken("sabotage-stale-request", "The server treats a request from before a client's crash as a newer one", {
      constants: { ...base, requests: 2 }, scenario: recovers("c1"), violates: "atMost", steps: 10, target: "server",
      bug: {
        receive: {
          Acquire: (original, state: ServerState, { request }, { from }) =>
            original({ ...state, held: state.held.filter((one) => one.client !== from || one.request <= request) }),
        },
      },
    }),
    broken("sabotage-duplicate-ends-lease", "A duplicated request ends the lease of its first copy", {
      constants: base, scenario: { duplication: 1 }, violates: "atMost", steps: 7,
      target: "server", bug: everyRequestIsNew,
    }),
    broken("sabotage-last-first", "The server serves the queue in LIFO order", {
      constants: { ...base, clients: 3 }, violates: "notOvertaken", steps: 9, target: "server",
      bug: { receive: { Release: (original, state) => original({ ...state, queue: state.queue.toReversed() }) } },
    }),
    again("sabotage-given-to-all-3", "The server ignores the holders of its two permits", {
      repeats: "sabotage-given-to-all", constants: { permits: 2, clients: 3 }, violates: "atMost", steps: 9,
    }),
    again("sabotage-endless-lease-stays-held", "The lease of a crashed client never ends, so its permit stays held", {
      repeats: "sabotage-endless-lease", violates: "serverEnds", steps: 9,
    }),
    again(
      "sabotage-endless-lease-unfinished",
      "The lease of a crashed client never ends, so the other client never finishes",
      { repeats: "sabotage-endless-lease", violates: "clientsEnd", steps: 9 },
    ),
    violated("sabotage-queue-dropped", "A release empties the queue", {
      constants: base, violates: "starvationFree", steps: 7,
      model: unboundedRequests({ receive: { Release: (original, state) => original({ ...state, queue: [] }) } }),
    }),
  ],
})
