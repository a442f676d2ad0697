/**
 * The suite for the optimistic lock, with conflicting clients, crashes and message loss, and with stores that compare
 * too little.
 *
 * @module
 */
import { Schema } from "effect"
import { conflicts, optimisticUpdates, updatesEnd } from "../../../spec/lock/optimistic-lock.ts"
import { andThen, type AnyModel, type Faults, fifo, type Network, unordered } from "../../../src/index.ts"
import { type OptimisticComparison, optimisticLock } from "../../../src/lock/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { configurationRows, type PropertySource, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { somewhere } from "../progress.ts"
import { afterEachStep, mapCommands, next, sabotaged, send, without } from "../sabotage.ts"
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
}

const lock = (
  constants: Constants,
  { compares = "version", faults = {}, network = unordered() }: Scenario,
) => optimisticLock({ ...constants, compares, network, faults })

type PropertySet = PropertySource<ReturnType<typeof lock>, Constants, Scenario>

const safety: PropertySet = (system, { updates }) => optimisticUpdates(system, updates)
const termination: PropertySet = (system, { updates }) => ({ updatesEnd: updatesEnd(system, updates) })
const conflicting: PropertySet = (system, { updates }) => conflicts(system, updates)

const { broken, modelWith, violating } = configurationRows(lock, [safety, termination], {})

/** One lost message, and up to two processes that crash and recover once each. */
const failing = modelWith({ network: unordered({ loss: 1 }), faults: { crashRecovery: { total: 2, each: 1 } } }, safety)

/** FIFO channels with one duplicated message. */
const duplicating = fifo({ duplication: 1 })

/**
 * The first client retries until it has updated the record. The others update it once, or forever.
 *
 * Counters wrap around to keep the state space finite. This is sound because only the last two versions and values are
 * in flight, and without duplication every response belongs to the latest attempt.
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
  const system = sabotaged(lock(constants, {}), "numbers that begin anew", (process, name) => {
    if (name === "store") {
      return afterEachStep(({ value, version }) => next({ value: value % 2, version: version % 2 }))(process)
    }
    const retrying = afterEachStep((state) => next({ ...state, refusals: 0 }))(client(process))
    return name === "c1" || !rivalsRepeat ? retrying : looping(retrying)
  })
  return system.model({ updated: system.eventually((s) => s.phase["c1"] === "updated") })
}

const two = { updates: [1, 2], maxAttempts: 1 } as const
const twice = { ...two, maxAttempts: 2 } as const

/** The suite `optimistic-lock`. */
export const optimisticLockSuite: Suite = suite({
  name: "lock/optimistic-lock",
  page: optimisticLockPage,
  aliases: ["optimistic-lock"],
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
  configurations: [
    // All messages arrive. Every client gets a response, and one may starve.
    holds("conflict-3", { ...twice, updates: [1, 2, 4] }, modelWith({}, safety, conflicting, termination)),
    holds("loses-and-crashes-2", twice, failing),
    covering(
      holds(
        "message-repeated-3",
        { ...twice, updates: [1, -1, 4] },
        modelWith({ network: duplicating }, safety, termination),
      ),
      "retry + duplication",
    ),
    holds("undisturbed-in-the-end-2", { ...twice, updates: [1, 1] }, competing(false)),
    // The store compares values and no message is duplicated, so a restored value is harmless.
    holds(
      "value-compared-3",
      { updates: [1, -1, 1], maxAttempts: 3 },
      modelWith({ compares: "value" }, safety, termination),
    ),
    fuzzed(
      "loses-and-crashes-5",
      { updates: [1, 2, 4, 8, 16], maxAttempts: 3 },
      failing,
      { walks: 60, depth: 80 },
      "retry + loss + crashRecovery",
    ),
    violated("starves", { ...twice, updates: [1, 1] }, competing(true), "updated", 19),
    // Clients read, compute and write, and the store compares nothing.
    violating("lost-update", two, "noLostUpdate", 7, { compares: "nothing" }),
    // A write is duplicated, and another client restores the old value in between. The store compares values, so it
    // applies the write again.
    violating("aba", { ...two, updates: [1, -1] }, "noLostUpdate", 8, { compares: "value", network: duplicating }),
    // A write is duplicated, and the rejection of the copy overtakes the acknowledgement of the original, so the client
    // writes again.
    violating("refusal-overtakes", twice, "noLostUpdate", 6, { network: unordered({ duplication: 1 }) }),
    // A write is duplicated and its acknowledgement is lost. The client sees only the rejection of the copy, and retries.
    violating("acknowledgement-lost", twice, "noLostUpdate", 7, { network: fifo({ loss: 1, duplication: 1 }) }),
    // The same happens if the store crashes between the write and its acknowledgement.
    violating("crash-before-acknowledgement", twice, "noLostUpdate", 7, {
      network: duplicating,
      faults: { crashRecovery: 1 },
    }),
    // After a rejection, a client resends its stale result with the new version.
    broken("sabotage-stale-retry", twice, "noLostUpdate", 9, "c", {
      receive: {
        Refused: (original, _, { value }) =>
          mapCommands(original(), (commands) =>
            commands.map((command) =>
              command._tag === "Send"
                ? { ...command, message: { ...command.message, value: command.message.value - value } }
                : command
            )),
      },
    }),
    // The store writes without incrementing the version.
    broken("sabotage-same-version", two, "noLostUpdate", 7, "store", {
      receive: {
        CompareAndSet: (original, { version }) => andThen(original(), (after) => next({ ...after, version })),
      },
    }),
    // The store keeps its record in memory only.
    broken("sabotage-volatile-record", two, "noLostUpdate", 5, "store", { forgets: ["value", "version"] }, {
      faults: { crashRecovery: { total: 1, of: ["store"] } },
    }),
    // The store rejects valid writes.
    broken("sabotage-refusing", two, "refusedForCause", 4, "store", {
      receive: {
        CompareAndSet: (_, state, { attempt }, { from }) =>
          next(state, send(from, { _tag: "Refused", attempt, ...state })),
      },
    }),
    // The store rejects all writes, so every client gives up.
    broken("sabotage-nobody-succeeds", two, "oneSucceeds", 4, "store", {
      receive: {
        CompareAndSet: (_, state, { attempt }, { from }) =>
          next({ ...state, version: state.version + 1 }, send(from, { _tag: "Refused", attempt, ...state })),
      },
    }),
    // The store does not respond to a rejected write.
    broken("sabotage-silent-refusal", two, "updatesEnd", 7, "store", {
      receive: {
        CompareAndSet: (original, { version }) => {
          const reaction = original()
          return without(reaction, () => reaction._tag === "Next" && reaction.state.version === version)
        },
      },
    }),
    // A client treats every rejection as that of its latest attempt.
    broken("sabotage-any-refusal", { ...two, maxAttempts: 3 }, "noLostUpdate", 12, "c", {
      receive: { Refused: (original, state, message) => original(state, { ...message, attempt: state.refusals }) },
    }, { network: duplicating }),
  ],
})
