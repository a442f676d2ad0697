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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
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
  description: "A lease with a fencing token, with and without a resource that checks it",
  source: "Kleppmann, How to do distributed locking (2016), and Burrows, The Chubby lock service (2006)",
  constants,
  unreachable: {
    timeoutAndCrash: "no timer sends a message, so there is no step to interrupt",
    "c1 receives Released": "a client ignores the response to its release",
    "c2 receives Released": "a client ignores the response to its release",
  },
  pairwise: { progress: (before, after) => after.value.resource > before.value.resource },
  // dprint-ignore
  configurations: [
    holds("asks-again-1", "One client makes two requests", {
      constants: { ...base, clients: 1, requests: 2 }, model: slow,
    }),
    holds("slow-2", "Delayed messages", { constants: base, model: slow }),
    holds("loses-2", "A message is lost", { constants: base, model: modelWith({ fencing: "all", loss: 1 }, all) }),
    holds("crashes-2", "Any process crashes and recovers", {
      constants: base, model: modelWith({ fencing: "all", faults: { crashRecovery: 1 } }, all),
    }),
    holds("paused-2", "A client is paused", { constants: base, model: modelWith(pause, resourceProperties) }),
    // The resource checks no tokens, or only those of writes. That is safe here, because no client is paused and the
    // lease covers every message delay.
    holds("nobody-paused-2", "No faults; the resource checks no tokens", {
      constants: base, model: modelWith(bounded("none"), all, answered),
    }),
    holds("nobody-paused-writes-2", "No faults; the resource checks only writes", {
      constants: base, model: modelWith(bounded("writes"), all, answered),
    }),
    // With a pause added, only the token keeps the resource safe.
    holds("paused-prompt-2", "A client is paused; bounded message delay", {
      constants: base, model: modelWith(pauseOnly("all"), resourceProperties),
    }),
    holds("too-short-2", "The lease is far too short", {
      // Safety does not depend on knowing when it ends.
      constants: { ...base, term: 2 }, model: modelWith({ fencing: "all", lease: 1 }, resourceProperties),
    }),
    fuzzed("all-faults-5", "Five clients under every kind of fault", {
      constants: { ...base, clients: 5, term: 2 }, model: omitting(allFaults, "mayBeWrittenByAll", "mayGrantAll"),
      fuzz: { walks: 100, depth: 120 }, covers: ["loss + crashRecovery + pause"],
    }),
    // A paused client still believes that it holds the lock, so there are two holders, with or without fencing.
    violating("two-holders-2", "A client is paused while it holds the lock", {
      constants: base, scenario: pause, violates: "exclusive", steps: 10,
    }),
    violating("stale-write-2", "The resource checks no tokens, so a client writes stale data after a pause", {
      constants: base, scenario: pauseOnly("none"), violates: "exclusiveAtResource", steps: 16, kind: "flawed",
    }),
    // The resource checks no tokens, and the paused client overwrites the other client's update.
    violating("lost-update-2", "A client is paused, and the resource checks no tokens", {
      constants: base, scenario: pauseOnly("none"), violates: "noLostUpdate", steps: 18,
    }),
    violating(
      "slow-write-2",
      "No client is paused and all stop in time, but a delayed write arrives after the lease has expired",
      {
        constants: { ...base, requests: 2 }, scenario: { fencing: "none", delay: WITHIN_A_TICK },
        violates: "exclusiveAtResource", steps: 14, kind: "flawed",
      },
    ),
    // The resource checks only the tokens of writes. It accepts a stale write after the next holder has read, and that
    // holder overwrites it.
    violating("reads-unfenced-2", "Only writes are checked", {
      constants: base, scenario: pauseOnly("writes"), violates: "noLostUpdate", steps: 18,
    }),
    broken("sabotage-server-forgets", "The server does not persist the last token that it issued", {
      constants: base, scenario: recovers("server"), violates: "tokensIncrease", steps: 2,
      target: "server", bug: { forgets: ["token"] },
    }),
    broken("sabotage-resource-forgets", "The resource does not persist the highest token that it has seen", {
      constants: base, scenario: recovers("resource"), violates: "tokensAreRemembered", steps: 5,
      target: "resource", bug: { forgets: ["token"] },
    }),
    broken("sabotage-last-token", "The resource stores the latest token instead of the highest", {
      constants: { ...base, requests: 2 }, scenario: { fencing: "all", delay: WITHIN_A_TICK },
      violates: "exclusiveAtResource", steps: 14,
      target: "resource", bug: { receive: { Write: (original, state) => original({ ...state, token: 0 }) } },
    }),
    broken("sabotage-released-by-anybody", "The server accepts a release with an outdated token", {
      constants: base, violates: "onlyTheOwnerReleases", steps: 13, target: "server",
      bug: {
        receive: { Release: (original, state, { token }, { from }) => original({ ...state, owner: from, token }) },
      },
    }),
    broken("sabotage-no-lease", "The lock never expires, so a crashed client keeps it", {
      constants: base, scenario: recovers("c1"), violates: "becomesFree", steps: 9,
      target: "server", bug: { timers: { expire: (_, state) => next(state) } },
    }),
    broken("sabotage-deaf", "A client's term never ends, so it waits forever after a lost message", {
      constants: base, scenario: { fencing: "all", loss: 1 }, violates: "noDeadlock", steps: 10,
      target: "c", bug: { timers: { end: (_, state) => next(state) } },
    }),
    again("sabotage-released-by-anybody-disowns", "Any client can release the lock, so its holder no longer owns it", {
      repeats: "sabotage-released-by-anybody", violates: "holdersOwn", steps: 14,
    }),
    again("sabotage-deaf-unfinished", "A client's term never ends, so it never finishes", {
      repeats: "sabotage-deaf", violates: "clientsEnd", steps: 10,
    }),
    broken("sabotage-mute-server", "The server handles requests, but does not respond", {
      constants: base, violates: "answered", steps: 2, target: "server", bug: mute,
    }),
  ],
})
