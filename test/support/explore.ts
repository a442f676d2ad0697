/**
 * The whole state graph of a small model.
 *
 * @module
 */
import { GraphSearch } from "../../model-check/engine/explore/graph.ts"
import { Memory } from "../../model-check/engine/memory.ts"
import type { AnyModel } from "../../src/index.ts"

/**
 * Lists all reachable states and steps, synchronously.
 *
 * @throws TooLarge, or a ModelError.
 */
export const explore = (model: AnyModel, limit: number): GraphSearch["graph"] => {
  const search = new GraphSearch(model, limit, new Memory())
  search.run(Infinity)
  return search.graph
}
