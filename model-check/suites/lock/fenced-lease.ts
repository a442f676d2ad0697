/**
 * The lease with a fencing token: what the resource does is exclusive whatever happens. The lease alone is unsafe under a pause, and with
 * slow messages.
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
import { fencedLease, type Fencing, leastLease } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { next } from "../sabotage.ts"
import { fencedLeasePage } from "./fenced-lease/page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  term: atLeast(1, "ticks for which a client relies on its lease"),
  requests: atLeast(1, "requests of each client"),
}

type Constants = ConstantsOf<typeof constants>

/** What may go wrong. The lease is as short as it may be, unless it is given. */
interface Circumstances extends Timing {
  readonly fencing: Fencing
  readonly faults?: Faults
  readonly loss?: number
  readonly delay?: Ticks
  readonly lease?: number
}

/** A message takes no longer than that. */
const WITHIN_A_TICK: Ticks = { min: 0, max: 1 }

/** Clocks are right. Messages take any time, unless their delay is given. */
const leases = (
  { clients, requests, term }: Constants,
  { delay, faults = {}, fencing, lease = leastLease(term, {}), loss = 0 }: Circumstances,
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

/** What holds whatever clocks show, and whoever is paused. */
const atTheResource = (system: Leases, { clients, requests }: Constants): Properties => {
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

/** The same, and exclusion at the lock. */
const all = (system: Leases, constants: Constants): Properties => ({
  ...mutualExclusion(system),
  ...atTheResource(system, constants),
  holdersOwn: holdersOwn(system),
})

/** Somebody may be told that it was still the owner when it released the lock, or was no longer. */
const released = (wasOwner: boolean) => ({ reachable }: Leases) =>
  reachable((s) => s.network.some({ _tag: "Envelope", message: { _tag: "Released", wasOwner } }))

/** Whoever uses the lock, or asks for it, is being answered: by the server, or by the resource. */
const answered = (system: Leases, { clients }: Constants) => ({
  answered: system.always(
    { client: names("c", clients) },
    ({ network, phase }, { client }) =>
      phase[client] === "idle" || network.some({ _tag: "Envelope", from: client }) ||
      network.some({ _tag: "Envelope", to: client }),
  ),
})

const { broken, claiming, violating } = claims(leases, [all], { fencing: "all" })

/** Nothing goes wrong, but messages may be slow. */
const slow = claiming({ fencing: "all" }, all, answered, {
  mayReleaseInTime: released(true),
  mayReleaseLate: released(false),
})

/** A client is paused, at any moment and for any time. */
const pause: Circumstances = { fencing: "all", faults: { pause: { total: 1, of: ["c1"] } } }

/** All messages arrive within a tick, and the lease is so long that what a client has sent before the end of its term arrives in time. */
const bounded = (fencing: Fencing) => ({ term }: Constants): Circumstances => ({
  fencing,
  delay: WITHIN_A_TICK,
  lease: leastLease(term, {}) + 1,
})

/** A client is paused, and that is all. */
const pausedAlone = (fencing: Fencing) => (constants: Constants): Circumstances => ({
  ...pause,
  ...bounded(fencing)(constants),
})

const recovers = (process: string): Circumstances => ({
  fencing: "all",
  faults: { crashRecovery: { total: 1, of: [process] } },
})

const base = { clients: 2, term: 1, requests: 1 }

/** The suite `lock/fenced-lease`. */
export const fencedLeaseSuite: Suite = suite({
  name: "lock/fenced-lease",
  page: fencedLeasePage,
  aliases: ["fenced-lease"],
  description: "A lease with a fencing token, and a resource that checks it, or not",
  source: "Kleppmann, How to do distributed locking (2016), and Burrows, The Chubby lock service (2006)",
  constants,
  unreachable: {
    timeoutAndCrash: "when a timer fires, nothing is sent, so there is no middle of that step",
    "c1 receives Released": "who has released the lock does not listen",
    "c2 receives Released": "who has released the lock does not listen",
  },
  configurations: [
    holds("asks-again-1", { ...base, clients: 1, requests: 2 }, slow, 1045, 2705, 23),
    holds("slow-2", base, slow, 2100, 5520, 23),
    holds("loses-2", base, claiming({ fencing: "all", loss: 1 }, all), 3576, 11560, 23),
    // A process crashes, and comes back: a client, the server or the resource.
    holds("crashes-2", base, claiming({ fencing: "all", faults: { crashRecovery: 1 } }, all), 11632, 46825, 25),
    holds("paused-2", base, claiming(pause, atTheResource), 7332, 23019, 25),
    // The resource checks no token, or those of writes, and that is safe: nobody is paused, and no message is slower than the lease allows for.
    holds("nobody-paused-2", base, claiming(bounded("none"), all, answered), 1764, 4045, 21),
    holds("nobody-paused-writes-2", base, claiming(bounded("writes"), all, answered), 1766, 4047, 21),
    // The same with a pause: only the token helps.
    holds("paused-prompt-2", base, claiming(pausedAlone("all"), atTheResource), 7820, 21386, 26),
    // The lease is far too short: nobody needs to know when it ends.
    holds("too-short-2", { ...base, term: 2 }, claiming({ fencing: "all", lease: 1 }, atTheResource), 3883, 11375, 21),
    // A client is paused, and believes what it has believed before: two believe that they hold the lock, fenced or not.
    violating("two-holders-2", base, "exclusive", 10, pause),
    // The resource checks no token: a client that was paused writes what is long stale.
    violating("stale-write-2", base, "exclusiveAtResource", 16, pausedAlone("none")),
    // The same, and what the other client has written is lost.
    violating("lost-update-2", base, "noLostUpdate", 18, pausedAlone("none")),
    // Nobody is paused, and all clients stop in time. But a write is slow, and arrives when the lease has ended.
    violating("slow-write-2", { ...base, requests: 2 }, "exclusiveAtResource", 14, {
      fencing: "none",
      delay: WITHIN_A_TICK,
    }),
    // The resource checks the tokens of writes alone. The next holder has read, and overwrites a stale write that was accepted since.
    violating("reads-unfenced-2", base, "noLostUpdate", 18, pausedAlone("writes")),
    // The server forgets in a crash which token it has given last.
    broken("sabotage-server-forgets", base, "tokensIncrease", 2, "server", { forgets: ["token"] }, recovers("server")),
    // The resource forgets in a crash which token it has seen.
    broken(
      "sabotage-resource-forgets",
      base,
      "tokensAreRemembered",
      5,
      "resource",
      { forgets: ["token"] },
      recovers("resource"),
    ),
    // The resource takes the token of the last request for the greatest.
    broken("sabotage-last-token", { ...base, requests: 2 }, "exclusiveAtResource", 14, "resource", {
      receive: { Write: (usual, state) => usual({ ...state, token: 0 }) },
    }, { fencing: "all", delay: WITHIN_A_TICK }),
    // A token of another time is enough to release the lock.
    broken("sabotage-released-by-anybody", base, "onlyTheOwnerReleases", 13, "server", {
      receive: { Release: (usual, state, { token }, { from }) => usual({ ...state, owner: from, token }) },
    }),
    // The lock has no lease: it stays with who has crashed.
    broken("sabotage-no-lease", base, "becomesFree", 9, "server", {
      timers: { expire: (_, state) => next(state) },
    }, recovers("c1")),
    // A client that is told that its token is stale goes on to wait, and its term has no end.
    broken("sabotage-deaf", base, "noDeadlock", 10, "c", {
      timers: { end: (_, state) => next(state) },
    }, { fencing: "all", loss: 1 }),
  ],
})
