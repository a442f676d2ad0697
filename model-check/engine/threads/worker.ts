/**
 * The entry point of a worker thread in a parallel search.
 *
 * @module
 */
import { type MessagePort, workerData } from "node:worker_threads"
import { type AnyModel, isModel } from "../../../src/model/model.ts"
import { CheckpointFailed } from "../checkpoint/checkpoint-failed.ts"
import { modelUnder } from "../checkpoint/stored-rules.ts"
import { safetyModel } from "../explore/safety-model.ts"
import { VaryingLocations } from "../state/varying-locations.ts"
import { difference, identityOf } from "../transfer/identity.ts"
import { watchNondeterminism } from "../transfer/nondeterminism.ts"
import { type PartialReport, withArguments } from "../transfer/partial-report.ts"
import { portable } from "../transfer/portable.ts"
import { probe } from "../transfer/probe.ts"
import { SearchThread } from "./search-thread.ts"
import type { ModelSource, Request, WorkerResponse } from "./threads.ts"

const port = workerData as MessagePort
const respond = (response: WorkerResponse): void => port.postMessage(response)

const loadModel = async ({ given, model, module, rules }: ModelSource): Promise<AnyModel> => {
  const exported = await import(module) as { readonly [name: string]: unknown }
  const { load } = exported
  const found: unknown = typeof load === "function"
    ? await load(given)
    : Object.values(exported).find((value) => isModel(value) && value.name === model)
  if (isModel(found) && found.name === model) return safetyModel(modelUnder(found, rules))
  throw new Error(`${module} exports neither the model ${model} nor a load function that builds it`)
}

/**
 * Set once a model has read a clock or a random source while loading, and describes the first such read. It is never
 * reset: a module is evaluated only once, so a later search would not see the read again.
 */
let nondeterminism: string | undefined

const portableReport = (searchThread: SearchThread): PartialReport =>
  withArguments(searchThread.search.exploration, searchThread.partialReport(), portable)

/** Milliseconds between two checks for an aborted search. */
const SLICE = 50

/** This thread's part of the current or most recent search. */
let searchThread: SearchThread | undefined

const handle = async (request: Request): Promise<void> => {
  if ("state" in request) {
    if (searchThread !== undefined) respond({ path: searchThread.path(request.state) })
    return
  }
  if ("tree" in request) {
    const tree = searchThread?.tree()
    if (tree !== undefined) {
      port.postMessage({ tree } satisfies WorkerResponse, [tree.steps.buffer, tree.origins.buffer])
    }
    return
  }
  const { identity, options, search, shared, source, thread, varying } = request
  searchThread = undefined
  try {
    const stopWatching = watchNondeterminism()
    const model = await loadModel(source).finally(() => {
      const noticed = stopWatching()
      nondeterminism ??= noticed
    })
    if (nondeterminism !== undefined) {
      throw new Error(`loading the model ${nondeterminism}, so threads could load different models`)
    }
    const other = difference(identity, { ...identityOf(model, options), ...probe(model, {}, shared.sizes.probe) })
    if (other !== undefined) throw new Error(`when the model is loaded again, ${other}`)
    const audits = new VaryingLocations(varying, options.auditAll)
    searchThread = new SearchThread(model, { ...options, varying: audits }, shared, thread)
  } catch (error) {
    return respond({ search, reason: error instanceof Error ? error.message : String(error) })
  }
  if (!searchThread.barrier.join()) return respond({ search })
  try {
    // Stop immediately if the search is aborted. Reaching the state limit does not abort it: each thread must then
    // finish its batch, so that all inserted states are counted.
    while (!searchThread.search.run(SLICE) && !["disk", "memory", "stopped"].includes(searchThread.barrier.ending));
    if (searchThread.search.stopped === "memory") searchThread.barrier.end("memory")
    respond({ search, partial: portableReport(searchThread) })
  } catch (error) {
    if (error instanceof CheckpointFailed) {
      searchThread.barrier.end("disk")
      return respond({ search, partial: portableReport(searchThread), reason: error.reason })
    }
    // Do not send the error. The search will be repeated on one thread, which hits the same error and reports it.
    searchThread.barrier.end("error")
    respond({ search })
  } finally {
    searchThread.close()
  }
}

port.on("message", (request: Request) => void handle(request))
