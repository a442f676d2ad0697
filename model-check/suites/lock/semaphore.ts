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
import { fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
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
  aliases: ["semaphore"],
  description: "Clients that acquire permits of a semaphore, with leases",
  source: "Dijkstra, Cooperating sequential processes (1965), and Gray and Cheriton, Leases (1989)",
  constants,
  pairwise,
  configurations: [
    holds("two-of-three", { ...base, permits: 2, clients: 3 }, leased),
    holds("one-of-three", { ...base, clients: 3 }, leased),
    holds("uneven-clocks-2", base, modelWith({ clock: DRIFTING }, allProperties)),
    holds("ask-twice-2", { ...base, requests: 2 }, leased),
    holds("crashes-2", { ...base, requests: 2 }, crashing),
    holds("nobody-starves-2", base, unboundedRequests()),
    // The permits of crashed clients are returned.
    holds("stops-2", base, modelWith({ faults: { crashStop: { total: 1, of: ["c1", "c2"] } } }, allProperties)),
    holds("lost-message-1", { ...base, clients: 1, requests: 2 }, modelWith({ loss: 1 }, safety, despiteLoss)),
    holds("lost-message-2", { ...base, requests: 2 }, modelWith({ loss: 1 }, safety, sharedLockWaits)),
    holds("grants-lost-2", { ...base, requests: 3 }, grantsLost()),
    fuzzed(
      "all-faults-5",
      { permits: 2, clients: 5, requests: 2 },
      allFaults,
      { walks: 50, depth: 120 },
      "queue + sharing + duplication + crashStop + crashRecovery",
    ),
    fuzzed(
      "loss-and-crashes-5",
      { permits: 2, clients: 5, requests: 3 },
      modelWith({ ...faulty, loss: 2 }, safety, sharedLockWaits),
      { walks: 50, depth: 120 },
      "queue + sharing + loss + duplication + crashStop + crashRecovery",
    ),
    // A client is paused, and still believes that it has a permit when it resumes.
    violating("paused", base, "atMost", 11, { faults: { pause: { total: 1, of: ["c1"] } } }),
    violating("lease-too-short", base, "atMost", 10, { clock: DRIFTING, missing: 1 }),
    // The server grants a permit to every requester.
    broken("sabotage-given-to-all", base, "atMost", 6, "server", {
      receive: { Acquire: (original, state) => original({ ...state, held: [] }) },
    }),
    // A client ignores the end of its term.
    broken("sabotage-endless", base, "atMost", 11, "c", { timers: { term: (_, state) => next(state) } }),
    // A client does not persist its last request number.
    broken(
      "sabotage-request-forgotten",
      { ...base, requests: 2 },
      "atMost",
      13,
      "c",
      { forgets: ["request"] },
      recovers("c1"),
    ),
    // The server does not persist its grants.
    broken(
      "sabotage-grants-forgotten",
      base,
      "atMost",
      8,
      "server",
      { forgets: ["held", "queue"] },
      recovers("server"),
    ),
    // The server persists a grant, crashes before sending it, and does not resend it after the restart.
    broken("sabotage-grant-not-repeated", base, "noDeadlock", 12, "server", {
      restart: (original) => without(original(), ({ _tag }) => _tag === "Send"),
    }, recovers("server")),
    // A waiting client cannot repeat its request.
    broken("sabotage-asks-once", { ...base, clients: 1, requests: 2 }, "asksAgain", 2, "c", {
      inputs: { acquire: (original, { phase }) => phase === "waiting" ? ignore : original() },
    }, { loss: 1 }),
    // Each repeated request renews its lease, although others wait.
    violated(
      "sabotage-renewed-forever",
      { ...base, requests: 3 },
      grantsLost({
        receive: {
          Acquire: (original, state: ServerState) =>
            original({ ...state, held: state.held.map(Struct.omit(["isRenewed"])) }),
        },
      }),
      "renewedOnce",
      8,
    ),
    // The server never expires a lease.
    broken("sabotage-endless-lease", base, "noDeadlock", 9, "server", {
      timers: (_, state) => next(state),
    }, { faults: { crashStop: { total: 1, of: ["c1"] } } }),
    // The server treats a request from before a client's crash as a newer one.
    broken("sabotage-stale-request", { ...base, requests: 2 }, "atMost", 10, "server", {
      receive: {
        Acquire: (original, state: ServerState, { request }, { from }) =>
          original({ ...state, held: state.held.filter((one) => one.client !== from || one.request <= request) }),
      },
    }, recovers("c1")),
    // A duplicated request ends the lease of its first copy.
    broken("sabotage-duplicate-ends-lease", base, "atMost", 7, "server", everyRequestIsNew, { duplication: 1 }),
    // The server serves the queue in LIFO order.
    broken("sabotage-last-first", { ...base, clients: 3 }, "notOvertaken", 9, "server", {
      receive: { Release: (original, state) => original({ ...state, queue: state.queue.toReversed() }) },
    }),
    // The server ignores the holders of its two permits.
    again("sabotage-given-to-all-3", "sabotage-given-to-all", { permits: 2, clients: 3 }, "atMost", 9),
    // The lease of a crashed client never ends, so its permit stays held.
    again("sabotage-endless-lease-stays-held", "sabotage-endless-lease", {}, "serverEnds", 9),
    // The lease of a crashed client never ends, so the other client never finishes.
    again("sabotage-endless-lease-unfinished", "sabotage-endless-lease", {}, "clientsEnd", 9),
    // A release empties the queue.
    violated(
      "sabotage-queue-dropped",
      base,
      unboundedRequests({ receive: { Release: (original, state) => original({ ...state, queue: [] }) } }),
      "starvationFree",
      7,
    ),
  ],
})
