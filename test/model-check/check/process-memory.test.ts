/* oxlint-disable portability/no-linux-only -- the paths are the keys of a fake file system */
import os from "node:os"
import v8 from "node:v8"
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { availableMemory, cachedFiles, isHeapFull } from "../../../model-check/check/process-memory.ts"

/** A fake file system, given the contents by path. */
const reading = (files: { readonly [path: string]: string }) => (path: string): string | undefined => files[path]

describe("the size of the reclaimable page cache", () => {
  const stat = "anon 4096\ninactive_file 700\nactive_file 90\n"

  it("is read from cgroup v2", () => {
    const own = "/sys/fs/cgroup/user.slice/memory.stat"
    expect(cachedFiles(reading({ "/proc/self/cgroup": "0::/user.slice\n", [own]: stat }))).toBe(700)
  })

  it("is read from cgroup v1, including child groups", () => {
    const groups = "9:name=systemd:/\n4:memory:/docker/1\n0::/\n"
    const own = "/sys/fs/cgroup/memory/docker/1/memory.stat"
    const both = `${stat}total_inactive_file 8000\n`
    expect(cachedFiles(reading({ "/proc/self/cgroup": groups, [own]: both }))).toBe(8_000)
  })

  it("is read from the root group inside a container", () => {
    const root = "/sys/fs/cgroup/memory.stat"
    expect(cachedFiles(reading({ "/proc/self/cgroup": "0::/docker/1\n", [root]: stat }))).toBe(700)
  })

  it("is 0 without cgroup files", () => {
    expect(cachedFiles(reading({}))).toBe(0)
  })
})

const MIB = 2 ** 20

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

it.each([
  ["darwin", 9_000, 9_000],
  ["darwin", 80, 4_000],
  ["linux", 80, 80],
])("on %s with 16,000 MiB, of which Node reports %i as available, allows %i", (value, reported, expected) => {
  const { platform } = process
  Object.defineProperty(process, "platform", { value })
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: platform }))
  vi.spyOn(os, "totalmem").mockReturnValue(16_000 * MIB)
  vi.spyOn(os, "freemem").mockReturnValue(80 * MIB)
  vi.spyOn(process, "constrainedMemory").mockReturnValue(0)
  vi.spyOn(process, "availableMemory").mockReturnValue(reported * MIB)
  expect(availableMemory()).toBe(expected * MIB)
})

it.each([
  { options: "--max-old-space-size=128", old: 128, young: 48 },
  { options: "--max-old-space-size=128", old: 128, young: 192 },
  { options: "--max-old-space-size=64 --max_old_space_size=128", old: 128, young: 768 },
  { options: "", old: 256, young: 3 },
  { options: "", old: 4_096, young: 192 },
])("finds the heap full near $old MiB, beside a young generation of $young MiB", ({ old, options, young }) => {
  vi.stubEnv("NODE_OPTIONS", options)
  const heap = { ...v8.getHeapStatistics(), heap_size_limit: (old + young) * MIB }
  const isFullAt = (fraction: number): boolean => {
    vi.spyOn(v8, "getHeapStatistics").mockReturnValue({ ...heap, used_heap_size: fraction * old * MIB })
    return isHeapFull(0.9)
  }
  expect([0.6, 0.91].map(isFullAt)).toEqual([false, true])
})
