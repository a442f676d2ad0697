import { Effect, Exit, Scope } from "effect"
import { afterEach, describe, expect, it, vi } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { type ClusterOptions, joinCluster } from "../../../model-check/cluster/index.ts"
import { ViewChanged } from "../../../model-check/engine/cluster/runners.ts"
import { TwoPhase } from "../../../spec/tla/index.ts"
import { freePorts } from "../../src/runtime/free-ports.ts"

const addresses = async (count: number) => (await freePorts(count)).map((port) => `127.0.0.1:${port}`)

const leaving: Array<() => Promise<void>> = []
afterEach(() => Promise.all(leaving.splice(0).map((leave) => leave())))

/** A runner that stays until it leaves, or the test ends. */
const joined = async (options: ClusterOptions) => {
  const scope = Effect.runSync(Scope.make())
  const leave = () => Effect.runPromise(Scope.close(scope, Exit.void))
  leaving.push(leave)
  return { ...await Effect.runPromise(Scope.provide(joinCluster(options), scope)), leave }
}

it("delivers each message to its receiver, and restarts all runners when one is replaced", async () => {
  const runners = await addresses(3)
  const notices: Array<string> = []
  const runner = (self: number) =>
    joined({ runners, self: runners[self], onNotice: (notice) => self === 0 && notices.push(notice) })
  const all = await Promise.all([0, 1, 2].map(runner))
  const send = (round: number, from: number) => all[from].exchange([0, 1, 2].map((to) => `${round}: ${from} to ${to}`))
  const expectedIn = (round: number) => [0, 1, 2].map((to) => [0, 1, 2].map((from) => `${round}: ${from} to ${to}`))
  expect(await Promise.all([0, 1, 2].map((from) => send(1, from)))).toEqual(expectedIn(1))

  await all[2].leave()
  const aborted = [0, 1].map((from) => send(2, from).catch((error) => error))
  all[2] = await runner(2)
  const early = send(3, 2)
  expect(await Promise.all(aborted)).toEqual([new ViewChanged(), new ViewChanged()])
  expect(await Promise.all([send(3, 0), send(3, 1), early])).toEqual(expectedIn(3))
  expect(notices).toContain(
    "a runner was replaced; all runners restart from their last checkpoint, or from the beginning",
  )
})

it("starts although fetch reuses a dead connection to the previous runner on its port", async () => {
  const runners = await addresses(1)
  const cause = Object.assign(new Error("other side closed"), { code: "UND_ERR_SOCKET" })
  using fetching = vi.spyOn(globalThis, "fetch").mockRejectedValueOnce(new TypeError("fetch failed", { cause }))
  const { exchange } = await joined({ runners, self: runners[0] })
  expect(fetching).toHaveBeenCalled()
  expect(await exchange(["own"])).toEqual(["own"])
})

it("keeps working after a malformed request", async () => {
  const runners = await addresses(2)
  const all = await Promise.all(runners.map((self) => joined({ runners, self })))
  const url = `http://${runners[0]}/`
  expect(await (await fetch(url)).text()).toBe("this is a Touchstone cluster runner\n")
  await (await fetch(url, { method: "POST", body: "nonsense" })).arrayBuffer()
  expect(await Promise.all(all.map(({ exchange, self }) => exchange([self, self])))).toEqual([[0, 1], [0, 1]])
})

describe("rejects", () => {
  it.each([
    [{ runners: ["a"], self: "a" }, "\"a\" is not a valid runner address; use host:port, such as 10.0.0.1:7700"],
    [{ runners: ["a:70000"], self: "a:70000" }, "\"a:70000\" is not a valid runner address"],
    [{ runners: "a:1,b:1", self: "a:1" }, "runners must be a list"],
    [{ runners: ["a:1", "a:1"], self: "a:1" }, "a:1 is listed twice in the runners; each runner needs its own port"],
    [{ runners: ["a:1"], self: "b:1" }, "this runner, b:1, is not one of a:1; spell it exactly as in that list"],
    [{ runners: ["a:1"], self: "a:1", as: "a:1" }, "as"],
    [{ runners: ["127.0.0.1:10080"], self: "127.0.0.1:10080" }, "cannot listen on 127.0.0.1:10080: bad port"],
  ])("%j", async (options, message) => {
    await expect(joined(options as ClusterOptions)).rejects.toMatchObject({
      _tag: "ClusterFailed",
      message: expect.stringContaining(message),
    })
  })

  it("a port that is in use", async () => {
    const runners = await addresses(1)
    await joined({ runners, self: runners[0] })
    await expect(joined({ runners, self: runners[0] })).rejects.toThrow("address already in use")
  })

  it("a runner with another list", async () => {
    const runners = await addresses(2)
    const first = await joined({ runners, self: runners[0] })
    await joined({ runners: runners.toReversed(), self: runners[1] })
    await expect(first.exchange([0, 0])).rejects.toThrow("all runners need the same list, in the same order")
  })

  it.each([
    [{ search: "dfs" as const }, "search is \"dfs\""],
    [{ threads: { count: 2, module: "" } }, "a runner is single-threaded; start one runner per core"],
  ])("a check with %j", async (options, reason) => {
    const runners = await addresses(1)
    const cluster = await joined({ runners, self: runners[0] })
    await expect(Effect.runPromise(check(TwoPhase({ rms: 2 }), { ...options, cluster }))).rejects.toThrow(
      `this search cannot run on a cluster: ${reason}`,
    )
  })
})
