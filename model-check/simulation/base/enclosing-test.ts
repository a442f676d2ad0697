/**
 * Ties a search to the test that has started it. A runner abandons a test that times out, and the search would then
 * reset the data of later tests. So a test ends only after its searches, and one that has failed stops them.
 *
 * Jest has no public hook for the end of the running test. Vitest cannot tell which test is calling, so a search that
 * starts after its test has timed out counts as one of the next test.
 *
 * @module
 */
import { EventLoop } from "./event-loop.ts"

/** Runs when a test ends, which waits for it. It returns the messages that the test should show. */
type Hook = (hasFailed: boolean) => Promise<ReadonlyArray<string>>

/** A test, or a suite whose `beforeAll` is running. */
interface Test {
  /** The runner's own object. */
  readonly key: object
  readonly onEnd: (hook: Hook) => void
}

/** A file, suite or test of Vitest. */
interface Task {
  readonly file: Task
  readonly tasks?: ReadonlyArray<Task>
  readonly result?: { readonly state: string }
  readonly context: { onTestFinished(hook: () => Promise<void>, timeout: number): void }
}

/** The globals of Vitest's workers. With them, this module need not import Vitest. */
interface Vitest {
  readonly __vitest_worker__?: { readonly current?: Task }
  readonly __vitest_index__?: {
    readonly TestRunner?: { getSuiteHooks(suite: Task): { readonly afterAll: Array<() => Promise<void>> } }
  }
}

/**
 * The hooks of each test's unfinished searches. A kit runs hundreds, so they share one hook of the runner. A test stays
 * here until that hook ends, since a kit starts further searches between a timeout and the hook.
 */
const hooks = new WeakMap<object, Set<Hook>>()

const hasFailure = ({ result, tasks = [] }: Task): boolean => result?.state === "fail" || tasks.some(hasFailure)

/** Any of the concurrent tests may be calling, so this lists all that run. */
const runningInVitest = (task: Task): ReadonlyArray<Test> => {
  if (task.result?.state !== "run" && !hooks.has(task)) return []
  const inner = task.tasks?.flatMap(runningInVitest) ?? []
  if (inner.length > 0) return inner
  const onEnd = (hook: Hook): void => {
    const end = async (): Promise<void> => {
      const messages = await hook(hasFailure(task))
      if (messages.length > 0) throw new Error(messages.join("\n"))
    }
    // No timeout: the execution in progress has limits of its own, and the data must be restored after it.
    if (task.tasks === undefined) task.context.onTestFinished(end, 0)
    else (globalThis as Vitest).__vitest_index__?.TestRunner?.getSuiteHooks(task).afterAll.push(end)
  }
  return [{ key: task, onEnd }]
}

const runningInNode = (controller: AbortController): ReadonlyArray<Test> => {
  const context = process.getBuiltinModule("node:test")?.getTestContext()
  if (context === undefined || !("after" in context)) return []
  if (context.signal.aborted && !hooks.has(context.signal)) {
    if (!context.passed) controller.abort(new Error("The search did not start, because its test had already failed."))
    return []
  }
  const onEnd = (hook: Hook): void =>
    context.after(async () => {
      // Node drops the error of a hook if its test has already failed.
      for (const message of await hook(!context.passed)) context.diagnostic(message)
    })
  return [{ key: context.signal, onEnd }]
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
        await new EventLoop().repeat(() => true)
      }
      hooks.delete(key)
      return messages
    })
    return own
  })

/**
 * Runs a search within the running test, if there is one.
 *
 * @param search - should reject once its signal is aborted, which it may be from the start. The failed test then shows
 *   the error's message.
 */
export const withinTest = async <A>(search: (signal: AbortSignal) => Promise<A>): Promise<A> => {
  const controller = new AbortController()
  const current = (globalThis as Vitest).__vitest_worker__?.current
  const lists = (current ? runningInVitest(current.file) : runningInNode(controller)).map(hooksOf)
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
