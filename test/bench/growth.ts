/**
 * `npm run bench -- growth [--only PATTERN] [--mode MODE]… [--clients N]… [--operations N] [--seconds N]`: how the cost of
 * checking a history grows with its length, for each built-in specification.
 *
 * A mode is `linearizable`, `online`, `timeouts`, `sequential` or `causal`. The last three are for objects that hold data,
 * and 2 % of their operations time out. At the two weaker levels, queries also lag behind the updates.
 * Each cell has the CPU seconds and the MB for `--operations` (100,000), and in parentheses their ratios to a tenth of that
 * length. Both are the worse of a correct history and one with a late violation. The MB are the growth of the peak resident
 * memory, history included; online, they are what the judge keeps. A check is stopped after `--seconds` (5) of CPU time.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { parseArgs } from "node:util"
import { type Consistency, judge, OnlineJudge, operationsOf } from "../../model-check/oracle/index.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { DATA_WORKLOADS, type Shape, type Workload, workloadEvents, WORKLOADS } from "./growth-workloads.ts"

const { values: flags } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    mode: { type: "string", multiple: true, default: ["linearizable", "online", "timeouts", "sequential", "causal"] },
    clients: { type: "string", multiple: true, default: ["3", "30"] },
    operations: { type: "string", default: "100000" },
    seconds: { type: "string", default: "5" },
    /** Measures one cell in this process. Each has its own, because peak memory never falls. */
    cell: { type: "string" },
  },
})
const [OPERATIONS, MILLISECONDS] = [Number(flags.operations), 1_000 * Number(flags.seconds)]
/** The number of updates that a query may miss at the weaker levels. */
const LAG = 3
const TIMEOUTS = 0.02

const cpuMilliseconds = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1_000
}

/** Makes time limits count CPU time, so that other load changes no verdict. Reading it is too slow for every call. */
const useCpuClock = (): void => {
  const wallClock = performance.now.bind(performance)
  let [readAt, time] = [-Infinity, 0]
  performance.now = () => {
    if (wallClock() > readAt + 10) [readAt, time] = [wallClock(), cpuMilliseconds()]
    return time
  }
}

const liveBytes = (): number => (globalThis.gc!(), process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers)

interface Measurement {
  readonly verdict: string
  readonly milliseconds: number
  readonly bytes: number
}

const online = (workload: Workload, shape: Shape): Measurement => {
  const events = [...workloadEvents(workload, shape)]
  const [bytes, started] = [liveBytes(), cpuMilliseconds()]
  const checker = new OnlineJudge(workload.object)
  const end = performance.now() + MILLISECONDS
  let verdict = "consistent"
  for (let at = 0; at < events.length && verdict === "consistent"; at++) {
    verdict = performance.now() > end ? "unknown" : checker.record(events[at]).verdict
  }
  const measurement = { verdict, milliseconds: cpuMilliseconds() - started, bytes: liveBytes() - bytes }
  // The events and the judge must outlive the measurement.
  checker.record({ ...events[0], process: "last" })
  return measurement
}

const offline = (workload: Workload, shape: Shape, mode: string, resident: number): Measurement => {
  const consistency = (mode === "timeouts" ? "linearizable" : mode) as Consistency
  const faults = { lag: consistency === "linearizable" ? 0 : LAG, timeouts: mode === "linearizable" ? 0 : TIMEOUTS }
  const events = Iterator.from(workloadEvents(workload, { ...shape, ...faults }))
  const isTimed = "timed" in workload.object
  const history = operationsOf(isTimed ? events.map((event, at) => ({ ...event, milliseconds: at / 8 })) : events)
  globalThis.gc!()
  const started = cpuMilliseconds()
  const { verdict } = judge(workload.object, history, { consistency, milliseconds: MILLISECONDS })
  return {
    verdict,
    milliseconds: cpuMilliseconds() - started,
    bytes: 1_024 * process.resourceUsage().maxRSS - resident,
  }
}

const cell = (workload: Workload, mode: string, clients: number): string => {
  useCpuClock()
  const resident = process.memoryUsage.rss()
  const measure = (shape: Shape): Measurement =>
    mode === "online" ? online(workload, shape) : offline(workload, shape, mode, resident)
  const worst: Array<Omit<Measurement, "verdict">> = []
  // The first round only compiles the code.
  for (const count of [OPERATIONS / 100, OPERATIONS / 10, OPERATIONS]) {
    const both: Array<Measurement> = []
    for (const isViolated of [false, true]) {
      const { verdict } = both[both.length] = measure({ count, clients, isViolated })
      if (verdict === "unknown") return `${isViolated ? "violation " : ""}undecided at ${count}`
      // A weaker level may allow the violation.
      const isWrong = verdict === "consistent"
        ? isViolated && mode !== "sequential" && mode !== "causal"
        : !isViolated
      if (isWrong) throw new Error(`the verdict is ${verdict} for ${count} operations`)
    }
    worst.push({
      milliseconds: Math.max(...both.map(({ milliseconds }) => milliseconds)),
      // Less than a megabyte is noise.
      bytes: Math.max(1e6, ...both.map(({ bytes }) => bytes)),
    })
  }
  const [, short, long] = worst
  return `${(long.milliseconds / 1_000).toFixed(1)} s (${Math.round(long.milliseconds / short.milliseconds)}), ` +
    `${Math.round(long.bytes / 1e6)} MB (${Math.round(long.bytes / short.bytes)})`
}

if (flags.cell !== undefined) console.log(cell(WORKLOADS[flags.cell], flags.mode[0], Number(flags.clients[0])))
else {
  for (const mode of flags.mode) {
    const rows = Object.entries(mode === "linearizable" || mode === "online" ? WORKLOADS : DATA_WORKLOADS)
      .filter(([title]) => new RegExp(flags.only).test(title))
      // A lease needs real-time order, and the times of whole operations.
      .filter(([, { object }]) => mode === "linearizable" || !("timed" in object))
      .map(([title]) => {
        const cells = flags.clients.map((clients) => {
          const own = { cell: title, mode, clients, operations: flags.operations, seconds: flags.seconds }
          const args = Object.entries(own).map(([name, value]) => `--${name}=${value}`)
          return execFileSync(process.execPath, ["--expose-gc", import.meta.filename, ...args], { encoding: "utf8" })
            .trim()
        })
        return [title, ...cells]
      })
    console.log(`${columns([mode, ...flags.clients.map((clients) => `${clients} clients`)], rows)}\n`)
  }
}
