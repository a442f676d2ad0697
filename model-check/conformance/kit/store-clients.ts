/**
 * The search of the kits whose subjects are clients of a store.
 *
 * Small fixed workloads are searched exhaustively as far as the budget allows, and then randomly. After them fast-check
 * generates further workloads, and shrinks one that fails. An execution has at most two faults.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import type { SimulationOptions, SimulationResult, World } from "../../simulation/index.ts"
import { loadFastCheck } from "../../simulation/search/fast-check.ts"
import { runProperty } from "../../simulation/search/property-runner.ts"
import { type Kit, KitRun, type KitScenario, type WorkloadLabel } from "./kit.ts"
import type { KitFault, KitSettings } from "./options.ts"
import { isClockFault } from "./requested-faults.ts"
import type { KitResult } from "./result.ts"
import type { Sharing, StoreConnector } from "./store-connector.ts"
import { StoreControls } from "./store-controls.ts"
import { decodeWorkload, encodeWorkload } from "./workload-id.ts"

/** The faults that may hit the clients in one execution. */
export type Faults = KitFault | ReadonlyArray<KitFault> | undefined

/** With both, a call can fail while its request is late, so that the request arrives after the caller has moved on. */
export const ZOMBIE_REQUEST: Faults = ["late", "lost"]

/** The clients' plan, as JSON, and their faults. */
export interface Workload<Plan> {
  readonly plan: Plan
  readonly fault?: Faults
  /** Its share of the budget, by default 1. With 0 only its plain schedule runs, which suits a long execution. */
  readonly weight?: number
  /**
   * Whether its steps come on top of the budget. A workload that is added to a released kit needs this: with smaller
   * shares, the others could miss a fault, and a test that has passed would become incomplete.
   */
  readonly isExtra?: boolean
}

/** A kit for clients of a store. Its scenarios reach `success` when an operation works as it does on a new store. */
interface ClientKit<Case extends string, Plan> extends Kit<Case> {
  readonly connector: StoreConnector
  /** The simplest first. Replay tokens refer to them by position, so add new ones at the end. */
  readonly fixed: ReadonlyArray<Workload<Plan>>
  /** The workloads for the faults that a test can ask for. Those that apply run early, on top of the budget. */
  readonly onRequest?: ReadonlyArray<Workload<Plan>>
  readonly generated: (fc: typeof FastCheck) => FastCheck.Arbitrary<Plan>
  /** Costly workloads for which the other searches have shown a need. They run last, each with this many steps. */
  readonly followUps?: (steps: number) => ReadonlyArray<Workload<Plan>>
  /** Removes from a plan what only the strict value of an open fact allows, unless the subject declares that value. */
  readonly admitted?: (plan: Plan) => Plan
  readonly describe: (plan: Plan) => string
  readonly scenario: (plan: Plan) => KitScenario<Case | "success">
  /** The longest delay or pause, in virtual milliseconds. */
  readonly maxDelay: number
  /** Present if `progress` may depend on the store's clock. A `plan` passes only if that clock is virtual. */
  readonly expiry?: { readonly plan?: Plan } | undefined
}

/**
 * The steps for each fixed workload, on average. A shallow pass comes first, so that a simple bug is found quickly.
 * Beyond `MAX_SHARES` workloads the total stays the same.
 */
const PASSES = [["exhaustive", 1_200], ["exhaustive", 4_800], ["random", 2_000]] as const
const MAX_SHARES = 16

/** The steps for all generated workloads, for each of them, and for shrinking one. */
const GENERATED = { total: 35_000, each: 1_000, shrinking: 40_000 }

/** Multiplies the weights of the workloads for a requested fault. They are few, and that fault is the test's point. */
const REQUESTED_WEIGHT = 3

/** The steps for each follow-up workload. One long execution may use them all. */
const FOLLOW_UP_STEPS = 100_000

/** The share of the budget on a real server, where a step costs several times as much as in memory. */
const REAL_SERVER_EFFORT = { redis: 0.2, postgres: 0.125 }

const IN_PROCESS = "The lock never calls its store, and the kit's clients are separate programs. An in-process lock " +
  "belongs in store, as in { inProcess: true, store: () => new Mutex(), client: (mutex) => " +
  "({ withLock: (section) => mutex.runExclusive(section) }) }."

/** The limit of a kit whose subject may have `sharedClient`. */
export const sharingLimit = (sharedClient: boolean | undefined): string =>
  sharedClient === false
    ? "Each caller has a client of its own, as sharedClient: false declares."
    : "Callers share a client only in executions without faults."

/** The name of the client at a position in a plan. */
export const clientName = (index: number): string => String.fromCodePoint(0x61 + index)

/** Adds the client that runs last, alone and without faults. The execution ends with it, even if timers remain. */
export const addProbe = (world: World, body: (name: string) => Promise<void>): void =>
  world.process("probe", () => body("probe").then(world.stop), { probe: true })

/**
 * Adds a process for each caller, or one for all if they share something.
 *
 * @param create - creates the client with an id.
 */
export const addCallers = <Client>(
  world: World,
  sharing: Sharing | undefined,
  create: (id: string) => Client,
  callers: ReadonlyArray<(id: string, client: Client) => Promise<void>>,
): void => {
  const run = (index: number, client = create(clientName(index))): Promise<void> =>
    callers[index](clientName(index), client)
  if (sharing === undefined) {
    for (const index of callers.keys()) world.process(clientName(index), () => run(index))
  } else {
    world.process("app", () => {
      const shared = sharing === "client" ? create("app") : undefined
      return Promise.all(callers.map((_, index) => run(index, shared)))
    })
  }
}

/** The start of a plan's description. */
export const describeSharing = (sharing: Sharing | undefined): string =>
  sharing === undefined ? "" : `the callers share one ${sharing}; `

const faultsOf = ({ fault = [] }: Workload<unknown>): ReadonlyArray<KitFault> => [fault].flat()

/** The positions of the fixed workloads depend on the open facts, so the token of a strict search has the whole workload. */
const labelOf = <Plan>(kit: ClientKit<string, Plan>, workload: Workload<Plan>, isStrict = false): WorkloadLabel => ({
  id: kit.fixed.includes(workload) && !isStrict ? String(kit.fixed.indexOf(workload)) : encodeWorkload(workload),
  title: kit.describe(workload.plan),
})

const searchWorkloads = async <Plan>(
  kit: ClientKit<string, Plan>,
  run: KitRun<string>,
  { effort, seed, strictFacts = [], without }: KitSettings,
): Promise<KitResult> => {
  const fc = await loadFastCheck(kit.name)
  const label = (workload: Workload<Plan>): WorkloadLabel => labelOf(kit, workload, strictFacts.length > 0)
  const search = (workload: Workload<Plan>, steps: number, options: SimulationOptions): Promise<SimulationResult> => {
    const budgets: { [Fault in KitFault]?: number } = {}
    for (const fault of faultsOf(workload)) budgets[fault] = (budgets[fault] ?? 0) + 1
    const maxSkew = faultsOf(workload).some(isClockFault) ? kit.requested?.maxSkew : undefined
    return run.search(kit.scenario(workload.plan), {
      ...options,
      faults: { maxDelay: kit.maxDelay, ...budgets, ...maxSkew && { maxSkew } },
      maxTotalSteps: Math.max(1, Math.ceil(steps)),
    }, label(workload).id)
  }
  const kinds = [...kit.faults, ...kit.requested?.faults ?? []]
  const isTolerated = (fault: KitFault): boolean => kinds.includes(fault) && !without.includes(fault)
  const applies = (workload: Workload<Plan>): boolean => faultsOf(workload).every(isTolerated)
  // `sharedClient` changes no other workload, and the first search has passed those.
  const isOnlyShared = strictFacts[0] === "sharedClient"
  const all = kit.fixed.filter(({ plan }) => !isOnlyShared || Object(plan).sharing === "client")
  const requested = (isOnlyShared ? [] : kit.onRequest ?? []).filter(applies)
    .map(({ weight = 1, ...workload }) => ({ ...workload, weight: REQUESTED_WEIGHT * weight, isExtra: true }))
  // The simplest workload stays first, since it explains the mistakes of a test.
  const fixed = all.filter(applies).toSpliced(1, 0, ...requested)

  const open = new Set(fixed)
  for (const [pass, [kind, budget]] of PASSES.entries()) {
    let left = effort * budget * Math.min(all.length, MAX_SHARES)
    let weights = open.values().reduce((sum, { isExtra, weight = 1 }) => isExtra ? sum : sum + weight, 0)
    for (const workload of open) {
      const { isExtra, weight = 1 } = workload
      if (weight === 0 && pass > 0) continue
      // Unused budget passes to later workloads. One long execution may overrun its share, at no cost to them.
      const share = isExtra ? effort * budget * weight : weight && left * weight / weights
      const result = await search(workload, share, { search: kind, ...kind === "random" && { seed } })
      if (result.violation !== undefined) return run.violated(result, label(workload))
      if (result.verdict === "holds") open.delete(workload)
      if (isExtra) continue
      weights -= weight
      left -= Math.min(share, result.steps)
    }
  }
  const success = open.size === 0 ? "holds" : "passed"
  const searched = `${fixed.length} fixed (${fixed.length - open.size} in all schedules)`
  if (isOnlyShared) return run.finish(success, searched)

  const faults = [undefined, ...kinds, ZOMBIE_REQUEST].filter((fault = []) => [fault].flat().every(isTolerated))
  const workloads = fc.record({ plan: kit.generated(fc), fault: fc.constantFrom(...faults) })
  let failure: { readonly result: SimulationResult; readonly label: WorkloadLabel } | undefined
  let { executions } = run
  let generated = 0
  let left = effort * GENERATED.total
  await runProperty(fc, fc.noBias(workloads), seed, async (workload) => {
    if (left <= 0) return "stop"
    if (failure === undefined) generated++
    // Without a network there are so few schedules that a sample would only repeat them.
    const how = kinds.length === 0
      ? { search: "exhaustive" } as const
      : { search: "random", seed: seed ^ generated } as const
    const result = await search(workload, GENERATED.each, how)
    left -= Math.max(result.steps, GENERATED.each)
    if (result.violation === undefined) return "passed"
    if (failure === undefined) [executions, left] = [run.executions, GENERATED.shrinking]
    failure = { result, label: label(workload) }
    return "failed"
  })
  if (failure !== undefined) return { ...run.violated(failure.result, failure.label), executions }

  const steps = Math.ceil(effort * FOLLOW_UP_STEPS)
  for (const workload of kit.followUps?.(steps).filter(applies) ?? []) {
    const result = await search(workload, steps, { search: "exhaustive" })
    if (result.violation !== undefined) return run.violated(result, label(workload))
  }
  return run.finish(success, `${searched}, and a sample of ${generated} generated`)
}

const replayWorkload = <Plan>(kit: ClientKit<string, Plan>, run: KitRun<string>): Promise<KitResult | undefined> =>
  run.replay((id) => {
    const workload = /^\d+$/.test(id) ? kit.fixed[Number(id)] : decodeWorkload<Workload<Plan>>(id)
    if (!workload?.plan) return undefined
    const plan = kit.admitted?.(workload.plan) ?? workload.plan
    return { scenario: kit.scenario(plan), label: { id, title: kit.describe(plan) } }
  })

const runWithControls = async <Case extends string, Plan>(
  kit: ClientKit<Case, Plan>,
  settings: KitSettings,
): Promise<KitResult> => {
  const { expiry, name } = kit
  const controls = new StoreControls(name, kit.connector, kit.scenario(kit.fixed[0].plan))
  await controls.prepare()
  kit.requested?.check(name)
  const { hasKnownClient, hasPostgres } = kit.connector
  const share = hasKnownClient ? REAL_SERVER_EFFORT[hasPostgres ? "postgres" : "redis"] : 1
  const limits = [...kit.limits ?? [], ...controls.limits]
  const faultLimit = kit.requested?.faults.length
    ? "An execution has at most two faults."
    : "An execution has at most one fault, or a late message and a lost one. The store never crashes, and clocks never drift."
  const fixedLimits = [
    ...kit.fixedLimits ?? [],
    ...kit.faults.length > 0 ? [faultLimit] : [],
    ...hasKnownClient ? [`On this server, the budget is ${100 * share} % of that in memory.`] : [],
  ]
  // The workloads in which callers share a client have no faults.
  const faults = settings.strictFacts?.[0] === "sharedClient" && { faults: [], requested: undefined }
  const run = new KitRun<string>({ ...kit, ...faults, limits, fixedLimits }, settings)
  const search = replayWorkload(kit, run).then((replayed) =>
    replayed ?? searchWorkloads(kit, run, { ...settings, effort: settings.effort * share })
  )
  const result = await controls.reviewed(
    search,
    ["progress"],
    expiry && { control: expiry.plan && kit.scenario(expiry.plan) },
  )
  if (result.property !== "mutualExclusion" || controls.isStoreUsed) return result
  // The violation stands, since the lock may be meant to exclude other programs.
  return { ...result, report: `${result.report}\n${IN_PROCESS}` }
}

/** Runs a kit for clients of a store. */
export const runClientKit: typeof runWithControls = (kit, settings) =>
  runWithControls(kit, settings).finally(() => kit.connector.close())
