import { win32 } from "node:path"
import { expect, it } from "vitest"
import { shellWord } from "../../../../model-check/report/text/shell-word.ts"

it.each(
  [
    ["linux", "./models/lock.ts", "./models/lock.ts"],
    ["linux", "Ann's models", `'Ann'\\''s models'`],
    ["win32", win32.normalize("C:/models/lock.ts"), "C:\\models\\lock.ts"],
    ["win32", win32.normalize("C:/Ann's models/"), `"C:\\Ann's models\\\\"`],
    ["win32", `names=["a"]`, `"names=[""a""]"`],
  ] as const,
)("on %s prints %s as %s", (platform, word, quoted) => expect(shellWord(word, platform)).toBe(quoted))
