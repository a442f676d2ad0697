import { describe, expect, it } from "vitest"
import { cachedFiles } from "../../../model-check/check/process-memory.ts"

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
