/**
 * The kit for orchestrated sagas: each completes all its steps, or compensates those that ran.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { Peer } from "../../simulation/cluster/node.ts"
import type { World } from "../../simulation/index.ts"
import type { KitScenario } from "../kit/kit.ts"
import { withFactsOfToken, withOpenFacts } from "../kit/open-facts.ts"
import { type KitOptions, type KitSettings, settingsOf, STORE_FAULTS } from "../kit/options.ts"
import { type Async, attempt, described } from "../kit/outcome.ts"
import { asserted, type KitResult } from "../kit/result.ts"
import { type CreatedStore, StoreConnector, type StoreOptions } from "../kit/store-connector.ts"
import { checkMethods, checkOneOf, checkShape } from "../kit/validation.ts"
import {
  DOWNTIME,
  IF_SLOW,
  outages,
  RemoteServices,
  type ServicePlan,
  servicePlans,
} from "../services/remote-services.ts"
import { runServiceKit, type ServiceWorkloads } from "../services/service-search.ts"
import {
  idempotentParticipant,
  SagaLedger,
  type SagaParticipant,
  type SagaShape,
  type SagaStepContext,
} from "./saga-ledger.ts"

/**
 * A saga for {@link checkSaga}.
 *
 * @category Sagas
 */
export interface SagaSubject<Store extends object | string, Participant extends object = SagaParticipant> {
  /** Creates or empties the store for the orchestrator's log. */
  readonly store: () => CreatedStore<Store>
  /** Creates the service of a step, if you test that too. By default it is a correct {@link SagaParticipant}. */
  readonly participant?: (step: SagaStepContext) => Participant
  /** Creates the orchestrator, and again after each crash. It gets a client for the service of each step, in order. */
  readonly orchestrator: (store: Store, steps: Array<Peer<Participant> & { readonly name: string }>) => {
    /**
     * Runs a new saga. Returns `true` if it has completed, and `false` if it is fully compensated. If the outcome is
     * still open, it returns nothing or throws.
     */
    run(saga: string): Async<boolean | null | void>
    /** Finishes the sagas in the log. Called after a restart, and periodically while no other call is running. */
    recover?(): Async<unknown>
  }
  /** The names of the steps. The default is `["reserve", "charge", "ship"]`. */
  readonly steps?: ReadonlyArray<string>
  /** The first step that cannot be compensated, if any. The steps after it are never rejected. */
  readonly pivot?: string
  /** Whether steps must run in order, and compensations in reverse order. The default is `true`. */
  readonly ordered?: boolean
  /** How the store is called. */
  readonly remote?: StoreOptions
}

interface Plan extends ServicePlan {
  /** For each saga, the step that rejects it, if any. */
  readonly sagas: ReadonlyArray<number | null>
  readonly isConcurrent?: boolean
}

type Case = "completion" | "compensation" | "interruption"

/** An orchestrator that polls is watched for this many steps after its sagas have ended. */
const WATCHED_STEPS = 30

const idOf = (index: number): string => `saga-${index + 1}`

/** Adds the service of each step, whose effects go to the ledgers. */
const addSteps = (
  world: World,
  services: RemoteServices,
  { participant = idempotentParticipant }: SagaSubject<any, any>,
  { steps }: SagaShape,
  sagas: ReadonlyArray<SagaLedger>,
): Array<any> =>
  steps.map((name, step) => {
    const ledgerOf = (id: unknown): SagaLedger | undefined => {
      const ledger = sagas.find((saga) => saga.id === id)
      if (ledger === undefined) world.fail("once", `${name} is called for ${shown(id)}, which is not the id of a saga`)
      // This cannot go on forever: a repeated effect violates `once`.
      services.lastProgress = world.now
      return ledger
    }
    const apply = (id: string): boolean => ledgerOf(id)?.apply(step) ?? false
    const undo = (id: string): void => ledgerOf(id)?.undo(step)
    const client = services.add(
      name,
      (disk) => checkMethods("participant of checkSaga", participant({ name, disk, apply, undo }), []),
    )
    return { ...client, name }
  })

const scenarioOf =
  (
    subject: SagaSubject<any, any>,
    connector: StoreConnector,
    shape: SagaShape,
    settings: KitSettings,
    methods: Set<string>,
    plan: Plan,
  ): KitScenario<Case | "success"> =>
  async (world, reach) => {
    const { store } = await connector.open(world, () => subject.store())
    const services = new RemoteServices(world, plan, settings)
    const sagas = plan.sagas.map((rejects, index) => new SagaLedger(world, shape, idOf(index), rejects))
    const steps = addSteps(world, services, subject, shape, sagas)
    const waiting = [...sagas]
    let hasStarted = false
    /** The calls of this incarnation that are running. */
    const running = new Set<string>()
    /** The last call that has thrown. */
    let lastError = ""

    const failProgress = (): void => {
      const partial = sagas.find(({ isPartial }) => isPartial)
      const symptoms = [
        ...partial ? [`${shown(partial.id)} is neither completed nor compensated: ${partial.inEffect}`] : [],
        ...Array.from(running, (call) => `${call} does not return`),
        ...lastError ? [lastError] : [],
      ]
      world.fail("progress", `after ${world.now} ms, ${symptoms.join("; ") || "a step is still running"}${IF_SLOW}`)
    }
    world.invariant("progress", () => void (running.size > 0 && services.isOverdue && failProgress()))

    const call = async <A>(text: string, method: () => Async<A>) => {
      running.add(text)
      const outcome = await attempt(method)
      running.delete(text)
      world.note(() => `${text} ${described(outcome)}`)
      if (!outcome.ok) lastError = `${text} ${described(outcome)}`
      return outcome
    }

    const finish = (): void => {
      for (const { id, isComplete, wasCompensated, wasRejected } of sagas) {
        if (isComplete) reach("completion")
        if (wasCompensated) reach("compensation")
        // Any failure allows an orchestrator to give up.
        if (isComplete || wasRejected || services.isDisturbed) continue
        world.fail("nonTriviality", `${shown(id)} does not complete${lastError && `; ${lastError}`}`)
      }
      connector.leaks.check(world.now)
      world.stop()
    }

    world.process("orchestrator", async () => {
      const isRestart = hasStarted
      hasStarted = true
      running.clear()
      if (isRestart && sagas.some(({ isPartial }) => isPartial)) reach("interruption")
      if (isRestart) await sleep(DOWNTIME)
      const orchestrator = checkMethods("orchestrator of checkSaga", subject.orchestrator(store, [...steps]), ["run"])
      if (orchestrator.recover !== undefined) methods.add("recover")
      const recover = async (): Promise<boolean> =>
        orchestrator.recover === undefined || (await call("recover()", () => orchestrator.recover!())).ok
      const run = async (saga: SagaLedger): Promise<void> => {
        const { ok, value = null } = await call(`run(${shown(saga.id)})`, () => orchestrator.run(saga.id))
        if (ok) reach("success")
        if (typeof value === "boolean") saga.report(value)
        else if (value !== null) {
          throw invalid(`run of checkSaga returns ${shown(value)}; it must return true, false or nothing`)
        }
      }

      /** Calls `recover` periodically until the sagas have ended. It must also leave finished sagas alone. */
      const settle = async (): Promise<void> => {
        for (let hasRecovered = true;;) {
          const isQuiet = await services.quiet(() => sagas.every(({ hasEnded }) => hasEnded), () => WATCHED_STEPS)
          if (!services.isOverdue) hasRecovered = !isQuiet || await recover()
          // Work that the recovery has only started gets a moment to show.
          await sleep(1)
          // After a fault, a saga without effects may never start. Otherwise it is waiting for a slow worker.
          const mayStart = !services.isDisturbed && !services.isOverdue
          const isOpen = sagas.some(({ hasEnded, isPartial }) => isPartial || (mayStart && !hasEnded))
          if (hasRecovered && services.areIdle && !isOpen) return
          if (services.isOverdue) return failProgress()
        }
      }

      if (isRestart) await recover()
      while (waiting.length > 0) await Promise.all(waiting.splice(0, plan.isConcurrent ? Infinity : 1).map(run))
      await settle()
      if (plan.lingers) await services.linger().then(recover).then(settle)
      finish()
    }, { restart: true })
  }

const shapeOf = (subject: SagaSubject<any, any>): SagaShape => {
  const { ordered = true, pivot, steps = ["reserve", "charge", "ship"] } = subject
  const isName = (step: unknown): boolean => typeof step === "string" && step !== "" && step !== "store"
  if (steps.length < 2 || new Set(steps).size < steps.length || !steps.every(isName)) {
    throw invalid(`steps of checkSaga is ${shown(steps)}; give at least two different names, other than "store"`)
  }
  if (pivot !== undefined) checkOneOf("pivot in the subject of checkSaga", pivot, steps)
  return { steps, ordered, pivot: pivot === undefined ? steps.length : steps.indexOf(pivot) }
}

const workloadsOf = ({ pivot, steps }: SagaShape): ServiceWorkloads<Plan> => {
  // The steps after the pivot are never rejected.
  const rejecting = steps.slice(0, pivot + 1).map((_, step) => step)
  const last = rejecting.length - 1
  const outcomes = [null, ...rejecting]
  return {
    plain: [
      ...outcomes.map((rejects) => ({ sagas: [rejects] })),
      { sagas: [last, null], lingers: true },
      { sagas: [null, last], lingers: true },
      ...outages(steps.length).map((outage) => ({ sagas: [null], outage })),
      ...outages(2 * last + 2).map((outage) => ({ sagas: [last], outage })),
    ],
    fixed: [
      ...[last, null, ...rejecting.slice(0, -1)].flatMap((rejects) =>
        STORE_FAULTS.map((fault) => [fault, { sagas: [rejects], timesOut: true }] as const)
      ),
      // Without the kit's timeout, the orchestrator's own can fire.
      ["late", { sagas: [null] }],
      ["late", { sagas: [last] }],
      ...STORE_FAULTS.map((fault) => [fault, { sagas: [last, null], isConcurrent: true, timesOut: true }] as const),
    ],
    racing: [2, 3, 4].map((from) => ({
      sagas: [last, null],
      isConcurrent: true,
      outage: { from, calls: 1, handled: "immediately" },
    })),
    generated: (fc) => {
      const saga = fc.constantFrom(null, last, ...outcomes)
      const sagas = fc.oneof({ weight: 2, arbitrary: fc.tuple(saga) }, fc.array(saga, { minLength: 2, maxLength: 3 }))
      return fc.tuple(sagas, fc.constantFrom(true, true, false), servicePlans(fc, 2 * steps.length))
        .map(([sagas, isConcurrent, failures]) => ({ sagas, isConcurrent, ...failures }))
    },
    describe: ({ isConcurrent, sagas }) =>
      sagas.map((step, index) => `${step === null ? "no step" : steps[step]} rejects ${shown(idOf(index))}`)
        .join(isConcurrent ? "; concurrently, " : "; then "),
  }
}

const NAME = "checkSaga"

const runSaga = async (subject: SagaSubject<any, any>, settings: KitSettings): Promise<KitResult> => {
  const connector = new StoreConnector(subject.remote)
  const shape = shapeOf(subject)
  const { ordered, pivot } = shape
  const methods = new Set(["run"])
  const result = await runServiceKit<Case, Plan>({
    name: NAME,
    properties: {
      whole: "Once run has returned an outcome, all steps are in effect, or none.",
      once: "A step is executed at most once, and compensated only after that and at most once.",
      ...ordered && { inOrder: "The steps in effect are a prefix of the saga." },
      nonTriviality: "A saga completes if no step is rejected and nothing fails.",
      progress: "Every call ends, and every saga is eventually completed or fully compensated.",
    },
    methods,
    cases: {
      completion: "a saga complete",
      ...pivot > 0 && { compensation: "a saga end with a compensated step" },
      ...!settings.without.includes("crash") && { interruption: "a crash interrupt a saga between its steps" },
    },
    fixedLimits: [
      "One orchestrator runs at a time, and recover never overlaps another call of the kit.",
      "A participant restarts only between calls.",
    ],
    reference: "docs/protocols/saga.md",
    connector,
    liveness: ["nonTriviality", "progress"],
    ...workloadsOf(shape),
    scenario: (plan) => scenarioOf(subject, connector, shape, settings, methods, plan),
  }, settings)
  return withOpenFacts(NAME, result, { subject, settings }, { ordered: connector.hasQueuedCalls }, runSaga)
}

/**
 * Checks a saga for `whole`, `once`, `inOrder`, `nonTriviality` and `progress`, while steps are rejected, fail or time
 * out, and the orchestrator crashes.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkSaga } from "touchstone/conformance"
 *
 * const { property } = await checkSaga({
 *   store: () => ({}),
 *   orchestrator: (_, steps) => ({
 *     async run(saga) {
 *       for (const step of steps) if (!await step.execute(saga)) return false
 *       return true
 *     },
 *   }),
 * })
 * property // => "whole"
 * ```
 *
 * @category Sagas
 */
export const checkSaga = async <Store extends object | string, Participant extends object = SagaParticipant>(
  subject: SagaSubject<Store, Participant>,
  options?: KitOptions,
  ...extra: []
): Promise<KitResult> => {
  checkShape(`the subject of ${NAME}`, subject, {
    store: "function",
    participant: "function?",
    orchestrator: "function",
    steps: "list?",
    pivot: "string?",
    ordered: "boolean?",
    remote: "object?",
  })
  return withFactsOfToken(runSaga, subject, settingsOf(NAME, options, extra))
}

/**
 * {@link checkSaga} as a test: throws the report unless the verdict is `holds` or `passed`.
 *
 * @example
 * ```ts
 * import { assertSaga } from "touchstone/conformance"
 *
 * const { verdict } = await assertSaga({
 *   store: () => ({}),
 *   orchestrator: (_, steps) => ({
 *     async run(saga) {
 *       for (const step of steps) {
 *         if (await step.execute(saga)) continue
 *         for (const done of steps.toReversed()) await done.compensate(saga)
 *         return false
 *       }
 *       return true
 *     },
 *   }),
 * }, { without: ["crash", "lost", "late"], effort: 0.1 })
 * verdict // => "passed"
 * ```
 *
 * @category Sagas
 */
export const assertSaga = <Store extends object | string, Participant extends object = SagaParticipant>(
  subject: SagaSubject<Store, Participant>,
  options?: KitOptions,
  ...extra: []
): Promise<KitResult> => asserted(checkSaga(subject, options, ...extra))
