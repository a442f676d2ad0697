/**
 * Measures the memory of the process. In a browser, where it cannot be measured, defaults apply.
 *
 * @module
 */

/** `undefined` in a browser, even if a bundler supplies a `process` shim. */
const node = globalThis.process?.getBuiltinModule === undefined ? undefined : globalThis.process

const MIB = 2 ** 20

/** Upper bounds on V8's default young generation: in bytes, and as a fraction of the default heap. */
const [MAX_YOUNG_BYTES, MAX_YOUNG_FRACTION] = [192 * MIB, 1 / 4]

/** The fraction of a Mac's memory that always counts as available. */
const MIN_MACOS_FRACTION = 1 / 4

/** The free memory that is assumed if it cannot be measured, in bytes. */
const DEFAULT_AVAILABLE_BYTES = 2 ** 30

/** The largest result of {@link usedMemory} in this thread. Its reader may reset it. */
export const observed = { peak: 0 }

/** The resident set size of the process, in bytes. */
export const usedMemory = (): number => {
  const used = node?.memoryUsage.rss() ?? 0
  observed.peak = Math.max(observed.peak, used)
  return used
}

/**
 * The bytes of inactive page cache, which Linux counts as used by a container but reclaims on demand.
 *
 * @param read - returns the contents of a file, or `undefined` if it does not exist.
 */
export const cachedFiles = (read: (path: string) => string | undefined): number => {
  // The line is `0::/path` with cgroup v2, and `4:memory:/path` with cgroup v1.
  const groups = read("/proc/self/cgroup") ?? ""
  const [, controllers = "", group = ""] = /^\d+:(memory):(.*)$/m.exec(groups) ?? /^0:():(.*)$/m.exec(groups) ?? []
  const root = ["/sys/fs/cgroup", controllers].filter((part) => part !== "").join("/")
  // Inside a container, its own cgroup is mounted at the root, whatever its path on the host.
  const counts = read(`${root}${group}/memory.stat`) ?? read(`${root}/memory.stat`) ?? ""
  const [, bytes = 0] = /^total_inactive_file (\d+)$/m.exec(counts) ?? /^inactive_file (\d+)$/m.exec(counts) ?? []
  return Number(bytes)
}

/** The free memory of the machine or its container, in bytes. */
export const availableMemory = (): number => {
  if (node === undefined) return DEFAULT_AVAILABLE_BYTES
  const { freemem, totalmem } = node.getBuiltinModule("node:os")
  // macOS keeps few pages free. `freemem` omits the reclaimable ones, and so does `availableMemory` with an older libuv.
  if (node.platform === "darwin") return Math.max(node.availableMemory(), MIN_MACOS_FRACTION * totalmem())
  const limit = node.constrainedMemory()
  if (limit === 0 || limit > totalmem()) return freemem()
  const { readFileSync } = node.getBuiltinModule("node:fs")
  const read = (path: string): string | undefined => {
    try {
      return readFileSync(path, "utf8")
    } catch {
      return undefined
    }
  }
  return node.availableMemory() + cachedFiles(read)
}

/**
 * The limit of V8's old generation, in bytes. V8 reports only its sum with the young generation, whose size depends on
 * the version and the machine.
 */
const oldGenerationLimit = (process: NodeJS.Process, heapLimit: number): number => {
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ").replaceAll("_", "-")
  const given = Number(/^.*--max-old-space-size="?(\d+)/s.exec(flags)?.[1]) * MIB
  // The variable may have been changed for child processes, after this one started.
  if (given > 0 && given < heapLimit) return given
  // Only a worker thread knows its limits.
  const young = process.getBuiltinModule("node:worker_threads").resourceLimits.maxYoungGenerationSizeMb
  const isKnown = young !== undefined && young * MIB < heapLimit
  return heapLimit - (isKnown ? young * MIB : Math.min(MAX_YOUNG_BYTES, MAX_YOUNG_FRACTION * heapLimit))
}

/**
 * Whether the JavaScript heap is fuller than the fraction `part`. Interned values are stored there, and exceeding its
 * separate limit would kill the process.
 */
export const isHeapFull = (part: number): boolean => {
  // Bun has no such limit: it reports a nominal one, and counts typed arrays as heap.
  if (node === undefined || node.versions["bun"] !== undefined) return false
  const { heap_size_limit, used_heap_size } = node.getBuiltinModule("node:v8").getHeapStatistics()
  return used_heap_size > part * oldGenerationLimit(node, heap_size_limit)
}

/** V8's function `gc`. Its flag affects only new contexts. */
const garbageCollector = (process: NodeJS.Process): NodeJS.GCFunction | undefined => {
  const { setFlagsFromString } = process.getBuiltinModule("node:v8")
  setFlagsFromString("--expose-gc")
  const collect = process.getBuiltinModule("node:vm").runInNewContext("globalThis.gc")
  setFlagsFromString("--no-expose-gc")
  return collect
}

/** Collects all garbage now, and returns the memory to the system as far as V8 and the allocator can. */
export const collectGarbage = (): void => {
  const collect = globalThis.gc ?? (node && garbageCollector(node))
  collect?.({ type: "major", execution: "sync", flavor: "last-resort" })
}
