/**
 * The suite for a simple allocator, with TLC's counts for `SimpleAllocator`, and a weakly fair variant in which a
 * client starves.
 *
 * @module
 */
import { SimpleAllocator } from "../../../spec/tla/simple-allocator.ts"
import { type Action, fair, type Model, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { simpleAllocatorPage } from "./simple-allocator.page.ts"

type Constants = Parameters<typeof SimpleAllocator>[0]

/** With weak fairness, a client whose resources are free only intermittently may never obtain them. */
const weak = (constants: Constants): Model<SimpleAllocator> => {
  const allocator = SimpleAllocator(constants)
  return variant(allocator, "SimpleAllocator, weakly fair", () => ({
    actions: {
      Allocate: fair(allocator.actions["Allocate"] as Action<SimpleAllocator, { readonly c: string }>, "weak", ["c"]),
    },
  }))
}

/** The suite `simple-allocator`. */
export const simpleAllocatorSuite: Suite = suite({
  name: "tla/simple-allocator",
  page: simpleAllocatorPage,
  description: "A resource allocator that needs strong fairness",
  source: "Merz, specification SimpleAllocator",
  constants: { clients: atLeast(1, "clients"), resources: atLeast(1, "resources") },
  // dprint-ignore
  configurations: [
    holds("3-clients", "Three clients and two resources", {
      constants: { clients: 3, resources: 2 }, model: SimpleAllocator, distinct: 400, generated: 1633, depth: 6,
    }),
    violated("weakly-fair-2", "Allocation is only weakly fair", {
      constants: { clients: 2, resources: 1 }, model: weak, violates: "ClientsWillObtain", steps: 4,
    }),
  ],
})
