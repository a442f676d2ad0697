import { Option } from "effect"
import { expect, it } from "vitest"
import { threadsFor, workersFor } from "../../../../model-check/cli/check/thread-count.ts"

const none = { threads: Option.none(), maxStates: Option.none(), memory: Option.none() }
const holds = { verdict: "holds" } as const
const machine = (cores: number, gibibytes = 64) => ({ cores: () => cores, memory: () => gibibytes * 2 ** 30 })

it("uses one thread per core, up to eight and within the available memory", () => {
  const machines = [machine(1), machine(6), machine(64), machine(6, 3.5), machine(6, 0.5)]
  expect(machines.map((one) => threadsFor(none, holds, one))).toEqual([1, 6, 8, 3, 1])
})

it("uses one thread when more would not help", () => {
  expect([
    threadsFor({ ...none, memory: Option.some(2 ** 33) }, holds, machine(6)),
    threadsFor({ ...none, maxStates: Option.some(1e7) }, holds, machine(6)),
    threadsFor(none, { verdict: "violated", property: "safe" }, machine(6)),
    threadsFor(none, { ...holds, distinct: 1_200_000 }, machine(6)),
    threadsFor(none, { ...holds, distinct: 5_000_000 }, machine(6)),
  ]).toEqual([1, 1, 1, 1, 6])
})

it("respects --threads", () => {
  expect(threadsFor({ ...none, threads: Option.some(12), memory: Option.some(2 ** 33) }, holds, machine(2))).toBe(12)
})

it("defaults the number of workers to the cores divided by --threads, within the available memory", () => {
  const max = (flags: Partial<Parameters<typeof workersFor>[0]>, on = machine(6)) =>
    workersFor({ ...none, workers: Option.none(), ...flags }, on).max
  expect([max({}), max({}, machine(64)), max({}, machine(6, 2.5))]).toEqual([6, 8, 2])
  expect([1, 2, 4, 12].map((threads) => max({ threads: Option.some(threads) }))).toEqual([6, 3, 1, 1])
  expect([0.5, 3].map((gibibytes) => max({ memory: Option.some(gibibytes * 2 ** 30) }))).toEqual([1, 3])
  expect(max({ workers: Option.some(12), memory: Option.some(2 ** 29) })).toBe(12)
})
