/**
 * The search of the saga and outbox kits. Their bugs often need a second fault during the recovery from a first, so a
 * systematic pass places one fault everywhere, and a random pass combines several.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import type { FaultBudgets, SimulationOptions } from "../../simulation/index.ts"
import { loadFastCheck, withoutGlobals } from "../../simulation/search/fast-check.ts"
import { type Kit, KitRun, type KitScenario, type WorkloadLabel } from "../kit/kit.ts"
import { type KitFault, type KitSettings, MAX_DELAY, STORE_FAULTS } from "../kit/options.ts"
import type { KitResult } from "../kit/result.ts"
import type { StoreConnector } from "../kit/store-connector.ts"
import { StoreControls } from "../kit/store-controls.ts"
import { decodeWorkload, encodeWorkload } from "../kit/workload-id.ts"
import { SERVICE_LIMITS, type ServicePlan } from "./remote-services.ts"

/** The workloads of a kit for services. */
export interface ServiceWorkloads<Plan> {
  /** Run once, in the plain schedule. The first must reach the case `success`, which `StoreControls` needs. */
  readonly plain: ReadonlyArray<Plan>
  /** Run with this fault or one reordering, at each step in turn. The budget may end early, so the vital come first. */
  readonly fixed: ReadonlyArray<readonly [fault: KitFault, plan: Plan]>
  /** Run in random schedules, without faults of the simulation. */
  readonly racing: ReadonlyArray<Plan>
  readonly generated: (fc: typeof FastCheck) => FastCheck.Arbitrary<Plan>
  readonly describe: (plan: Plan) => string
}

/** A kit whose subject has a store, and calls remote services. */
interface ServiceKit<Case extends string, Plan extends ServicePlan>
  extends Omit<Kit<Case>, "faults" | "limits">, ServiceWorkloads<Plan>
{
  readonly connector: StoreConnector
  /** The properties that a wait for a server's own clock could violate. */
  readonly liveness: ReadonlyArray<string>
  readonly scenario: (plan: Plan) => KitScenario<Case | "success">
}

/** The steps for each kind of workload. A step on a real server costs several times as much as one in memory. */
const BUDGETS = {
  inMemory: { fixed: 40_000, racing: 12_000, generated: 45_000 },
  real: { fixed: 13_000, racing: 3_000, generated: 5_000 },
}

/** The maximum number of steps for one workload. */
const SHARE = { fixed: 3_500, generated: 600 }

/**
 * A late write may reach the store after the writes of a retry or a restart. Hardly any log is fenced against that
 * together with further faults, so a delay is combined with at most one crash or one outage.
 */
const combinationsFor = ({ outage }: ServicePlan): ReadonlyArray<FaultBudgets> => [
  { crash: 4 },
  { crash: 3, lost: 3 },
  outage === undefined ? { late: 1, crash: 1 } : { late: 1 },
  { crash: 2, lost: 4 },
  { late: 3 },
]

const searchWorkloads = async <Plan extends ServicePlan>(
  kit: ServiceKit<string, Plan>,
  run: KitRun<string>,
  { effort, seed, without }: KitSettings,
  budget: typeof BUDGETS.real,
): Promise<KitResult> => {
  const labelOf = (plan: Plan): WorkloadLabel => ({ id: encodeWorkload(plan), title: kit.describe(plan) })
  const replayed = await run.replay((id) => {
    const plan = decodeWorkload<Plan>(id)
    return plan && { scenario: kit.scenario(plan), label: labelOf(plan) }
  })
  if (replayed !== undefined) return replayed

  let steps = 0
  /** Returns the result if it is a violation. */
  const search = async (given: Plan, faults: FaultBudgets, options: SimulationOptions) => {
    // An outage loses calls, and may also delay them.
    const isLeftOut = without.includes("lost") || (without.includes("late") && given.outage?.handled === "late")
    const plan = isLeftOut ? { ...given, outage: undefined } : given
    const allowed = Object.entries(faults).filter(([fault]) => !without.includes(fault as KitFault))
    const result = await run.search(kit.scenario(plan), {
      ...options,
      faults: { ...Object.fromEntries(allowed), maxDelay: MAX_DELAY },
    }, encodeWorkload(plan))
    steps += result.steps
    return result.violation && run.violated(result, labelOf(plan))
  }

  for (const plan of kit.plain) {
    const violation = await search(plan, {}, { maxExecutions: 1 })
    if (violation !== undefined) return violation
  }
  steps = 0
  let fixed = kit.plain.length + kit.racing.length
  for (const [fault, plan] of kit.fixed) {
    if (steps >= effort * budget.fixed) break
    fixed++
    const violation = await search(
      plan,
      { [fault]: 1 },
      { maxDeviations: 1, maxTotalSteps: Math.ceil(effort * SHARE.fixed) },
    )
    if (violation !== undefined) return violation
  }
  const fc = await loadFastCheck(kit.name)
  for (const plan of kit.racing) {
    const maxTotalSteps = Math.ceil(effort * budget.racing / kit.racing.length)
    const violation = await search(plan, {}, { search: "random", seed, maxTotalSteps })
    if (violation !== undefined) return violation
  }
  // Unused budget passes to the generated workloads.
  const total = effort * (budget.fixed + budget.racing + budget.generated)
  let generated = 0
  const numRuns = Math.ceil(total / SHARE.generated)
  const plans = await fc.sample(fc.noBias(kit.generated(fc)), { ...withoutGlobals(fc), seed, numRuns })
  for (const plan of plans) {
    const combinations = combinationsFor(plan)
    const violation = await search(plan, combinations[generated++ % combinations.length], {
      search: "random",
      seed: seed ^ generated << 8,
      maxTotalSteps: SHARE.generated,
    })
    if (violation !== undefined) return violation
    if (steps >= total) break
  }
  return run.finish("passed", `${fixed} fixed, and a sample of ${generated} generated`)
}

const runWithControls = async <Case extends string, Plan extends ServicePlan>(
  kit: ServiceKit<Case, Plan>,
  settings: KitSettings,
): Promise<KitResult> => {
  const controls = new StoreControls(kit.name, kit.connector, kit.scenario(kit.plain[0]))
  await controls.prepare()
  const { isReal } = controls
  const fixedLimits = [
    ...kit.fixedLimits ?? [],
    ...SERVICE_LIMITS,
    ...isReal ? ["On a real server the budget is about a fifth of that in memory; raise effort."] : [],
  ]
  const run = new KitRun<string>({ ...kit, faults: STORE_FAULTS, limits: controls.limits, fixedLimits }, settings)
  const search = searchWorkloads(kit, run, settings, isReal ? BUDGETS.real : BUDGETS.inMemory)
  return controls.reviewed(search, kit.liveness, {})
}

/** Runs a kit for services. */
export const runServiceKit: typeof runWithControls = (kit, settings) =>
  runWithControls(kit, settings).finally(() => kit.connector.close())
