/**
 * The program of a thread that helps a search.
 *
 * @module
 */
import { type MessagePort, workerData } from "node:worker_threads"
import { isModel, type Model } from "../../../src/model/model.ts"
import { CheckpointFailed } from "./checkpoint.ts"
import { difference, identityOf } from "./identity.ts"
import { type Tally, withArguments } from "./partial-report.ts"
import { portable } from "./portable.ts"
import { Member } from "./search-thread.ts"
import type { Answer, ModelSource, Request } from "./threads.ts"

const port = workerData as MessagePort
const answer = (said: Answer): void => port.postMessage(said)

const loaded = async ({ given, model, module }: ModelSource): Promise<Model<any>> => {
  const exported = await import(module) as { readonly [name: string]: unknown }
  const { load } = exported
  const found: unknown = typeof load === "function"
    ? await load(given)
    : Object.values(exported).find((value) => isModel(value) && value.name === model)
  if (isModel(found) && found.name === model) return found
  throw new Error(`${module} exports neither the model ${model} nor a function load that makes it`)
}

const sent = (member: Member): Tally => withArguments(member.search.exploration, member.tally(), portable)

/** Milliseconds between two looks at whether the search is broken off. */
const SLICE = 50

/** The member of the search that this thread helps, or has helped. */
let member: Member | undefined

port.on("message", async (request: Request) => {
  if ("state" in request) {
    if (member !== undefined) answer({ way: member.way(request.state) })
    return
  }
  const { identity, options, search, shared, source, thread } = request
  member = undefined
  try {
    const model = await loaded(source)
    const other = difference(identity, identityOf(model, options))
    if (other !== undefined) throw new Error(`when the model is loaded again, ${other}`)
    member = new Member(model, options, shared, thread)
  } catch (error) {
    return answer({ search, reason: error instanceof Error ? error.message : String(error) })
  }
  if (!member.barrier.come()) return answer({ search })
  try {
    // Where the search is broken off, nobody waits for a thread that is in the middle of something. At a limit of states, each thread ends what it has begun: what it has
    // entered into the set is counted.
    while (!member.search.run(SLICE) && !["disk", "memory", "stopped"].includes(member.barrier.ending));
    if (member.search.stopped === "memory") member.barrier.end("memory")
    answer({ search, tally: sent(member) })
  } catch (error) {
    if (error instanceof CheckpointFailed) {
      member.barrier.end("disk")
      return answer({ search, tally: sent(member), reason: error.reason })
    }
    // One thread alone comes to the same, and says what it is.
    member.barrier.end("error")
    answer({ search })
  } finally {
    member.close()
  }
})
