/**
 * The search of the kits whose subjects are clients of a store that never crashes.
 *
 * Small fixed workloads are searched exhaustively as far as the budget allows, and then randomly. After them fast-check
 * generates further workloads, and shrinks one that fails. An execution has at most one fault.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { runProperty } from "../property-runner.ts"
import type { RemoteOptions, SimulationOptions, SimulationResult, World } from "../simulation/index.ts"
import { type Kit, KitRun, type KitScenario, loadFastCheck, type WorkloadLabel } from "./kit.ts"
import type { KitFault, KitSettings } from "./options.ts"
import type { KitResult } from "./result.ts"
import { checkMethods } from "./validation.ts"

/** The clients' plan, as JSON, and the fault that may hit one of them. */
export interface Workload<Plan> {
  readonly plan: Plan
  readonly fault?: KitFault | undefined
}

/** A kit for clients of a store. */
export interface ClientKit<Case extends string, Plan> extends Kit<Case> {
  /** The simplest first. Replay tokens refer to them by position. */
  readonly fixed: ReadonlyArray<Workload<Plan>>
  readonly generated: (fc: typeof FastCheck) => FastCheck.Arbitrary<Plan>
  readonly describe: (plan: Plan) => string
  readonly scenario: (plan: Plan) => KitScenario<Case>
  /** The longest delay or pause, in virtual milliseconds. */
  readonly maxDelay: number
}

/**
 * The steps for each fixed workload, on average. A shallow pass comes first, so that a simple bug is found quickly.
 * Beyond `MAX_SHARES` workloads the total stays the same.
 */
const PASSES = [["exhaustive", 2_000], ["exhaustive", 4_000], ["random", 2_500]] as const
const MAX_SHARES = 13

/** The steps for all generated workloads, for each of them, and for shrinking one. */
const GENERATED = { total: 35_000, each: 1_000, shrinking: 40_000 }

/** The name of the client at a position in a plan. */
export const clientName = (index: number): string => String.fromCodePoint(0x61 + index)

/** Puts a store behind the network. Each element of an array is a server of its own. */
export const connect = <Store extends object>(world: World, store: Store, options?: RemoteOptions): Store =>
  Array.isArray(store)
    ? store.map((server, index) => world.remote(`store${index}`, server, options)) as Store
    : world.remote("store", checkMethods("store", store, []), options)

/** Adds the client that runs last, alone and without faults. The execution ends with it, even if timers remain. */
export const addProbe = (world: World, body: (name: string) => Promise<void>): void =>
  world.process("probe", () => body("probe").then(world.stop), { probe: true })

const encode = (workload: Workload<unknown>): string => Buffer.from(JSON.stringify(workload)).toString("base64url")

const decode = <Plan>(id: string): Workload<Plan> | undefined => {
  try {
    return JSON.parse(Buffer.from(id, "base64url").toString())
  } catch {
    return undefined
  }
}

/** Runs a kit for clients of a store. */
export const runClientKit = async <Case extends string, Plan>(
  kit: ClientKit<Case, Plan>,
  settings: KitSettings,
): Promise<KitResult> => {
  const { effort, replay, seed, without } = settings
  const run = new KitRun(kit, settings)
  const labelOf = (workload: Workload<Plan>): WorkloadLabel => ({
    id: kit.fixed.includes(workload) ? String(kit.fixed.indexOf(workload)) : encode(workload),
    title: kit.describe(workload.plan),
  })
  if (replay !== undefined) {
    return run.replay(replay, (id) => {
      const workload = /^\d+$/.test(id) ? kit.fixed[Number(id)] : decode<Plan>(id)
      return workload?.plan ? { scenario: kit.scenario(workload.plan), label: labelOf(workload) } : undefined
    })
  }

  const fc = await loadFastCheck(kit.name)
  const search = (workload: Workload<Plan>, steps: number, options: SimulationOptions): Promise<SimulationResult> =>
    run.search(kit.scenario(workload.plan), {
      ...options,
      faults: { maxDelay: kit.maxDelay, ...workload.fault && { [workload.fault]: 1 } },
      maxTotalSteps: Math.ceil(steps),
    }, labelOf(workload).id)
  const faults = [undefined, ...kit.faults.filter((fault) => !without.includes(fault))]
  const fixed = kit.fixed.filter(({ fault }) => faults.includes(fault))

  const open = new Set(fixed)
  for (const [kind, budget] of PASSES) {
    let left = effort * budget * Math.min(kit.fixed.length, MAX_SHARES)
    let waiting = open.size
    for (const workload of open) {
      // Unused budget passes to later workloads. One long execution may overrun its share, at no cost to them.
      const share = left / waiting--
      const result = await search(workload, share, { search: kind, ...kind === "random" && { seed } })
      if (result.violation !== undefined) return run.violated(result, labelOf(workload))
      if (result.verdict === "holds") open.delete(workload)
      left -= Math.min(share, result.steps)
    }
  }

  const workloads = fc.record({ plan: kit.generated(fc), fault: fc.constantFrom(...faults) })
  let failure: { readonly result: SimulationResult; readonly label: WorkloadLabel } | undefined
  let { executions } = run
  let generated = 0
  let left = effort * GENERATED.total
  await runProperty(fc, fc.noBias(workloads), seed, async (workload) => {
    if (left <= 0) return "stop"
    if (failure === undefined) generated++
    const result = await search(workload, GENERATED.each, { search: "random", seed: seed ^ generated })
    left -= Math.max(result.steps, GENERATED.each)
    if (result.violation === undefined) return "passed"
    if (failure === undefined) [executions, left] = [run.executions, GENERATED.shrinking]
    failure = { result, label: labelOf(workload) }
    return "failed"
  })
  if (failure !== undefined) return { ...run.violated(failure.result, failure.label), executions }
  return run.finish(
    open.size === 0 ? "holds" : "passed",
    `${fixed.length} fixed (${fixed.length - open.size} in all schedules), and a sample of ${generated} generated`,
  )
}
