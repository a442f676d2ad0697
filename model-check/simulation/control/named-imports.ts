/**
 * Updates bindings such as `import { setTimeout } from "node:timers/promises"` after a function was replaced.
 *
 * Node's loader offers `syncBuiltinESMExports`. Jest disables that, and gives each test file a `vm.SyntheticModule` with
 * a snapshot of the exports instead.
 *
 * @module
 */
import { isBuiltin, syncBuiltinESMExports } from "node:module"
import vm from "node:vm"

/** The modules whose functions a simulation replaces. */
const BUILT_INS = [
  "crypto",
  "dns",
  "dns/promises",
  "fs",
  "os",
  "perf_hooks",
  "process",
  "sqlite",
  "timers",
  "timers/promises",
  "util",
  "v8",
]

const snapshots = new Set<vm.SyntheticModule>()
let search: Promise<void> | undefined

/** `import()` returns only the namespace of a module, so the module is caught when Node reads that from it. */
const findSnapshots = async (): Promise<void> => {
  const { prototype } = vm.Module
  const descriptor = Object.getOwnPropertyDescriptor(prototype, "namespace")!
  Object.defineProperty(prototype, "namespace", {
    get(this: vm.Module): unknown {
      if (this instanceof vm.SyntheticModule && BUILT_INS.includes(this.identifier.replace("node:", ""))) {
        snapshots.add(this)
      }
      return descriptor.get!.call(this)
    },
  })
  try {
    await Promise.all(BUILT_INS.flatMap((name) => [name, `node:${name}`]).filter(isBuiltin).map((id) => import(id)))
  } finally {
    Object.defineProperty(prototype, "namespace", descriptor)
  }
}

/** Must have completed before {@link syncNamedImports} is called. */
export const findNamedImports = async (): Promise<void> => {
  if (vm.Module !== undefined && vm.runInThisContext("globalThis") !== globalThis) await (search ??= findSnapshots())
}

/** Gives the named imports of Node's modules their current values. */
export const syncNamedImports = (): void => {
  syncBuiltinESMExports()
  for (const snapshot of snapshots) {
    const { default: current, ...named }: Record<string, unknown> = { ...snapshot.namespace }
    for (const [name, value] of Object.entries(named)) {
      // A module that the test has mocked may have no default export.
      if (typeof value === "function") snapshot.setExport(name, Object(current)[name] ?? value)
    }
  }
}
