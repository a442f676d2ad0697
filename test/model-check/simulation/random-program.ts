/**
 * Small random concurrent programs, and the scenario that runs one as real asynchronous code.
 *
 * @module
 */
import * as fc from "fast-check"
import type { Scenario } from "../../../model-check/simulation/index.ts"

/** `take` waits until the register of its remote is positive, and decrements it. */
export interface Call {
  readonly remote: number
  readonly method: "get" | "add" | "set" | "take"
}

export type Instruction =
  /** Awaits all its calls, or until the timeout. */
  | { readonly op: "call"; readonly calls: ReadonlyArray<Call>; readonly timeout: number | null }
  /** Does not await its call. */
  | { readonly op: "send"; readonly call: Call }
  /** A delay of 0 is an immediate. */
  | { readonly op: "sleep"; readonly delay: number }
  | { readonly op: "clock" | "shared" | "skipIfOdd" }

export interface Program {
  readonly processes: ReadonlyArray<ReadonlyArray<Instruction>>
  readonly ordered: boolean
  readonly restart: boolean
  readonly faults: { readonly [fault in "late" | "lost" | "pause" | "crash" | "maxDelay"]: number }
}

const call: fc.Arbitrary<Call> = fc.record({
  remote: fc.constantFrom(0, 0, 1),
  method: fc.constantFrom("get", "get", "get", "add", "add", "add", "add", "set", "set", "set", "take"),
})

const instruction = (shares: boolean): fc.Arbitrary<Instruction> =>
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({
        op: fc.constant("call" as const),
        calls: fc.oneof({ weight: 5, arbitrary: fc.tuple(call) }, { weight: 1, arbitrary: fc.tuple(call, call) }),
        timeout: fc.constantFrom(null, null, null, 1, 2),
      }),
    },
    { weight: 1, arbitrary: fc.record({ op: fc.constant("send" as const), call }) },
    { weight: 3, arbitrary: fc.record({ op: fc.constant("sleep" as const), delay: fc.nat(2) }) },
    { weight: 3, arbitrary: fc.record({ op: fc.constantFrom("clock", "skipIfOdd", shares ? "shared" : "clock") }) },
  )

/** @param shares - whether processes may update a common variable. */
export const programs = (shares: boolean): fc.Arbitrary<Program> =>
  fc.noBias(fc.record({
    processes: fc.constantFrom([4], [1, 1], [2, 1], [3, 1], [2, 2], [3, 2], [1, 1, 1]).chain((lengths) =>
      fc.tuple(...lengths.map((length) => fc.array(instruction(shares), { minLength: length, maxLength: length })))
    ),
    ordered: fc.boolean(),
    restart: fc.boolean(),
    faults: fc.tuple(fc.array(fc.constantFrom("late", "lost", "pause", "crash"), { maxLength: 2 }), fc.nat(2)).map(
      ([faults, delay]) => {
        const budgets = { late: 0, lost: 0, pause: 0, crash: 0, maxDelay: delay + 1 }
        for (const fault of faults) budgets[fault]++
        return budgets
      },
    ),
  }))

/** The scenario of a program. Each execution adds the final registers and the logs of all processes to `outcomes`. */
export const scenarioOf = ({ ordered, processes, restart }: Program, outcomes: Set<string>): Scenario => (world) => {
  const start = Date.now()
  const registers = [0, 0]
  let shared = 0
  const remotes = registers.map((_, index) => {
    const takers: Array<(value: number) => void> = []
    const changed = (): number => {
      while (registers[index] > 0 && takers.length > 0) takers.shift()!(registers[index]--)
      return registers[index]
    }
    return world.remote(
      `r${index}`,
      {
        get: async () => registers[index],
        add: async () => (registers[index]++, changed()),
        set: async (value: number) => (registers[index] = value, changed()),
        take: () => new Promise<number>((resolve) => (takers.push(resolve), changed())),
      },
      { ordered },
    )
  })
  const logs = processes.map((): Array<unknown> => [])
  processes.forEach((instructions, index) =>
    world.process(`p${index}`, async () => {
      const log = logs[index]
      let last = 0
      const perform = ({ method, remote }: Call): Promise<number> => remotes[remote][method](last + index + 1)
      for (let at = 0; at < instructions.length; at++) {
        const instruction = instructions[at]
        if (instruction.op === "clock") log.push(`t${Date.now() - start}`)
        else if (instruction.op === "shared") log.push(`s${shared++}`)
        else if (instruction.op === "skipIfOdd") at += last % 2
        else if (instruction.op === "send") perform(instruction.call).catch(() => {})
        else if (instruction.op === "sleep") {
          const { delay } = instruction
          await new Promise((resolve) => delay === 0 ? setImmediate(resolve) : setTimeout(resolve, delay))
        } else if (instruction.op === "call") {
          const { calls, timeout } = instruction
          const results = calls.map((call) =>
            perform(call).then((value) => log.push(last = value), () => log.push("lost"))
          )
          let timer: NodeJS.Timeout | undefined
          await Promise.race([
            Promise.all(results),
            new Promise((resolve) =>
              timer = timeout ? setTimeout(() => resolve(log.push("timeout")), timeout) : undefined
            ),
          ])
          clearTimeout(timer)
        }
      }
      log.push("end")
    }, { restart })
  )
  return () => void outcomes.add(JSON.stringify([registers, logs]))
}
