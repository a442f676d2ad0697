/**
 * The suite for the pessimistic lock. It is exclusive under any network fault or crash, provided that clock drift is
 * bounded and no holder is paused. Seeded bugs follow.
 *
 * @module
 */
import {
  becomesFree,
  extensionsKeepTheOwner,
  holdersOwn,
  mutualExclusion,
  noDeadlock,
  noHolderPaused,
  onlyTheOwnerReleases,
  pessimisticLockWaits,
  starvationFree,
  waitersHaveMessageInFlight,
  withExtensions,
  withReleases,
} from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { type AnyModel, type Clock, type Faults, fifo, names, type Properties, unordered } from "../../../src/index.ts"
import { minLease, pessimisticLock } from "../../../src/lock/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, fuzzed, holds, type Row, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, becomes, somewhere } from "../progress.ts"
import { afterEachStep, due, mute, next, sabotaged, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { pessimisticLockPage } from "./pessimistic-lock.page.ts"
import { keepsLock, renewingLock } from "./pessimistic-lock/renewal.ts"
import {
  pessimisticLockClientSabotage as clientSabotage,
  pessimisticLockSabotage as sabotage,
} from "./pessimistic-lock/sabotage.ts"

const constants = {
  clients: atLeast(1, "clients"),
  term: atLeast(1, "ticks for which a client relies on its lease"),
  requests: atLeast(1, "requests per client"),
  extensions: atLeast(0, "extensions of each lease"),
}

type Constants = ConstantsOf<typeof constants>

/** The clocks and faults of a configuration. `missing` is the number of ticks by which the lease is too short. */
interface Scenario extends Timing {
  readonly clock?: Clock
  readonly faults?: Faults
  readonly loss?: number
  readonly duplication?: number
  readonly missing?: number
}

/** Message delay is unbounded. The lease has the minimum safe length, less `missing`. */
const locks = (
  { clients, extensions, requests, term }: Constants,
  { clock = {}, duplication = 0, faults = {}, loss = 0, missing = 0 }: Scenario,
) =>
  withExtensions(withReleases(pessimisticLock({
    clients,
    lease: { term, lease: minLease(term, clock) - missing, mayOverlap: true },
    requests,
    extensions,
    network: unordered({ loss, duplication }),
    clock,
    faults,
  })))

/** The properties that hold under every fault except pauses. */
const allProperties = (system: ReturnType<typeof locks>, { clients, requests }: Constants): Properties => ({
  ...mutualExclusion(system),
  holdersOwn: holdersOwn(system),
  onlyTheOwnerReleases: onlyTheOwnerReleases(system),
  extensionsKeepTheOwner: extensionsKeepTheOwner(system),
  noDeadlock: noDeadlock(system),
  becomesFree: becomesFree(system),
  ...pessimisticLockWaits(system),
  clientsEnd: endsIn(system, names("c", clients), { requests, phase: "idle", extension: 0, asked: 0 }),
  serverEnds: endsIn(system, ["server"], { owner: null, request: 0 }),
})

const { again, broken, modelWith, violating } = configurationRows(locks, [allProperties, {
  answersAreDue: waitersHaveMessageInFlight,
}], {})

/** No faults, but unbounded message delay. */
const slow = modelWith({}, allProperties, { answersAreDue: waitersHaveMessageInFlight })

const clientCrashes: Scenario = { faults: { crashRecovery: { total: 1, of: ["c1"] } } }
/** A client crashes permanently, and its lock still becomes free. */
const clientStops: Scenario = { faults: { crashStop: { total: 1, of: ["c1"] } } }
const serverCrashes: Scenario = { faults: { crashRecovery: { total: 1, of: ["server"] } } }
const clientPauses: Scenario = { faults: { pause: { total: 1, of: ["c1"] } } }

/** Clock rates differ by up to a factor of two, and timers may be late. */
const clockDrift: Scenario = { clock: { rate: { min: 1, max: 2 }, late: 1 } }

/** A client is paused. The server's guarantees still hold. */
const pausedClient = modelWith({ faults: { pause: { total: 1, of: ["c1", "c2"] } } }, (system, constants) => {
  const { exclusive: _exclusive, holdersOwn: _holdersOwn, ...others } = allProperties(system, constants)
  return others
})

/** Allows pauses only before a client holds the lock. Its clock check then detects a stale grant. */
const pausedBeforeHolding = ({ model, ...row }: Row<Constants>): Row<Constants> => ({
  ...row,
  model: (constants) => ({ ...model(constants), constraint: noHolderPaused(locks(constants, {})) }),
})

/**
 * Clients retry after every rejection, so one may always lose the race. Request numbers are reused to keep the state
 * space finite, which is sound on FIFO channels.
 */
const starves = (constants: Constants): AnyModel => {
  const { term, ...sizes } = constants
  const { definition } = pessimisticLock({
    ...sizes,
    lease: { term, lease: minLease(term, {}) },
    network: fifo({ delay: { min: 1, max: 1 } }),
    clock: {},
  })
  const reusingNumbers = afterEachStep((state) => next(state.phase === "idle" ? { ...state, requests: 0 } : state))
  const system = sabotaged({ definition }, "asked for again and again", (process, name) =>
    name === "server"
      ? process
      : reusingNumbers({ ...process, inputs: { ...process.inputs, acquire: due(process.inputs["acquire"]) } }))
  return system.model({ starvationFree: starvationFree(system) })
}

/** The holder extends periodically. One message is lost, and the others take at most a tick. */
const renewing = (resendsExtend: boolean) => (constants: Constants): AnyModel => {
  const network = unordered({ loss: 1, delay: { min: 0, max: 1 } })
  const system = renewingLock({ ...constants, resendsExtend, network })
  return system.model({ ...mutualExclusion(system), ...keepsLock(system, constants.extensions) })
}
const watchdog = { clients: 1, term: 11, requests: 1, extensions: 3 }

const base = { clients: 2, term: 1, requests: 1, extensions: 0 }
const extending = { ...base, extensions: 1 }

/** Every kind of fault that the lock tolerates, with drifting clocks. */
const allFaults = modelWith(({ clients }) => ({
  ...clockDrift,
  loss: 1,
  duplication: 1,
  faults: { crashStop: { total: 1, of: names("c", clients) }, crashRecovery: 2 },
}), allProperties)

const isExtending = ({ extension }: AnyState): boolean => extension > 0

/** The suite `lock/pessimistic-lock`. */
export const pessimisticLockSuite: Suite = suite({
  name: "lock/pessimistic-lock",
  page: pessimisticLockPage,
  aliases: ["pessimistic-lock"],
  description: "A lock with an owner token and a lease, whose clients track its expiry",
  source: "the documentation of Redis, Distributed Locks with Redis, and Gray and Cheriton, Leases (1989)",
  constants,
  unreachable: {
    "c1 receives Released": "a client ignores the response to its release",
    "c2 receives Released": "a client ignores the response to its release",
  },
  pairwise: {
    features: { extension: somewhere(isExtending) },
    // A client acquires the lock, or extends its lease.
    progress: (before, after) => acquires(before, after) || becomes(isExtending)(before, after),
    excluded: { pause: { violated: "paused-2" } },
  },
  configurations: [
    holds("asks-again-1", { ...base, clients: 1, requests: 3, extensions: 1 }, slow),
    holds("slow-2", { ...base, requests: 2 }, slow),
    holds("extended-2", extending, slow),
    holds("paused-client-2", extending, pausedClient),
    holds("extension-lost-1", watchdog, renewing(true)),
    holds("extended-twice-2", { ...base, extensions: 2 }, slow),
    covering(holds("loses-2", extending, modelWith({ loss: 1 }, allProperties)), "extension + loss"),
    covering(
      holds("duplicates-2", extending, modelWith({ duplication: 1 }, allProperties)),
      "extension + duplication",
    ),
    holds("client-crashes-2", { ...base, requests: 2 }, modelWith(clientCrashes, allProperties)),
    covering(
      holds("client-crashes-extending-2", extending, modelWith(clientCrashes, allProperties)),
      "extension + crashRecovery",
    ),
    covering(
      holds("client-stops-2", extending, modelWith(clientStops, allProperties)),
      "extension + crashStop",
    ),
    holds("server-crashes-2", extending, modelWith(serverCrashes, allProperties)),
    holds("clocks-run-apart-2", extending, modelWith(clockDrift, allProperties)),
    pausedBeforeHolding(
      holds("paused-before-check-2", extending, modelWith(clientPauses, allProperties)),
    ),
    fuzzed(
      "all-faults-5",
      { clients: 5, term: 2, requests: 2, extensions: 1 },
      allFaults,
      { walks: 120, depth: 600, scheduler: "profiles" },
      "loss + duplication",
      "loss + crashStop + crashRecovery",
      "duplication + crashStop + crashRecovery",
    ),
    // A client is paused, and does not notice that its lease has expired.
    violating("paused-2", base, "exclusive", 10, clientPauses),
    violated("starves-2", { ...base, term: 3 }, starves, "starvationFree", 13),
    // The lease is one tick shorter than the minimum.
    violating("no-margin-2", base, "exclusive", 8, { missing: 1 }),
    violating("margin-too-small-2", base, "exclusive", 9, { ...clockDrift, missing: 1 }),
    broken(
      "sabotage-lives-share-token",
      base,
      "exclusive",
      12,
      "c",
      clientSabotage.livesShareToken,
      clientCrashes,
    ),
    broken("sabotage-server-forgets", base, "exclusive", 8, "server", sabotage.serverForgets, serverCrashes),
    // After a crash, the server remembers the owner but not the expiry.
    broken("sabotage-no-expiry-after-crash", base, "becomesFree", 6, "server", {
      restart: (_, state) => next(state),
    }, { faults: { ...serverCrashes.faults, ...clientStops.faults } }),
    // The lock has no lease, so a crashed client keeps it.
    broken("sabotage-no-lease", base, "becomesFree", 6, "server", {
      receive: { Acquire: (original) => without(original(), ({ _tag }) => _tag === "SetTimer") },
    }, clientStops),
    broken("sabotage-given-twice", base, "exclusive", 6, "server", sabotage.givenTwice),
    broken("sabotage-released-by-anybody", base, "onlyTheOwnerReleases", 9, "server", sabotage.releasedByAnybody),
    broken(
      "sabotage-released-by-name",
      { ...base, requests: 2 },
      "exclusive",
      13,
      "server",
      sabotage.releasedByName,
    ),
    // An extension sets the lock even if it has expired.
    broken("sabotage-revived", extending, "extensionsKeepTheOwner", 7, "server", {
      receive: {
        Extend: (original, state, { request }, { from }) =>
          state.owner === null ? original({ owner: from, request }) : original(),
      },
    }),
    broken(
      "sabotage-counts-from-answer",
      { ...base, term: 2 },
      "exclusive",
      10,
      "c",
      clientSabotage.countsFromAnswer(2),
    ),
    broken("sabotage-old-grant", { ...base, requests: 2 }, "exclusive", 11, "c", clientSabotage.oldGrant),
    broken("sabotage-hasty-extension", extending, "exclusive", 10, "c", clientSabotage.hastyExtension, { loss: 1 }),
    broken("sabotage-told-twice", extending, "exclusive", 13, "c", clientSabotage.duplicateAccepted, {
      duplication: 1,
    }),
    broken("sabotage-late-extension", extending, "exclusive", 13, "c", clientSabotage.lateExtension),
    pausedBeforeHolding(
      broken("sabotage-no-check", base, "exclusive", 11, "c", clientSabotage.noCheck, clientPauses),
    ),
    // A holder does not retransmit an unconfirmed extension.
    violated("sabotage-extends-once", watchdog, renewing(false), "keepsLock", 18),
    // A client never times out while waiting for a response.
    broken("sabotage-waits-for-ever", base, "noDeadlock", 9, "c", {
      timers: { even: (original, state) => state.phase === "waiting" ? next(state) : original() },
    }, { loss: 1 }),
    // The server grants a lock that is held, so its holder no longer owns it.
    again("sabotage-given-twice-disowns", "sabotage-given-twice", {}, "holdersOwn", 5),
    // Without a lease, the lock of a crashed client stays held.
    again("sabotage-no-lease-stays-held", "sabotage-no-lease", {}, "serverEnds", 6),
    // A client waits for a lost response, and never finishes.
    again("sabotage-waits-for-ever-unfinished", "sabotage-waits-for-ever", {}, "clientsEnd", 9),
    // The server handles requests, but does not respond.
    broken("sabotage-mute-server", base, "answersAreDue", 2, "server", mute),
  ],
})
