/**
 * The memory of the process that checks, as far as it is known: a browser does not say.
 *
 * @module
 */

/** Nothing in a browser, where some bundlers put something else under this name. */
const node = globalThis.process?.getBuiltinModule === undefined ? undefined : globalThis.process

/** The part of V8's heap that is kept for young objects. */
const YOUNG = 192 * 2 ** 20

/** Bytes that a search takes at most where nobody knows what there is. */
const UNKNOWN = 2 ** 30

/** The bytes that the process uses. */
export const usedMemory = (): number => node?.memoryUsage.rss() ?? 0

/**
 * The bytes that Linux counts as used by a container, and gives to whoever needs them: copies of files that were read some time ago.
 *
 * @param read - the text of a file, or nothing if there is none.
 */
export const cachedFiles = (read: (path: string) => string | undefined): number => {
  // `0::/path` in a system with one tree of control groups, `4:memory:/path` in one where memory has a tree of its own.
  const groups = read("/proc/self/cgroup") ?? ""
  const [, controllers = "", group = ""] = /^\d+:(memory):(.*)$/m.exec(groups) ?? /^0:():(.*)$/m.exec(groups) ?? []
  const root = ["/sys/fs/cgroup", controllers].filter((part) => part !== "").join("/")
  // Within a container its own group is the root, whatever it is called outside.
  const counts = read(`${root}${group}/memory.stat`) ?? read(`${root}/memory.stat`) ?? ""
  const [, bytes = 0] = /^total_inactive_file (\d+)$/m.exec(counts) ?? /^inactive_file (\d+)$/m.exec(counts) ?? []
  return Number(bytes)
}

/** The bytes that the machine, or its container, has left. */
export const availableMemory = (): number => {
  if (node === undefined) return UNKNOWN
  const { freemem, totalmem } = node.getBuiltinModule("node:os")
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
 * Whether so large a part of JavaScript's own heap is full. That is where interned values lie, and it has a limit of its own, beyond which
 * the process would be killed.
 */
export const isHeapFull = (part: number): boolean => {
  if (node === undefined) return false
  const { heap_size_limit, used_heap_size } = node.getBuiltinModule("node:v8").getHeapStatistics()
  return used_heap_size > part * (heap_size_limit - YOUNG)
}
