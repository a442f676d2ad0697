/**
 * Moves a seeded bug from its own configuration into another one. A configuration exposes only its model, so spies read
 * the bug while one model is built, and plant it while the other is. The test file installs them.
 *
 * @module
 */
import { vi } from "vitest"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { sabotage, type SeededChange, withBug } from "../../model-check/suites/sabotage.ts"
import type { AnyModel } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { system } from "../../src/system/system.ts"

/** A bug, as the function that makes the spies plant it. */
export type Bug = () => void

/** A bug with its name, and a property that it is known to violate. */
export interface NamedBug {
  readonly name: string
  readonly violates: string
  readonly bug: Bug | undefined
}

/** Suites build one system from the processes of another, which must not get the bug twice. */
const PLANTED = Symbol("planted")
const marking = (): object => ({ [PLANTED]: true })

/** A bug in the handlers or the durable fields of some processes. */
export const inProcesses = (bug: SeededChange): Bug =>
  function plant() {
    vi.mocked(system).mockImplementationOnce((definition) => {
      const processes = definition.processes.some(({ process }) => PLANTED in process)
        ? definition.processes
        : withBug(withBug(definition.processes, bug), { ...bug, change: marking })
      const changed: typeof definition = { ...definition, processes }
      // This implementation is used up, so the call reaches the constructor itself.
      const built = system(changed)
      plant()
      return built
    })
  }

/** A bug that overrides some options of a constructor. Each constructor takes its options from `knownOptions`. */
export const inOptions = (constructor: string, change: (options: any) => object): Bug => () => {
  vi.mocked(knownOptions).mockImplementation((of, given) => of === constructor ? { ...given, ...change(given) } : given)
}

/** The bug of a configuration, if it replaces handlers, durable fields or the functions of a balancer. */
export const bugOf = ({ constants, model }: Configuration): Bug | undefined => {
  vi.clearAllMocks()
  model(constants)
  const [, balancing] = vi.mocked(knownOptions).mock.calls.find(([of]) => of === "loadBalancing") ?? []
  if (balancing !== undefined) return inOptions("loadBalancing", () => ({ balancer: Object(balancing).balancer }))
  const bug = vi.mocked(sabotage).mock.lastCall?.[1] ?? vi.mocked(withBug).mock.lastCall?.[1] ?? {}
  const { change = {} } = bug
  return typeof change === "function" || Object.keys(change).length > 0 ? inProcesses(bug) : undefined
}

/** The model of a configuration with a bug. Throws if it lacks the process, handler or field that the bug changes. */
export const planted = ({ constants, model }: Configuration, plant: Bug): AnyModel => {
  plant()
  try {
    return model(constants)
  } finally {
    vi.resetAllMocks()
  }
}
