/**
 * Random programs of isolated processes, with everything that can enable, disable or cut off a step.
 *
 * @module
 */
import { Effect, Scheduler } from "effect"
import * as fc from "fast-check"
import { setImmediate as immediate, setTimeout as sleep } from "node:timers/promises"
import type { FaultBudgets, Scenario } from "../../../model-check/simulation/index.ts"

const INSTRUCTIONS = [
  ...["call", "call", "call", "send", "timeout", "cancel", "abort", "abortLater"] as const,
  ...["sleep", "immediate", "background", "backgroundTimer", "fibers", "property", "skip"] as const,
  ...["longTimeout"] as const,
]
const METHODS = ["swap", "swap", "swap", "swap", "swap", "wait", "yields", "sleeps", "forwards"] as const

type Method = typeof METHODS[number]
type Instruction = typeof INSTRUCTIONS[number]

export interface IsolatedProgram {
  readonly processes: ReadonlyArray<{
    readonly code: ReadonlyArray<readonly [Instruction, Method]>
    readonly role: "plain" | "restart" | "daemon" | "reliable" | "logsFailures"
  }>
  readonly ordered: boolean
  /** If present, the processes call the remote through a fetch handler of this kind. */
  readonly handler?: "stateful" | "restart" | "stateless" | undefined
  readonly faults: FaultBudgets
  /** The first process stops the world before it returns, or the world runs for these milliseconds and skipped ones. */
  readonly end?: "stop" | readonly [length: number, after: number]
}

/** @param shapes - for each process, the number of its instructions. */
export const isolatedPrograms = (...shapes: Array<Array<number>>): fc.Arbitrary<IsolatedProgram> =>
  fc.noBias(fc.record({
    processes: fc.constantFrom(...shapes).chain((lengths) =>
      fc.tuple(...lengths.map((length) =>
        fc.record({
          code: fc.array(fc.tuple(fc.constantFrom(...INSTRUCTIONS), fc.constantFrom(...METHODS)), {
            minLength: length,
            maxLength: length,
          }),
          role: fc.constantFrom("plain", "restart", "daemon", "reliable", "logsFailures"),
        })
      ))
    ),
    ordered: fc.boolean(),
    handler: fc.constantFrom(undefined, "stateful", "restart", "stateless"),
    faults: fc.tuple(
      fc.array(fc.constantFrom("late", "lost", "pause", "crash"), { minLength: 1, maxLength: 2 }),
      fc.constantFrom(1, 2, undefined),
    )
      .map(([kinds, maxDelay]) => {
        const budgets = { late: 0, lost: 0, pause: 0, crash: 0, ...maxDelay && { maxDelay } }
        for (const kind of kinds) budgets[kind]++
        return budgets
      }),
  }))

/** @param started - is given the logs of each execution, which show all that the remotes and each process observe. */
export const isolatedScenario =
  ({ end, handler, ordered, processes }: IsolatedProgram, started: (logs: unknown) => void): Scenario => (world) => {
    if (typeof end === "object") world.runFor(end[0], { after: end[1] })
    const shared: Array<string> = []
    const logs = processes.map((): Array<string> => [])
    const waiters: Array<(count: number) => void> = []
    const swap = (who: string): number => {
      waiters.shift()?.(shared.length)
      return shared.push(`${who}@${performance.now()}`)
    }
    const backend = world.remote("backend", async (who: string) => swap(who))
    const db = world.remote(
      "db",
      {
        swap: async (who: string, _signal?: AbortSignal) => swap(who),
        wait: () => new Promise<number>((resolve) => waiters.push(resolve)),
        yields: async (who: string) => swap(who) + await immediate().then(() => swap(who)),
        sleeps: (who: string, signal?: AbortSignal) => sleep(1, who, { signal }).then(swap),
        forwards: (who: string) => backend(who),
        set mark(who: string) {
          shared.push(who)
        },
      },
      { ordered },
    )
    /** What each request has observed. A stateful handler also counts the steps of all its requests. */
    const requests = new Map<string, Array<unknown>>()
    let memory = 0
    if (handler !== undefined) {
      world.fetch(async ({ signal, url }) => {
        const [method, who] = new URL(url).search.slice(1).split("&") as [Method, string]
        const observed = requests.get(who) ?? []
        const observe = (value: unknown): unknown =>
          observed.push([value, signal.aborted, performance.now(), handler === "stateless" || memory++])
        requests.set(who, observed)
        observe("request")
        const count = await (method === "sleeps" ? sleep(1, 1) : db[method](who))
        observe(count)
        return new Response(null, { status: 200, statusText: String(count) })
      }, { stateless: handler === "stateless", ...handler === "restart" && { restart: () => void (memory = 0) } })
    }
    const send = (method: Method, who: string, signal?: AbortSignal): Promise<number> =>
      handler === undefined
        ? db[method](who, signal)
        : fetch(`http://app.test/?${method}&${who}`, { signal: signal ?? null })
          .then(({ statusText }) => Number(statusText) || 0)
    started([shared, logs, { toJSON: () => [...requests.keys()].toSorted().map((who) => [who, requests.get(who)]) }])

    processes.forEach(({ code, role }, index) => {
      const name = `p${index}`
      const log = (entry: unknown): void => void logs[index].push(`${entry}@${performance.now()}`)
      const body = async (): Promise<void> => {
        let last = 0
        let at = 0
        const call = (method: Method, signal?: AbortSignal): Promise<void> =>
          send(method, `${name}.${at}`, signal).then((count) => log(last = count), (error) => {
            log(error.name)
            if (role === "logsFailures") db.mark = name
          })
        const racing = (method: Method, timer: Disposable): Promise<void> =>
          call(method).then(() => timer[Symbol.dispose]())
        const perform: Record<Instruction, (method: Method) => unknown> = {
          call,
          send: (method) => void call(method),
          timeout: (method) => racing(method, setTimeout(log, 1, "timeout")),
          longTimeout: (method) => racing(method, setTimeout(log, 80_000, "timeout")),
          cancel: (method) => racing(method, setImmediate(() => db.mark = name)),
          abort: (method) => {
            const controller = new AbortController()
            setImmediate(() => controller.abort())
            return call(method, controller.signal)
          },
          abortLater: (method) => call(method, AbortSignal.timeout(1)),
          sleep: () => sleep(1, "slept").then(log),
          immediate: () => immediate("immediate").then(log),
          background: () => setImmediate(log, "background").unref(),
          backgroundTimer: (method) => setTimeout(call, 1, method).unref(),
          // The default scheduler would add a sample of preemptions, which differs between two searches.
          fibers: () =>
            Effect.runPromise(Effect.map(Effect.yieldNow, () => log("fiber")), {
              scheduler: new Scheduler.MixedScheduler(),
            }),
          property: () => db.mark = name,
          skip: () => at += last % 2,
        }
        log("start")
        for (; at < code.length; at++) await perform[code[at][0]](code[at][1])
        log("end")
        if (end === "stop" && index === 0) world.stop()
      }
      const daemon = role === "daemon" && index > 0
      world.process(name, body, { restart: role === "restart" || daemon, daemon, reliable: role === "reliable" })
    })
  }
