/**
 * Runners within one process, which can be killed at any exchange.
 *
 * @module
 */
import { ClusterSearch } from "../../../../model-check/engine/cluster/cluster-search.ts"
import type { ClusterSizes } from "../../../../model-check/engine/cluster/runner.ts"
import { type Runners, ViewChanged } from "../../../../model-check/engine/cluster/runners.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { storedIdentityOf } from "../../../../model-check/engine/transfer/identity.ts"
import type { AnyModel } from "../../../../src/index.ts"

/** Sizes with which even the smallest model transfers states, and each level ends in a checkpoint. */
export const TINY: ClusterSizes = { page: 2, batch: 3, transferSize: [1, 2], rest: 0, kernel: 0, probe: 4, audit: 8 }

class Killed extends Error {}

/** The runner that crashes, after how many further exchanges, and whether its last messages are delivered. */
export type Kill = readonly [runner: number, exchanges: number, isSent: boolean]

/** Creates `count` runners. A killed runner rejoins with its next exchange. */
export const runnersInMemory = (count: number, kills: ReadonlyArray<Kill> = []): ReadonlyArray<Runners> => {
  const names = Array.from({ length: count }, (_, runner) => `r${runner + 1}`)
  const left = [...kills]
  let exchanges = 0
  let waiting = new Map<number, readonly [ReadonlyArray<any>, PromiseWithResolvers<any>]>()
  /** The runners that have not yet learned of a crash. */
  const stale = new Set<number>()
  const deliver = () => {
    const all = waiting
    waiting = new Map()
    const [dead = -1, after = Infinity, isSent = true] = left[0] ?? []
    // Never crash in the closing exchange: `join.ts` tolerates that, but this fake does not.
    const isKill = ++exchanges > after && ![...all.values()].every(([[message]]) => message === "finish")
    for (const [to, [, { reject, resolve }]] of all) {
      if (isKill && to === dead % count) reject(new Killed())
      else if (isKill && !isSent) reject(new ViewChanged())
      else {
        if (isKill) stale.add(to)
        resolve(names.map((_, from) => structuredClone(all.get(from)?.[0][to])))
      }
    }
    if (!isKill) return
    exchanges = 0
    left.shift()
  }
  return names.map((_, self) => {
    const exchange: Runners["exchange"] = async (messages) => {
      if (stale.delete(self)) throw new ViewChanged()
      const answer = Promise.withResolvers<any>()
      waiting.set(self, [structuredClone(messages), answer])
      if (waiting.size === count) deliver()
      return answer.promise
    }
    return { names, self, exchange, finish: async () => void await exchange(names.map(() => "finish")) }
  })
}

/** Runs the search of one runner, restarting it after each kill. Returns its report or its error. */
export const searchAsRunner = async (
  model: AnyModel,
  options: SearchOptions,
  runners: Runners,
  folder?: string,
  sizes = TINY,
): Promise<Report | Error> => {
  for (;;) {
    const search = new ClusterSearch(model, options, {
      runners,
      sizes,
      checkpoint: folder === undefined ? undefined : { folder, identity: storedIdentityOf(model, options) },
    })
    try {
      while (!await search.run(Infinity));
      return search.report()
    } catch (error) {
      if (!(error instanceof Killed)) return error as Error
    } finally {
      search.end()
    }
  }
}
