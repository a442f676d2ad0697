/**
 * The suite for the lease with a fencing token. With fencing, the resource is used exclusively under all faults. The
 * lease alone is unsafe under pauses and message delays.
 *
 * @module
 */
import {
  becomesFree,
  exclusiveAtResource,
  fencedLeaseWaits,
  fencingTokens,
  holdersOwn,
  mutualExclusion,
  noDeadlock,
  noLostUpdate,
  onlyTheOwnerReleases,
  tokensGranted,
  withReaders,
  withReleases,
  withSections,
} from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { type Faults, names, type Properties, type Ticks, unordered } from "../../../src/index.ts"
import { fencedLease, type Fencing, minLease } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { mute, next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { fencedLeasePage } from "./fenced-lease.page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  term: atLeast(1, "ticks for which a client relies on its lease"),
  requests: atLeast(1, "requests per client"),
}

type Constants = ConstantsOf<typeof constants>

/** The fencing mode and faults of a configuration. `lease` defaults to the minimum safe length. */
interface Scenario extends Timing {
  readonly fencing: Fencing
  readonly faults?: Faults
  readonly loss?: number
  readonly delay?: Ticks
  readonly lease?: number
}

/** Message delay of at most one tick. */
const WITHIN_A_TICK: Ticks = { min: 0, max: 1 }

/** Clocks do not drift. Message delay is unbounded unless `delay` is set. */
const leases = (
  { clients, requests, term }: Constants,
  { delay, faults = {}, fencing, lease = minLease(term, {}), loss = 0 }: Scenario,
) =>
  withReaders(withSections(withReleases(fencedLease({
    clients,
    lease: { term, lease, mayOverlap: true },
    fencing,
    requests,
    network: unordered<Ticks | undefined>({ loss, delay }),
    clock: {},
    faults,
  }))))

type Leases = ReturnType<typeof leases>

/** The properties that hold regardless of clocks and pauses. */
const resourceProperties = (system: Leases, { clients, requests }: Constants): Properties => {
  const { exclusive: _, ...mayHold } = mutualExclusion(system)
  return {
    ...mayHold,
    ...fencingTokens(system),
    exclusiveAtResource: exclusiveAtResource(system),
    noLostUpdate: noLostUpdate(system),
    onlyTheOwnerReleases: onlyTheOwnerReleases(system),
    noDeadlock: noDeadlock(system),
    becomesFree: becomesFree(system),
    ...fencedLeaseWaits(system),
    ...tokensGranted(system, names("c", clients), requests),
    clientsEnd: endsIn(system, names("c", clients), { requests, phase: "idle", token: 0 }),
    mayBeWrittenByAll: system.reachable((s) => s.value.resource === lockClients(system)),
  }
}

const lockClients = ({ definition }: Leases): number => definition.processes.length - 2

/** Adds mutual exclusion among the clients to `resourceProperties`. */
const all = (system: Leases, constants: Constants): Properties => ({
  ...mutualExclusion(system),
  ...resourceProperties(system, constants),
  holdersOwn: holdersOwn(system),
})

/** A witness of a `Released` response with this value of `wasOwner`. */
const released = (wasOwner: boolean) => ({ reachable }: Leases) =>
  reachable((s) => s.network.some({ _tag: "Envelope", message: { _tag: "Released", wasOwner } }))

/** Every client that holds or requests the lock has a request or response in flight. */
const answered = (system: Leases, { clients }: Constants) => ({
  answered: system.always(
    { client: names("c", clients) },
    ({ network, phase }, { client }) =>
      phase[client] === "idle" || network.some({ _tag: "Envelope", from: client }) ||
      network.some({ _tag: "Envelope", to: client }),
  ),
})

const { again, broken, modelWith, violating } = configurationRows(leases, [all, answered], { fencing: "all" })

/** No faults, but unbounded message delay. */
const slow = modelWith({ fencing: "all" }, all, answered, {
  mayReleaseInTime: released(true),
  mayReleaseLate: released(false),
})

/** A client is paused, at any moment and for any time. */
const pause: Scenario = { fencing: "all", faults: { pause: { total: 1, of: ["c1"] } } }

/** Messages arrive within a tick, and the lease outlasts every message that a client sends during its term. */
const bounded = (fencing: Fencing) => ({ term }: Constants): Scenario => ({
  fencing,
  delay: WITHIN_A_TICK,
  lease: minLease(term, {}) + 1,
})

/** A client pause is the only fault, and message delay is bounded. */
const pauseOnly = (fencing: Fencing) => (constants: Constants): Scenario => ({
  ...pause,
  ...bounded(fencing)(constants),
})

const recovers = (process: string): Scenario => ({
  fencing: "all",
  faults: { crashRecovery: { total: 1, of: [process] } },
})

const base = { clients: 2, term: 1, requests: 1 }

/** Every kind of fault. Two clients can believe that they hold the lease, but the resource accepts only one. */
const allFaults = modelWith({ fencing: "all", loss: 1, faults: { crashRecovery: 1, pause: 1 } }, resourceProperties)

/** The suite `lock/fenced-lease`. */
export const fencedLeaseSuite: Suite = suite({
  name: "lock/fenced-lease",
  page: fencedLeasePage,
  aliases: ["fenced-lease"],
  description: "A lease with a fencing token, with and without a resource that checks it",
  source: "Kleppmann, How to do distributed locking (2016), and Burrows, The Chubby lock service (2006)",
  constants,
  unreachable: {
    timeoutAndCrash: "no timer sends a message, so there is no step to interrupt",
    "c1 receives Released": "a client ignores the response to its release",
    "c2 receives Released": "a client ignores the response to its release",
  },
  pairwise: { progress: (before, after) => after.value.resource > before.value.resource },
  configurations: [
    holds("asks-again-1", { ...base, clients: 1, requests: 2 }, slow),
    holds("slow-2", base, slow),
    holds("loses-2", base, modelWith({ fencing: "all", loss: 1 }, all)),
    // A client, the server or the resource crashes and recovers.
    holds("crashes-2", base, modelWith({ fencing: "all", faults: { crashRecovery: 1 } }, all)),
    holds("paused-2", base, modelWith(pause, resourceProperties)),
    // The resource checks no tokens, or only those of writes. That is safe here, because no client is paused and the
    // lease covers every message delay.
    holds("nobody-paused-2", base, modelWith(bounded("none"), all, answered)),
    holds("nobody-paused-writes-2", base, modelWith(bounded("writes"), all, answered)),
    // With a pause added, only the token keeps the resource safe.
    holds("paused-prompt-2", base, modelWith(pauseOnly("all"), resourceProperties)),
    // The lease is far too short. Safety does not depend on knowing when it ends.
    holds("too-short-2", { ...base, term: 2 }, modelWith({ fencing: "all", lease: 1 }, resourceProperties)),
    fuzzed("all-faults-5", { ...base, clients: 5, term: 2 }, omitting(allFaults, "mayBeWrittenByAll", "mayGrantAll"), {
      walks: 100,
      depth: 120,
    }, "loss + crashRecovery + pause"),
    // A paused client still believes that it holds the lock, so there are two holders, with or without fencing.
    violating("two-holders-2", base, "exclusive", 10, pause),
    // The resource checks no tokens, so a client writes stale data after a pause.
    violating("stale-write-2", base, "exclusiveAtResource", 16, pauseOnly("none")),
    // The resource checks no tokens, and the paused client overwrites the other client's update.
    violating("lost-update-2", base, "noLostUpdate", 18, pauseOnly("none")),
    // No client is paused and all stop in time, but a delayed write arrives after the lease has expired.
    violating("slow-write-2", { ...base, requests: 2 }, "exclusiveAtResource", 14, {
      fencing: "none",
      delay: WITHIN_A_TICK,
    }),
    // The resource checks only the tokens of writes. It accepts a stale write after the next holder has read, and that
    // holder overwrites it.
    violating("reads-unfenced-2", base, "noLostUpdate", 18, pauseOnly("writes")),
    // The server does not persist the last token that it issued.
    broken("sabotage-server-forgets", base, "tokensIncrease", 2, "server", { forgets: ["token"] }, recovers("server")),
    // The resource does not persist the highest token that it has seen.
    broken(
      "sabotage-resource-forgets",
      base,
      "tokensAreRemembered",
      5,
      "resource",
      { forgets: ["token"] },
      recovers("resource"),
    ),
    // The resource stores the latest token instead of the highest.
    broken("sabotage-last-token", { ...base, requests: 2 }, "exclusiveAtResource", 14, "resource", {
      receive: { Write: (original, state) => original({ ...state, token: 0 }) },
    }, { fencing: "all", delay: WITHIN_A_TICK }),
    // The server accepts a release with an outdated token.
    broken("sabotage-released-by-anybody", base, "onlyTheOwnerReleases", 13, "server", {
      receive: { Release: (original, state, { token }, { from }) => original({ ...state, owner: from, token }) },
    }),
    // The lock never expires, so a crashed client keeps it.
    broken("sabotage-no-lease", base, "becomesFree", 9, "server", {
      timers: { expire: (_, state) => next(state) },
    }, recovers("c1")),
    // A client's term never ends, so it waits forever after a lost message.
    broken("sabotage-deaf", base, "noDeadlock", 10, "c", {
      timers: { end: (_, state) => next(state) },
    }, { fencing: "all", loss: 1 }),
    // Any client can release the lock, so its holder no longer owns it.
    again("sabotage-released-by-anybody-disowns", "sabotage-released-by-anybody", {}, "holdersOwn", 14),
    // A client ignores a response, and never finishes.
    again("sabotage-deaf-unfinished", "sabotage-deaf", {}, "clientsEnd", 10),
    // The server handles requests, but does not respond.
    broken("sabotage-mute-server", base, "answered", 2, "server", mute),
  ],
})
