/**
 * # A shop with a saga
 *
 * The properties of an order that takes one unit from each of several services.
 *
 * @module
 */
import type { CommonVariables, Language, Processes, Properties } from "../../src/index.ts"

type Variables = Pick<CommonVariables<Processes>, "state" | "replies">

/** The initial count of each service. */
type Services = { readonly [service: string]: number }

const taken = ({ state }: any, services: Services): ReadonlyArray<number> =>
  Object.entries(services).map(([service, first]) => first - state[`saga.${service}`].kept)

const isCommitted = ({ state }: any): boolean => state["outbox.service"].committed.length > 0

const hasReported = ({ replies }: any, outcome: "done" | "undone"): boolean =>
  replies.some({ _tag: "Reply", value: { saga: "order", outcome } })

/**
 * The invariants of the order.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `takenOnce` | at most one unit is taken from each service | `∀ s : taken[s] ∈ {0, 1}` |
 * | `onlyCommitted` | an uncommitted order takes nothing | `∀ s : taken[s] ≠ 0 ⇒ committed` |
 * | `toldTheTruth` | the reported outcome is true | `∀ s : (told(done) ⇒ taken[s] = 1) ∧ (told(undone) ⇒ taken[s] = 0)` |
 *
 * @category Shop
 */
export const sagaShopProperties = (
  { always }: Pick<Language<Variables>, "always">,
  services: Services,
): Properties => ({
  takenOnce: always((s) => taken(s, services).every((count) => count === 0 || count === 1)),
  onlyCommitted: always((s) => isCommitted(s) || taken(s, services).every((count) => count === 0)),
  toldTheTruth: always((s) =>
    (!hasReported(s, "done") || taken(s, services).every((count) => count === 1)) &&
    (!hasReported(s, "undone") || taken(s, services).every((count) => count === 0))
  ),
})

/**
 * Every committed order eventually reports an outcome to its customer.
 *
 * @category Shop
 */
export const sagaShopEnds = ({ leadsTo }: Pick<Language<Variables>, "leadsTo">) =>
  leadsTo(isCommitted, (s) => hasReported(s, "done") || hasReported(s, "undone"))
