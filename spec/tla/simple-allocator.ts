/**
 * # A simple allocator
 *
 * A resource allocator: clients request resources, obtain them singly or several at a time, and return them. Follows
 * Merz's TLA+ specification `SimpleAllocator`.
 *
 * **Guarantees** that no resource has two owners, and that every request is eventually satisfied, whatever other
 * clients request.
 *
 * **Assumes** strong fairness: a client whose resources are free infinitely often eventually obtains them, even if
 * other clients compete for them. An allocator that does not enforce this lets clients starve. It also assumes that a
 * satisfied client eventually returns its resources.
 *
 * @module
 */
import {
  add,
  fair,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  remove,
  set,
  type SetOf,
  subsets,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The variables of {@link SimpleAllocator}.
 *
 * @category Concurrency
 */
export type SimpleAllocator = {
  /** The resources that each client still waits for. */
  readonly unsat: RecordOf<`c${number}`, SetOf<`r${number}`>>
  /** The resources that each client holds. */
  readonly alloc: RecordOf<`c${number}`, SetOf<`r${number}`>>
}

/**
 * The allocator, with its clients and resources.
 *
 * | property | formula |
 * |---|---|
 * | `ResourceMutex` | `∀ c1 ≠ c2 : alloc[c1] ∩ alloc[c2] = ∅` |
 * | `ClientsWillReturn` | `∀ c : unsat[c] = ∅ ⤳ alloc[c] = ∅` |
 * | `ClientsWillObtain` | `∀ c, r : r ∈ unsat[c] ⤳ r ∈ alloc[c]` |
 * | `InfOftenSatisfied` | `∀ c : □◇ unsat[c] = ∅` |
 *
 * @category Concurrency
 */
export const SimpleAllocator = (
  constants: { readonly clients: number; readonly resources: number },
): Model<SimpleAllocator> => {
  const { clients, resources } = knownOptions("SimpleAllocator", constants, ["clients", "resources"])
  const [C, R] = [names("c", clients), names("r", resources)]
  const some = range(1, resources).flatMap((size) => subsets(R, size))
  const { action, always, infinitelyOften, leadsTo, model } = variables({
    unsat: record(C, set(R)),
    alloc: record(C, set(R)),
  })
  return model({
    name: "SimpleAllocator",
    initial: { unsat: () => [], alloc: () => [] },
    actions: {
      Request: action(
        { c: C, S: some },
        (s, { S, c }) => s.unsat[c].size === 0 && s.alloc[c].size === 0 && { unsat: { [c]: add(...S) } },
      ),
      Allocate: fair(
        action(
          { c: C, S: some },
          (s, { S, c }) =>
            S.every((r) => s.unsat[c].has(r) && !C.some((other) => s.alloc[other].has(r))) && {
              alloc: { [c]: add(...S) },
              unsat: { [c]: remove(...S) },
            },
        ),
        "strong",
        ["c"],
      ),
      ReturnAll: fair(
        action({ c: C }, (s, { c }) => s.alloc[c].size > 0 && { alloc: { [c]: remove(...s.alloc[c]) } }),
        "weak",
      ),
      ReturnSome: action(
        { c: C, S: some },
        (s, { S, c }) =>
          S.length < s.alloc[c].size && S.every((r) => s.alloc[c].has(r)) && { alloc: { [c]: remove(...S) } },
      ),
    },
    properties: {
      ResourceMutex: always({ r: R }, (s, { r }) => C.filter((c) => s.alloc[c].has(r)).length <= 1),
      ClientsWillReturn: leadsTo({ c: C }, (s, { c }) => s.unsat[c].size === 0, (s, { c }) => s.alloc[c].size === 0),
      ClientsWillObtain: leadsTo(
        { c: C, r: R },
        (s, { c, r }) => s.unsat[c].has(r),
        (s, { c, r }) => s.alloc[c].has(r),
      ),
      InfOftenSatisfied: infinitelyOften({ c: C }, (s, { c }) => s.unsat[c].size === 0),
    },
  })
}
