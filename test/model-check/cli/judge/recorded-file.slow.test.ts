import { Effect } from "effect"
import { mkdtempSync, truncateSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { readText } from "../../../../model-check/cli/judge/recorded-file.ts"
import { HistoryReader } from "../../../../model-check/oracle/index.ts"

const textOf = (path: string) => Effect.runPromise(readText(path, { read: () => {}, end: () => "" }))

describe("a recorded file", () => {
  it("is rejected early if it is too large or endless", async () => {
    const path = join(mkdtempSync(join(tmpdir(), "touchstone-")), "recorded")
    writeFileSync(path, "")
    truncateSync(path, 2 ** 31 + 1)
    await expect(textOf(path)).rejects.toThrow("the file is larger than 2 GiB; check a part of it")
    for (const format of ["json-lines", "jepsen", "jepsen-log"] as const) {
      const reader = new HistoryReader("register", { format })
      const endless = readText("/dev/zero", { read: (piece) => reader.readText(piece), end: () => reader.end() })
      await expect(Effect.runPromise(endless)).rejects.toThrow(
        "/dev/zero:1:1: the value that starts here has more than 16,777,216 characters; is a bracket or a quote not closed?",
      )
    }
  })
})
