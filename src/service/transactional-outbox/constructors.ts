/**
 * The public constructors of the transactional outbox. They validate their options, and add to the rules what the
 * runtime needs to know about them.
 *
 * @module
 */
import type { Schema } from "effect"
import { copyJson } from "../../history/json-copy.ts"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { tryCallback } from "../../model/caught-error.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { named } from "../../system/blueprint.ts"
import type { Clock } from "../../system/environment/clock.ts"
import type { AnyNetwork } from "../../system/environment/network.ts"
import type { Faults } from "../../system/faults/fault.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { system } from "../../system/system.ts"
import { keyedService } from "../idempotency-key/constructors.ts"
import { returnedJson } from "../returned-json.ts"
import { outboxServiceRules } from "../transactional-outbox.ts"

/**
 * A service with an outbox. The input `begin` starts an order's transaction, and `commit` commits it. Concurrent
 * transactions may commit in any order. The relay polls the outbox whenever the timer `relay` fires.
 *
 * As a role in a {@link touchstone!composedProcess | composedProcess}, it can be the outbox of another role: wire both
 * inputs to that role's replies, and the event is written in the same step as the change that it describes.
 *
 * @throws InvalidDefinition when the period is not a positive integer.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { outboxService } from "touchstone/service"
 *
 * const shop = outboxService({ self: "shop", consumer: "shipping", orders: ["tea"], eventOf: (order) => ({ ship: order }) })
 * const commit = { _tag: "Input", input: "commit", args: { order: "tea" } } as const
 * const begun = { ...shop.start.state, lastId: 1, open: [{ id: 1, order: "tea" }] }
 * const reaction = react("shop", shop, begun, commit, { now: 0 })
 * reaction._tag === "Next" && reaction.state.outbox // => [{ id: 1, event: { ship: "tea" }, isSent: false }]
 * ```
 *
 * @category Transactional outbox
 */
export const outboxService = (
  definition: {
    /** Its own name, which prefixes the keys of its events. */
    readonly self: string
    /** The name of the consumer. */
    readonly consumer: string
    /** The orders, each of which can be placed once. */
    readonly orders: ReadonlyArray<Schema.Json>
    /**
     * Maps an order to its event. Defaults to the order itself. If it throws, or does not return JSON, the transaction
     * is rolled back.
     */
    readonly eventOf?: (order: Schema.Json) => Schema.Json
    /** The ticks between two polls of the outbox. Defaults to 1. */
    readonly period?: number
  },
) => {
  const { consumer, eventOf = (order: Schema.Json) => order, orders, period = 1, self } = knownOptions(
    "outboxService",
    definition,
    [
      "self",
      "consumer",
      "orders",
      "eventOf",
      "period",
    ],
  )
  wholeNumber("the period of a relay", period, 1)
  const tryEventOf = (order: Schema.Json): Schema.Json | undefined =>
    tryCallback("eventOf", () => returnedJson("eventOf", eventOf(copyJson(order))), () => undefined)
  const rules = outboxServiceRules({ self, consumer, orders, eventOf: tryEventOf, period })
  return withSubjects(rules, ({ key }) => key)
}

/** The processes of `transactionalOutbox`. Its proof uses the same function, with an unknown number of orders. */
export const outboxProcesses = (
  orders: ReadonlyArray<Schema.Json>,
  eventOf: (order: Schema.Json) => Schema.Json,
  object: SequentialObject<any, any, any>,
) =>
  [
    named("service", outboxService({ self: "service", consumer: "consumer", orders, eventOf })),
    named("consumer", keyedService({ object, immediate: true, keyScope: "global" })),
  ] as const

/**
 * A system of a `service` with an outbox, and a `consumer` of its events.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { appendLog } from "touchstone/oracle"
 * import { transactionalOutbox } from "touchstone/service"
 *
 * const { definition } = transactionalOutbox({
 *   orders: ["tea", "milk"],
 *   eventOf: (order) => ({ _tag: "Append", value: order }),
 *   object: appendLog(),
 *   network: unordered({ loss: 1 }),
 * })
 * definition.processes.map(({ name }) => name) // => ["service", "consumer"]
 * ```
 *
 * @category Transactional outbox
 */
export const transactionalOutbox = <N extends AnyNetwork>(definition: {
  /** The orders, each of which can be placed once. */
  readonly orders: ReadonlyArray<Schema.Json>
  /** Maps an order to its event. */
  readonly eventOf: (order: Schema.Json) => Schema.Json
  /** The consumer's object, to which the events are applied. */
  readonly object: SequentialObject<any, any, any>
  /** The network between the processes. */
  readonly network: N
  /** The processes' clocks. */
  readonly clock?: Clock | undefined
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { clock, eventOf, faults = {}, network, object, orders } = knownOptions("transactionalOutbox", definition, [
    "orders",
    "eventOf",
    "object",
    "network",
    "clock",
    "faults",
  ])
  return system({
    options: definition,
    name: "transactional outbox",
    processes: outboxProcesses(orders, eventOf, object),
    network,
    ...(clock !== undefined && { clock }),
    faults,
  })
}
