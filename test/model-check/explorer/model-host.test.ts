import { Effect } from "effect"
import { afterEach, beforeEach, expect, it, vi } from "vitest"
import { CANCELLED, LOADING, ModelHost } from "../../../model-check/explorer/model-host.ts"
import { responder } from "../../../model-check/explorer/request.ts"

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "setTimeout", "clearTimeout"] }))
afterEach(() => void vi.useRealTimers())

const search = (expression: string) => ({ request: { way: [], wanted: { expression } } })
const SCENE = { request: { way: [] } }

const after = (seconds: number, answer: string): Effect.Effect<string> =>
  Effect.promise(() => new Promise((resolve) => setTimeout(resolve, seconds * 1_000, answer)))

/** A host whose workers take ten seconds to load. One hangs on the condition `hang`, and takes a minute for `slow`. */
const hosted = async () => {
  const workers: Array<{ isRunning: boolean; readonly crash: (reason: string) => void }> = []
  const host = new ModelHost<string>(({ onCrash, onResponse }) => {
    const worker = { isRunning: true, crash: onCrash }
    const name = `worker ${workers.push(worker)}`
    const loaded = Effect.runPromise(after(10, name)).then((answer) => onResponse({ number: LOADING, answer }))
    const respond = responder(onResponse, String)
    let hangs = false
    const receive = async ({ number, request }: any): Promise<void> => {
      await loaded
      hangs ||= request.wanted?.expression === "hang"
      if (!hangs) respond(number, () => after(request.wanted?.expression === "slow" ? 60 : 0, name))
    }
    return { postMessage: (message) => void receive(message), terminate: () => worker.isRunning = false }
  })
  await vi.advanceTimersByTimeAsync(10_000)
  /** Sends a request, and returns an object that receives its outcome. */
  const send = (query: Parameters<typeof host.send>[0]) => {
    const outcome: { answer?: string; error?: string } = {}
    void host.send(query).then((answer) => outcome.answer = answer, ({ message }) => outcome.error = message)
    return outcome
  }
  return { send, workers }
}

it("stops a search that hangs at its limit, and answers the next request with a new worker", async () => {
  const { send, workers } = await hosted()
  const hanging = send(search("hang"))
  await vi.advanceTimersByTimeAsync(19_000)
  expect(hanging).toEqual({})
  await vi.advanceTimersByTimeAsync(2_000)
  expect(hanging.error).toMatch(/^The search was stopped after its limit of 20 seconds\./)
  const scene = send(SCENE)
  await vi.advanceTimersByTimeAsync(11_000)
  expect([scene, workers.map(({ isRunning }) => isRunning)]).toEqual([{ answer: "worker 2" }, [false, true]])
})

it("replaces a worker that hangs once a later request waits, and sends only the latest again", async () => {
  const { send } = await hosted()
  const outcomes = [send(search("hang")), send(search("hang")), send(SCENE)]
  await vi.advanceTimersByTimeAsync(14_000)
  expect(outcomes).toEqual([{ error: CANCELLED }, { error: CANCELLED }, { answer: "worker 2" }])
})

it("keeps a worker that is slow but alive", async () => {
  const { send } = await hosted()
  const slow = send(search("slow"))
  await vi.advanceTimersByTimeAsync(61_000)
  expect(slow).toEqual({ answer: "worker 1" })
})

it("fails the request of a worker that crashes, and ignores that worker afterwards", async () => {
  const { send, workers } = await hosted()
  const lost = send(search("hang"))
  workers[0].crash("out of memory")
  const scene = send(SCENE)
  workers[0].crash("exited")
  await vi.advanceTimersByTimeAsync(11_000)
  expect([lost, scene]).toEqual([{ error: "out of memory" }, { answer: "worker 2" }])
})
