/**
 * The role of an order service that processes orders and coordinates their transactions.
 *
 * @module
 */
import { Predicate, Schema, Struct } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { encode } from "../../model/values/encoding.ts"
import { type AnyProcess, defer, ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { KeyedMessage } from "../idempotency-key.ts"
import { isPerClient, type KeyScope } from "../key-scope.ts"
import { RoutedMessage } from "./load-balancer.ts"
import { Reservation, Stock, type StockCondition } from "./reservations.ts"

/**
 * An order: the item to buy, and the card to charge.
 *
 * @category Shop
 */
export const ShopOrder = Schema.Struct({ item: Schema.String, card: Schema.String })
/**
 * The type of {@link ShopOrder}.
 *
 * @category Shop
 */
export type ShopOrder = typeof ShopOrder.Type

/**
 * The result of an order.
 *
 * @category Shop
 */
export const OrderResult = Schema.Literals(["ordered", "refused"])

/**
 * An operation for one of the two stores.
 *
 * @category Shop
 */
export const StoreRequest = Schema.Struct({
  store: Schema.Literals(["inventory", "payment"]),
  operation: Reservation,
})

/**
 * The options of an order service.
 *
 * @category Shop
 */
export interface OrderTaking {
  /** Whether a transaction id identifies the order, or one service's attempt at it. */
  readonly transactionOf: "order" | "attempt"
  /** Whether the goods are reserved only at the version that was read, or unconditionally. */
  readonly goods: "version" | "always"
  /** Whether both stores vote before either commits, or each commits immediately. */
  readonly commitment: "twoPhase" | "onePhase"
}

/** The steps of an order, in which it waits for a store. Each is one operation. */
const Step = Schema.Literals(["look", "reserveGoods", "reserveMoney", "takeGoods", "takeMoney", "giveBack"])
type Step = typeof Step.Type

const STEPS: { readonly [commitment in OrderTaking["commitment"]]: ReadonlyArray<Step> } = {
  twoPhase: ["look", "reserveGoods", "reserveMoney", "takeGoods", "takeMoney"],
  onePhase: ["look", "reserveGoods", "takeGoods", "reserveMoney", "takeMoney"],
}

const isStock: (result: unknown) => result is Stock = Schema.is(Stock)

const taking = machine({
  volatile: {
    /** The order in progress, and its current step. */
    working: Schema.NullOr(
      Schema.Struct({
        client: Schema.String,
        key: Schema.String,
        order: ShopOrder,
        step: Step,
        /** Set if the step's reservation has failed without a vote, and `Veto` has taken its place. */
        isVetoing: Schema.optionalKey(Schema.Literal(true)),
      }),
    ),
    /** The results of the orders that it has finished. */
    told: Schema.Record(Schema.String, OrderResult),
  },
  messages: Schema.Union([KeyedMessage, RoutedMessage]),
  replies: StoreRequest,
})

/**
 * A role that processes one order at a time. It replies with each {@link StoreRequest}, and receives the result through
 * the input `answered`.
 *
 * Its state is volatile. The stores keep the votes, which alone determine the decision, so any service that processes
 * the same order decides the same.
 *
 * @remarks Release 0.3.0 used the `"global"` key scope: keep that while stores hold unfinished orders from it, unless
 * their keys are those of {@link shop}.
 *
 * @param self - the name of the service.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { orderTaking } from "touchstone/service"
 *
 * const role = orderTaking("o1", { transactionOf: "order", goods: "version", commitment: "twoPhase" })
 * const request = { item: "book", card: "Ann's" }
 * const order = { _tag: "Message", message: { _tag: "Routed", client: "c1", key: "k", request } } as const
 * const reaction = react("o1", role, role.start.state, order, { now: 0, from: "balancer" })
 * reaction._tag === "Next" && reaction.commands
 * // => [{ _tag: "SendReply", value: { store: "inventory", operation: { _tag: "Look", item: "book" } } }]
 * ```
 *
 * @category Shop
 */
export const orderTaking = (
  self: string,
  how: OrderTaking & {
    /** The balancer to which it reports finished orders, if that recovers them. */
    readonly balancer?: string
    /** The scope in which a key is unique. Defaults to `"client"`. */
    readonly keyScope?: KeyScope
    /**
     * Names a balancer that counts requests or renews its recoveries. The service reports finished orders `to` it, and
     * after a crash sends it `restartCopies` copies of `Restarted`.
     */
    readonly notices?: { readonly to: string; readonly restartCopies: number }
    /** With `false`, it sends neither of these notices. */
    readonly sendsNotices?: boolean
  },
) => {
  const { balancer, commitment, goods, keyScope = "client", transactionOf } = knownOptions(
    "orderTaking",
    how,
    [
      "transactionOf",
      "goods",
      "commitment",
      "balancer",
      "keyScope",
      "notices",
      "sendsNotices",
    ],
  )
  const { input, next, process, reply, send } = taking
  type State = MachineState<typeof taking>
  type Work = NonNullable<State["working"]>

  const settings = resolveSettings("orderTaking", how)
  const notices = settings.rules.sendsNotices ? how.notices : undefined
  const reportsTo = balancer ?? notices?.to
  const steps = STEPS[commitment]
  const isScoped = isPerClient(keyScope)

  /** Identifies an order. The keys of `shop` already name their client, and stores have persisted them as they are. */
  const idOf = ({ client, key }: Pick<Work, "client" | "key">): string =>
    !isScoped || key === `order of ${client}` ? key : JSON.stringify([client, key])

  /**
   * The condition for reserving the goods. The store decides even if the item looked sold out, because another service
   * may have reserved it for the same order.
   */
  const conditionFor = (seen: Stock | undefined): StockCondition =>
    seen === undefined || seen.left < 1 ? "left" : goods === "always" ? goods : { version: seen.version }

  /** Starts a step by sending its operation to the responsible store. */
  const startStep = (state: State, working: Work, seen?: Stock) => {
    const { isVetoing, order: { card, item }, step } = working
    const id = idOf(working)
    const transaction = transactionOf === "order" ? id : `${id} at ${self}`
    const inventory = (operation: Reservation) => reply({ store: "inventory", operation })
    const payment = (operation: Reservation) => reply({ store: "payment", operation })
    const storeRequest = () => {
      if (isVetoing) return (step === "reserveGoods" ? inventory : payment)({ _tag: "Veto", transaction })
      switch (step) {
        case "look":
          return inventory({ _tag: "Look", item })
        case "reserveGoods":
          return inventory({ _tag: "Prepare", transaction, item, condition: conditionFor(seen) })
        case "reserveMoney":
          return payment({ _tag: "Prepare", transaction, item: card, condition: "left" })
        case "takeGoods":
          return inventory({ _tag: "Commit", transaction })
        case "takeMoney":
          return payment({ _tag: "Commit", transaction })
        case "giveBack":
          return inventory({ _tag: "Abort", transaction })
      }
    }
    return next({ ...state, working }, storeRequest())
  }
  const report = ({ client, key }: Pick<Work, "client" | "key">, result: typeof OrderResult.Type) => [
    send(client, { _tag: "Completed", key, result }),
    ...reportsTo === undefined ? [] : [send(reportsTo, { _tag: "Finished", client, key })],
  ]
  const finish = ({ told }: State, working: Work, result: typeof OrderResult.Type) =>
    next({ working: null, told: { ...told, [idOf(working)]: result } }, report(working, result))

  const handlers = process({
    initial: { working: null, told: {} },
    ...notices !== undefined && notices.restartCopies > 0 && {
      /** Send `Restarted` to the balancer, since the crash may have interrupted an order. */
      restart: (state: State) =>
        next(state, Array.from({ length: notices.restartCopies }, () => send(notices.to, { _tag: "Restarted" }))),
    },
    receive: {
      /**
       * If the order is finished, report its result again. Ignore a duplicate of the order in progress, and let any
       * other wait. When free, start by reading the item's stock.
       */
      Routed: (state, { client, key, request }) => {
        const id = idOf({ client, key })
        if (Object.hasOwn(state.told, id)) return next(state, report({ client, key }, state.told[id]))
        if (state.working !== null) return idOf(state.working) === id ? ignore : defer
        return startStep(state, { client, key, order: request as ShopOrder, step: "look" })
      },
    },
    inputs: {
      /**
       * On a store's result, start the next step: by default reserve the goods, reserve the money, and commit each.
       * Reject the order if a reservation fails, after releasing any reserved goods. Repeat a step whose session
       * expired. If a reservation throws, obtain a vote with `Veto`. If a veto, commit or abort fails, leave the order
       * to a retry or to recovery. At the end, store the result, and report it to the client and any balancer.
       */
      answered: input({ result: [true, false] as ReadonlyArray<boolean | Stock> }, (state, { result }) => {
        const { working } = state
        if (working === null) return ignore
        // The store may not have executed the operation. Each one is idempotent, so it is safe to repeat.
        if (Predicate.isTagged(result, "SessionExpired")) return startStep(state, working)
        const { isVetoing, step } = working
        const proceed = (following: Step | undefined, seen?: Stock) =>
          following === undefined
            ? finish(state, working, "ordered")
            : startStep(state, { ...Struct.omit(working, ["isVetoing"]), step: following }, seen)
        const following = steps.at(steps.indexOf(step) + 1)
        const abandoned = next({ ...state, working: null })
        switch (step) {
          case "look":
            return proceed(following, isStock(result) ? result : undefined)
          case "reserveGoods":
          case "reserveMoney":
            if (result === true) return proceed(following)
            if (result === false) {
              return step === "reserveGoods"
                ? finish(state, working, "refused")
                : proceed("giveBack")
            }
            // A failure is not a vote: the same reservation may succeed for another service, earlier or later.
            return isVetoing ? abandoned : startStep(state, { ...working, isVetoing: true })
          case "takeGoods":
          case "takeMoney":
            return result === true ? proceed(following) : abandoned
          case "giveBack":
            return typeof result === "boolean" ? finish(state, working, "refused") : abandoned
        }
      }),
    },
  })
  return withSettings(
    withSubjects(handlers, encode),
    settings,
    (earlier): AnyProcess => orderTaking(self, { ...how, ...earlier }),
  )
}
