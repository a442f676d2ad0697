/**
 * The suite for the optimistic lock, with conflicting clients, crashes and message loss, and with stores that compare
 * too little.
 *
 * @module
 */
import { Schema } from "effect"
import { conflicts, optimisticUpdates, updatesEnd } from "../../../spec/lock/optimistic-lock.ts"
import { optimisticLockDuties } from "../../../spec/lock/optimistic-lock/duties.ts"
import {
  andThen,
  type AnyModel,
  type Faults,
  fifo,
  names,
  type Network,
  system,
  unordered,
} from "../../../src/index.ts"
import { type OptimisticComparison, optimisticLock } from "../../../src/lock/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { amended, configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { somewhere } from "../progress.ts"
import { fuzzed, holds, reduced, reducedFor, violated } from "../rows.ts"
import { afterEachStep, type Change, changed, mapCommands, next, sabotaged, send, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { optimisticLockPage } from "./optimistic-lock.page.ts"

const constants = {
  updates: Schema.Array(Schema.Int).annotate({ description: "the number that each client adds to the record" }),
  maxAttempts: atLeast(1, "maximum writes per client before it gives up"),
}

type Constants = ConstantsOf<typeof constants>

/** The network, faults and comparison of a configuration. By default nothing fails, and the store compares versions. */
interface Scenario extends Timing {
  readonly compares?: OptimisticComparison
  readonly faults?: Faults
  readonly network?: Network
  /** Declares the clients symmetric, which requires that all add the same number. */
  readonly isSymmetric?: boolean
}

const clientsOf = ({ updates }: Constants): ReadonlyArray<`c${number}`> => names("c", updates.length)

const lock = (
  constants: Constants,
  { compares = "version", faults = {}, isSymmetric = false, network = unordered() }: Scenario,
): ReturnType<typeof optimisticLock> => {
  const plain = optimisticLock({ ...constants, compares, network, faults })
  return isSymmetric ? system({ ...plain.definition, symmetric: [clientsOf(constants)] }) : plain
}

type PropertySet = PropertySource<ReturnType<typeof lock>, Constants, Scenario>

const safety: PropertySet = (system, { updates }) => optimisticUpdates(system, updates)
const termination: PropertySet = (system, { updates }) => ({ updatesEnd: updatesEnd(system, updates) })
const conflicting: PropertySet = (system, { updates }) => conflicts(system, updates)
const duties: PropertySet = (system, constants, { compares = "version" }) =>
  optimisticLockDuties(system, { ...constants, compares })

/** Each rejection is due to the write of another client, so this holds with as many attempts as there are clients. */
const progress: PropertySet = ({ eventually }, constants) => ({
  allSucceed: eventually(
    { c: clientsOf(constants) },
    (s, { c }) => s.phase[c] === "updated" || s.phase[c] === "unknown",
  ),
})

const { broken, modelWith, reducedBroken, violating } = configurationRows(lock, [safety, termination, progress], {})

/** Any client may crash and recover. A client has no timeout, so no message may be lost, and the store must stay up. */
const clientCrashes = (constants: Constants): Scenario => ({
  faults: { crashRecovery: { total: 1, of: clientsOf(constants) } },
  isSymmetric: true,
})

/** One lost message, and up to two processes that crash and recover once each. */
const lossAndCrashes: Scenario = { network: unordered({ loss: 1 }), faults: { crashRecovery: { total: 2, each: 1 } } }
const failing = modelWith(lossAndCrashes, safety)

/** FIFO channels with one duplicated message. */
const duplicating = fifo({ duplication: 1 })

/**
 * The first client retries until it has updated the record. The others update it once, or forever.
 *
 * To keep the state space finite, the value wraps around, and the version alternates whenever the store changes it, by
 * whatever amount. A rejection is then always a real one. A version recurs only after two writes, which takes a rival
 * that repeats, and without duplication every response belongs to the latest attempt.
 */
const competing = (rivalsRepeat: boolean) => (constants: Constants): AnyModel => {
  const client = ({ receive, ...process }: AnyProcess): AnyProcess => ({
    ...process,
    receive: {
      ...receive,
      Refused: (state, message, context) => receive["Refused"](state, { ...message, attempt: 0 }, context),
      Written: (state, message, context) => receive["Written"](state, { ...message, attempt: 0 }, context),
    },
  })
  const looping = ({ receive, ...process }: AnyProcess): AnyProcess => ({
    ...process,
    receive: { ...receive, Written: () => next({ phase: "reading", refusals: 0 }, send("store", { _tag: "Read" })) },
  })
  const alternating: Change = {
    receive: (original, { version }) =>
      andThen(
        original(),
        (after) => next({ value: after.value % 2, version: after.version === version ? version : 1 - version }),
      ),
  }
  const system = sabotaged(lock(constants, {}), "numbers that begin anew", (process, name) => {
    if (name === "store") return changed(process, alternating)
    const retrying = afterEachStep((state) => next({ ...state, refusals: 0 }))(client(process))
    return name === "c1" || !rivalsRepeat ? retrying : looping(retrying)
  })
  return system.model({ updated: system.eventually((s) => s.phase["c1"] === "updated") })
}

/** The store does not respond to a write that leaves the version unchanged. */
const silentRefusal: Change = {
  receive: {
    CompareAndSet: (original, { version }) => {
      const reaction = original()
      return without(reaction, () => reaction._tag === "Next" && reaction.state.version === version)
    },
  },
}

const two = { updates: [1, 2], maxAttempts: 1 } as const
const twice = { ...two, maxAttempts: 2 } as const
const contended = { updates: [1, 1, 1, 1, 1, 1], maxAttempts: 6 } as const

/** The suite `optimistic-lock`. */
export const optimisticLockSuite: Suite = suite({
  name: "lock/optimistic-lock",
  page: optimisticLockPage,
  description: "Clients that update a record with compare-and-set instead of a lock",
  source: "Kung and Robinson, On Optimistic Methods for Concurrency Control (1981)",
  constants,
  pairwise: {
    features: { retry: somewhere(({ refusals }) => refusals > 0) },
    progress: (before, after) => after.state.store.version > before.state.store.version,
    excluded: {
      "loss + duplication": { violated: "acknowledgement-lost" },
      "duplication + crashRecovery": { violated: "crash-before-acknowledgement" },
    },
  },
  // dprint-ignore
  configurations: [
    // All messages arrive. Every client gets a response, and one may starve.
    holds("conflict-3", "Three clients write concurrently", {
      constants: { ...twice, updates: [1, 2, 4] }, model: modelWith({}, safety, conflicting, termination),
    }),
    holds("loses-and-crashes-2", "A message is lost, and any process crashes", { constants: twice, model: failing }),
    reduced("two-crashes-5", "A message is lost, and any two processes crash", {
      constants: { ...twice, updates: [1, 2, 4, 8, 16] }, model: failing,
    }),
    holds("message-repeated-3", "Duplicated messages", {
      constants: { ...twice, updates: [1, -1, 4] },
      model: modelWith({ network: duplicating }, safety, termination, duties), covers: ["retry + duplication"],
    }),
    holds("undisturbed-in-the-end-2", "Contention eventually ends", {
      constants: { ...twice, updates: [1, 1] }, model: competing(false),
    }),
    holds("all-succeed-2", "Two clients with two attempts each; one crashes, and no message is lost", {
      constants: twice, model: modelWith(amended(clientCrashes, { isSymmetric: false }), termination, progress),
    }),
    reducedFor("all-succeed-6", "Six clients with six attempts each; one crashes, and no message is lost", {
      constants: contended, model: modelWith(clientCrashes, progress), checks: "allSucceed",
    }),
    // The store compares values and no message is duplicated, so a restored value is harmless.
    holds("value-compared-3", "Values are compared, and no write is duplicated", {
      constants: { updates: [1, -1, 1], maxAttempts: 3 },
      model: modelWith({ compares: "value" }, safety, termination, duties),
    }),
    fuzzed("loses-and-crashes-5", "Five clients; lost messages, crashes and recoveries", {
      constants: { updates: [1, 2, 4, 8, 16], maxAttempts: 3 }, model: failing, fuzz: { walks: 60, depth: 80 },
      covers: ["retry + loss + crashRecovery"],
    }),
    fuzzed("value-compared-5", "Five clients, and values are compared; lost messages, crashes and recoveries", {
      constants: { updates: [1, -1, 2, -2, 1], maxAttempts: 3 }, fuzz: { walks: 30, depth: 80 },
      model: modelWith({ ...lossAndCrashes, compares: "value" }, safety),
    }),
    violated("starves", "One client conflicts repeatedly", {
      constants: { ...twice, updates: [1, 1] }, model: competing(true), violates: "updated", steps: 19,
    }),
    violating("lost-update", "The store compares nothing", {
      constants: two, scenario: { compares: "nothing" }, violates: "noLostUpdate", steps: 7,
    }),
    // A write is duplicated, and another client restores the old value in between. The store compares values, so it
    // applies the write again.
    violating("aba", "The store compares values, and a write is duplicated", {
      constants: { ...two, updates: [1, -1] }, scenario: { compares: "value", network: duplicating },
      violates: "noLostUpdate", steps: 8,
    }),
    violating(
      "refusal-overtakes",
      "A write is duplicated, and the rejection of the copy overtakes the acknowledgement of the original, " +
        "so the client writes again",
      { constants: twice, scenario: { network: unordered({ duplication: 1 }) }, violates: "noLostUpdate", steps: 6 },
    ),
    // A write is duplicated and its acknowledgement is lost. The client sees only the rejection of the copy, and retries.
    violating("acknowledgement-lost", "A write is duplicated, and its acknowledgement is lost", {
      constants: twice, scenario: { network: fifo({ loss: 1, duplication: 1 }) }, violates: "noLostUpdate", steps: 7,
    }),
    // The same happens if the store crashes between the write and its acknowledgement.
    violating("crash-before-acknowledgement", "A write is duplicated, and the store crashes before acknowledging it", {
      constants: twice, scenario: { network: duplicating, faults: { crashRecovery: 1 } },
      violates: "noLostUpdate", steps: 7,
    }),
    broken("sabotage-stale-retry", "After a rejection, a client resends its stale result with the new version", {
      constants: twice, violates: "noLostUpdate", steps: 9, target: "c",
      bug: {
        receive: {
          Refused: (original, _, { value }) =>
            mapCommands(original(), (commands) =>
              commands.map((command) =>
                command._tag === "Send"
                  ? { ...command, message: { ...command.message, value: command.message.value - value } }
                  : command
              )),
        },
      },
    }),
    broken("sabotage-same-version", "The store writes without incrementing the version", {
      constants: two, violates: "noLostUpdate", steps: 7, target: "store",
      bug: {
        receive: {
          CompareAndSet: (original, { version }) => andThen(original(), (after) => next({ ...after, version })),
        },
      },
    }),
    broken("sabotage-volatile-record", "The store keeps its record in memory only", {
      constants: two, scenario: { faults: { crashRecovery: { total: 1, of: ["store"] } } },
      violates: "noLostUpdate", steps: 5, target: "store", bug: { forgets: ["value", "version"] },
    }),
    broken("sabotage-zero-not-written", "The store takes a value of 0 for a missing one, and keeps the old value", {
      constants: { ...two, updates: [1, -1] }, violates: "noLostUpdate", steps: 7, target: "store",
      bug: {
        receive: {
          CompareAndSet: (original, record, write) => original(record, { ...write, value: write.value || record.value }),
        },
      },
    }),
    broken("sabotage-refusing", "The store rejects valid writes", {
      constants: two, violates: "refusedForCause", steps: 4, target: "store",
      bug: {
        receive: {
          CompareAndSet: (_, state, { attempt }, { from }) =>
            next(state, send(from, { _tag: "Refused", attempt, ...state })),
        },
      },
    }),
    broken("sabotage-nobody-succeeds", "The store rejects all writes, so every client gives up", {
      constants: two, violates: "oneSucceeds", steps: 4, target: "store",
      bug: {
        receive: {
          CompareAndSet: (_, state, { attempt }, { from }) =>
            next({ ...state, version: state.version + 1 }, send(from, { _tag: "Refused", attempt, ...state })),
        },
      },
    }),
    broken("sabotage-silent-refusal", "The store does not respond to a rejected write", {
      constants: two, violates: "updatesEnd", steps: 7, target: "store", bug: silentRefusal,
    }),
    reducedBroken("sabotage-silent-refusal-6", "One of six clients waits forever, since the store sends no rejections", {
      constants: contended, scenario: clientCrashes, violates: "allSucceed", target: "store", bug: silentRefusal,
    }),
    broken("sabotage-any-refusal", "A client treats every rejection as that of its latest attempt", {
      constants: { ...two, maxAttempts: 3 }, scenario: { network: duplicating }, violates: "noLostUpdate", steps: 12,
      target: "c",
      bug: {
        receive: { Refused: (original, state, message) => original(state, { ...message, attempt: state.refusals }) },
      },
    }),
  ],
})
