import { describe, expect, it } from "vitest"
import { cachedFiles } from "../../../model-check/check/process-memory.ts"

/** What a container reads, by path. */
const reading = (files: { readonly [path: string]: string }) => (path: string): string | undefined => files[path]

describe("copies of files that were read are memory that can be had", () => {
  const stat = "anon 4096\ninactive_file 700\nactive_file 90\n"

  it("where control groups have one tree", () => {
    const own = "/sys/fs/cgroup/user.slice/memory.stat"
    expect(cachedFiles(reading({ "/proc/self/cgroup": "0::/user.slice\n", [own]: stat }))).toBe(700)
  })

  it("where memory has a tree of its own, which counts the groups below apart", () => {
    const groups = "9:name=systemd:/\n4:memory:/docker/1\n0::/\n"
    const own = "/sys/fs/cgroup/memory/docker/1/memory.stat"
    const both = `${stat}total_inactive_file 8000\n`
    expect(cachedFiles(reading({ "/proc/self/cgroup": groups, [own]: both }))).toBe(8_000)
  })

  it("within a container, which sees its own group as the root", () => {
    const root = "/sys/fs/cgroup/memory.stat"
    expect(cachedFiles(reading({ "/proc/self/cgroup": "0::/docker/1\n", [root]: stat }))).toBe(700)
  })

  it("unless nobody says how many there are", () => {
    expect(cachedFiles(reading({}))).toBe(0)
  })
})
