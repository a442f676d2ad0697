/**
 * Breakable links: restricts the faults `links` and `disconnects` to some pairs of processes.
 *
 * @module
 */
import { InvalidDefinition } from "../../model/errors.ts"
import { isRecord, withKnownKeys } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import { type Budget, budget } from "../faults/budget.ts"
import { requireProcesses } from "../known-processes.ts"

/**
 * The budget of `links` or `disconnects`, for only some of the links or connections.
 *
 * @category Networks
 */
export interface LinkBudget {
  /** The maximum number of occurrences in the whole system. */
  readonly total: Budget
  /**
   * The pairs of processes between which the fault may occur; all by default. Each side is a name or an array of names:
   * `[[clients, "db"]]` pairs every client with the database. A link leads from the first side to the second, while a
   * connection has no direction.
   */
  readonly of?: ReadonlyArray<readonly [string | ReadonlyArray<string>, string | ReadonlyArray<string>]>
}

/** The faults that hit one link or one connection. */
const LINK_FAULTS = ["links", "disconnects"] as const
export type LinkFault = (typeof LINK_FAULTS)[number]

/** All faults of a network. */
export const NETWORK_FAULTS = ["loss", "duplication", "partitions", ...LINK_FAULTS] as const

/** Whether a fault hits one link or one connection. */
export const isLinkFault = (fault: string): fault is LinkFault => fault === "links" || fault === "disconnects"

/** Every link from one of the first processes to one of the second. */
type Pair = readonly [from: ReadonlyArray<string>, to: ReadonlyArray<string>]

/** Where each fault may occur. A fault without an entry may occur anywhere. */
export type Breakable = { readonly [fault in LinkFault]?: ReadonlyArray<Pair> }

interface Restricted {
  readonly breakable?: Breakable
}

const isSide = (side: unknown): side is string | ReadonlyArray<string> =>
  typeof side === "string" || (Array.isArray(side) && side.every((name) => typeof name === "string"))

const pairOf = (fault: LinkFault, given: unknown): Pair => {
  const invalid = (reason: string) =>
    new InvalidDefinition({ reason: `${fault}.of contains ${show(given)}, ${reason}` })
  if (!Array.isArray(given) || given.length !== 2 || !given.every(isSide)) {
    throw invalid("which is not a pair; write of: [[\"a\", \"b\"]], with a name or an array of names on each side")
  }
  const [from, to] = [[given[0]].flat(), [given[1]].flat()]
  if (!from.some((one) => to.some((other) => one !== other))) {
    throw invalid("which does not pair two different processes; name a process on each side, or remove the pair")
  }
  return [from, to]
}

/**
 * Validates the option `links` or `disconnects` of a network, except for the names, which only a system knows.
 *
 * @throws InvalidBudget or {@link InvalidDefinition}.
 */
export const linkBudget = (
  fault: LinkFault,
  given: Budget | LinkBudget,
): { readonly total: Budget; readonly breakable: Breakable } => {
  if (!isRecord(given)) return { total: budget(fault, given as Budget), breakable: {} }
  const { of, total } = withKnownKeys(`the budget for ${fault}`, given as LinkBudget, ["total", "of"])
  if (of !== undefined && (!Array.isArray(of) || of.length === 0)) {
    const reason = `${fault}.of is ${show(of)}; list at least one pair of processes, or leave it out to allow all`
    throw new InvalidDefinition({ reason })
  }
  return {
    total: budget(fault, total),
    breakable: of === undefined ? {} : { [fault]: of.map((pair) => pairOf(fault, pair)) },
  }
}

/** @throws {@link UnknownProcess} if a pair names a process that the system does not have. */
export const validateLinkEnds = ({ breakable = {} }: Restricted, known: ReadonlyArray<string>): void => {
  for (const fault of LINK_FAULTS) {
    requireProcesses(`the ${fault} of the network`, breakable[fault]?.flat(2) ?? [], known)
  }
}

/** Whether a fault may hit the link or the connection from one process to another, if there is budget for it. */
export const mayBreak = ({ breakable }: Restricted, fault: LinkFault, from: string, to: string): boolean => {
  const isListed = (one: string, other: string) =>
    breakable?.[fault]?.some(([first, second]) => first.includes(one) && second.includes(other)) ?? true
  // A process's link to itself never breaks.
  return from !== to && (isListed(from, to) || (fault === "disconnects" && isListed(to, from)))
}

/**
 * Whether swapping two processes maps the breakable links onto themselves. This is an equivalence relation, and the
 * swaps within its classes generate all their permutations, so each class may be a symmetric set.
 */
export const haveSymmetricLinks = (
  network: Restricted,
  names: ReadonlyArray<string>,
  one: string,
  other: string,
): boolean => {
  const swapped = (name: string) => name === one ? other : name === other ? one : name
  return network.breakable === undefined ||
    LINK_FAULTS.every((fault) =>
      names.every((from) =>
        names.every((to) => mayBreak(network, fault, from, to) === mayBreak(network, fault, swapped(from), swapped(to)))
      )
    )
}
