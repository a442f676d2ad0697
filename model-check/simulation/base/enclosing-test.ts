/**
 * Ties a search to the test that has started it. A runner abandons a test that times out, and the search would then
 * reset the data of later tests. So a test ends only after its searches, and one that has failed stops them, and starts
 * no more. The same hooks fail a test that has left an assertion unstarted.
 *
 * Jest does not tell which `beforeAll` is calling, and `node:test` not whether that hook has timed out. Vitest without
 * `isolate` loads this module for only one file. In the others, a search that starts after its test has timed out counts
 * as one of the next test.
 *
 * @module
 */

/** The assertions of `touchstone/testing` also run in browsers, where this module ties nothing to a test. */
const node = globalThis.process?.getBuiltinModule === undefined ? undefined : globalThis.process
const AsyncLocalStorage = node?.getBuiltinModule("node:async_hooks").AsyncLocalStorage
// Captured now: a test may install fake timers later.
const setImmediate = node?.getBuiltinModule("node:timers").setImmediate

/** Runs when a test ends, which waits for it. It returns the messages that the test should show. */
type Hook = (hasFailed: boolean) => Promise<ReadonlyArray<string>>

/** A test, or a suite whose `beforeAll` is running. */
interface Test {
  /** The runner's own object. */
  readonly key: object
  readonly onEnd: (hook: Hook) => void
  /** Whether the caller is a test's own function, as opposed to a suite, a hook, or a concurrent test. */
  readonly isCalling: boolean
  /** Whether the test has skipped itself. Only Vitest tells. */
  readonly isSkipped?: () => boolean
}

/** A file, suite or test of Vitest. */
interface Task {
  readonly file: Task
  readonly tasks?: ReadonlyArray<Task>
  readonly result?: { readonly state: string; readonly hooks?: { readonly beforeEach?: string } }
  readonly context: { readonly signal: AbortSignal; onTestFinished(hook: () => Promise<void>, timeout: number): void }
}

type Around = (run: () => Promise<void>, context: { readonly task: Task }) => Promise<void>

interface SuiteHooks {
  readonly afterAll: Array<() => Promise<void>>
  /** Vitest has these from 4.1. */
  readonly aroundAll?: Array<Around>
  readonly aroundEach?: Array<Around>
}

/** The globals of Vitest's workers. With them, this module need not import Vitest. */
interface Vitest {
  readonly __vitest_worker__?: { readonly current?: Task; readonly filepath?: string }
  readonly __vitest_index__?: {
    readonly TestRunner?: { getSuiteHooks(suite: Task): SuiteHooks }
    beforeAll(hook: () => void): void
  }
}

interface JestTest {
  readonly errors: Array<unknown>
}

/** The listeners of jest-circus's `addEventHandler`. Jest awaits each. */
const JEST_HANDLERS = Symbol.for("EVENT_HANDLERS")

/** Has the object of `expect.getState()`. */
const JEST_MATCHERS = Symbol.for("$$jest-matchers-object")

interface Jest {
  readonly [JEST_HANDLERS]?: Array<(event: { readonly name: string; readonly test?: JestTest }) => Promise<void>>
  readonly [JEST_MATCHERS]?: { readonly state: { currentTestIdentity?(): JestTest | undefined } }
}

/** The tests in which a search may be running, or `"failed"` if its test has failed and no longer waits for it. */
type Running = ReadonlyArray<Test> | "failed"

/**
 * The hooks of each test's unfinished searches. A kit runs hundreds, so they share one hook of the runner. A test stays
 * here until that hook ends, since a kit starts further searches between a timeout and the hook.
 */
const hooks = new WeakMap<object, Set<Hook>>()

const hasFailure = ({ result, tasks = [] }: Task): boolean => result?.state === "fail" || tasks.some(hasFailure)

const suiteHooksOf = (suite: Task): SuiteHooks | undefined =>
  (globalThis as Vitest).__vitest_index__?.TestRunner?.getSuiteHooks(suite)

/** The test or suite of Vitest that has started the running code. Vitest itself knows only the latest. */
const caller = AsyncLocalStorage && new AsyncLocalStorage<Task>()

/** The public `aroundEach` would change when a test's automatic fixtures start, so the hooks are added directly. */
const followCallers = (suite: Task): void => {
  const own = suiteHooksOf(suite)
  own?.aroundAll?.push((run) => caller!.run(suite, run))
  if (suite === suite.file) own?.aroundEach?.push((run, { task }) => caller!.run(task, run))
  for (const task of suite.tasks ?? []) if (task.tasks !== undefined) followCallers(task)
}

// The first search may already be too late, so this happens on import. A file has its hooks once it has been collected.
const { __vitest_index__: vitest, __vitest_worker__: worker } = globalThis as Vitest
const followFile = (): void => caller && worker?.current && followCallers(worker.current.file)
if (worker?.current?.file.result !== undefined) followFile()
else if (worker?.filepath !== undefined) vitest?.beforeAll(followFile)

/** Any of the concurrent tests may be calling, so this lists all that run. */
const runningBelow = (task: Task): ReadonlyArray<Test> => {
  if (task.result?.state !== "run" && !hooks.has(task)) return []
  const inner = task.tasks?.flatMap(runningBelow) ?? []
  if (inner.length > 0) return inner
  const onEnd = (hook: Hook): void => {
    const end = async (): Promise<void> => {
      const messages = await hook(hasFailure(task))
      if (messages.length > 0) throw new Error(messages.join("\n"))
    }
    // No timeout: the execution in progress has limits of its own, and the data must be restored after it.
    if (task.tasks === undefined) task.context.onTestFinished(end, 0)
    else suiteHooksOf(task)?.afterAll.push(end)
  }
  const isInBody = task.tasks === undefined && task.result?.state === "run" && task.result.hooks?.beforeEach !== "run"
  const isCalling = isInBody && (caller?.getStore() ?? task) === task
  return [{ key: task, onEnd, isCalling, isSkipped: () => task.result?.state === "skip" }]
}

/** A test is in the state `fail` after `expect.soft` too, and then continues. Vitest 4 keeps its signal for a retry. */
const isAbandoned = ({ context, result, tasks }: Task): boolean =>
  tasks === undefined ? context.signal.aborted && result?.state !== "run" : result?.state === "fail"

const runningInVitest = (file: Task): Running => {
  const task = caller?.getStore()
  return task !== undefined && isAbandoned(task) && !hooks.has(task) ? "failed" : runningBelow(file)
}

let isInJestHook = false
;(globalThis as Jest)[JEST_HANDLERS]?.push(async ({ name }) => {
  if (name.startsWith("hook_")) isInJestHook = name === "hook_start"
})

const runningInJest = (handlers: NonNullable<Jest[typeof JEST_HANDLERS]>): Running => {
  const test = (globalThis as Jest)[JEST_MATCHERS]?.state.currentTestIdentity?.()
  if (test === undefined) return []
  if (test.errors.length > 0 && !hooks.has(test)) return "failed"
  const onEnd = (hook: Hook): void =>
    void handlers.push(async (event) => {
      if (event.name !== "test_done" || event.test !== test) return
      for (const message of await hook(test.errors.length > 0)) test.errors.push(new Error(message))
    })
  return [{ key: test, onEnd, isCalling: !isInJestHook }]
}

/** `node:test` has the same context for a suite as for a test. Only the event of its start tells them apart. */
const isInNodeSuite = AsyncLocalStorage && new AsyncLocalStorage<boolean>()
let hasNodeTests = false
const nodeTestStart = node?.getBuiltinModule("node:diagnostics_channel").channel<{ readonly type: string }, boolean>(
  "tracing:node.test:start",
)
nodeTestStart?.bindStore(isInNodeSuite!, ({ type }) => type === "suite")
nodeTestStart?.subscribe(() => hasNodeTests = true)

/**
 * Whether this is the main thread of a program that is no test file of Vitest, Jest or `node:test`. For the last, that is
 * certain only at the exit.
 */
export const isScript = (): boolean =>
  node?.getBuiltinModule("node:worker_threads").isMainThread === true && worker === undefined &&
  !(JEST_HANDLERS in globalThis) && !hasNodeTests

const runningInNode = (): Running => {
  const context = process.getBuiltinModule("node:test")?.getTestContext()
  if (context === undefined || !("after" in context)) return []
  if (context.signal.aborted && !hooks.has(context.signal)) return context.passed ? [] : "failed"
  const onEnd = (hook: Hook): void =>
    context.after(async () => {
      const messages = await hook(!context.passed)
      if (context.passed && messages.length > 0) throw new Error(messages.join("\n"))
      // Node drops the error of a hook if its test has already failed.
      for (const message of messages) context.diagnostic(message)
    })
  return [{ key: context.signal, onEnd, isCalling: context.name !== "<root>" && isInNodeSuite?.getStore() !== true }]
}

const runningTests = (): Running => {
  if (node === undefined) return []
  const { __vitest_worker__: { current } = {}, [JEST_HANDLERS]: handlers } = globalThis as Vitest & Jest
  if (current !== undefined) return runningInVitest(current.file)
  return handlers === undefined ? runningInNode() : runningInJest(handlers)
}

const hooksOf = ({ key, onEnd }: Test): Set<Hook> =>
  hooks.getOrInsertComputed(key, () => {
    const own = new Set<Hook>()
    onEnd(async (hasFailed) => {
      const messages: Array<string> = []
      while (own.size > 0) {
        const ending = Array.from(own, (hook) => hook(hasFailed))
        own.clear()
        messages.push(...(await Promise.all(ending)).flat())
        // A kit needs a turn to start its next search.
        await new Promise((resolve) => setImmediate!(resolve))
      }
      hooks.delete(key)
      return messages
    })
    return own
  })

/**
 * Makes the calling test fail at its end, unless it has failed anyway. Outside a test's own function, it does nothing.
 *
 * @returns a function that withdraws the failure.
 */
export const failTestAtEnd = (message: () => string): () => void => {
  const running = runningTests()
  const tests = running === "failed" ? [] : running.filter(({ isCalling }) => isCalling)
  const lists = tests.map(hooksOf)
  let remaining = lists.length
  let isExcused = false
  const hook: Hook = async (hasFailed) => {
    isExcused ||= hasFailed || tests.some(({ isSkipped }) => isSkipped?.())
    return --remaining > 0 || isExcused ? [] : [message()]
  }
  for (const list of lists) list.add(hook)
  return () => lists.forEach((list) => list.delete(hook))
}

/**
 * Runs a search within the running test, if there is one.
 *
 * @param search - should reject once its signal is aborted, which it may be from the start. The failed test then shows
 *   the error's message.
 */
export const withinTest = async <A>(search: (signal: AbortSignal) => Promise<A>): Promise<A> => {
  const controller = new AbortController()
  const tests = runningTests()
  if (tests === "failed") controller.abort(new Error("The search did not start, because its test had already failed."))
  const lists = tests === "failed" ? [] : tests.map(hooksOf)
  const outcome = search(controller.signal)
  let remaining = lists.length
  let hasAnyFailed = false
  const hook: Hook = async (hasFailed) => {
    hasAnyFailed ||= hasFailed
    if (--remaining > 0) return []
    if (hasAnyFailed) controller.abort()
    return outcome.then(() => [], (error: unknown) => hasAnyFailed ? [String(Object(error).message ?? error)] : [])
  }
  for (const list of lists) list.add(hook)
  try {
    return await outcome
  } finally {
    for (const list of lists) list.delete(hook)
  }
}
