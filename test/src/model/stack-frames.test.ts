import { win32 } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it } from "vitest"
import { parseStack } from "../../../src/model/stack-frames.ts"
import { userLocationOf } from "../../../src/model/user-code.ts"

const POSIX = "/home/zoë/100% (old) /lock.ts"
const DRIVE = win32.normalize("C:/Program Files (x86)/zoë/lock.ts")
const SHARE = win32.normalize("//server/my share/lock.ts")

it.each([
  [POSIX, POSIX],
  [`${pathToFileURL(POSIX, { windows: false }).href}?symbolic`, POSIX],
  [DRIVE, DRIVE],
  [DRIVE.replaceAll("\\", "/"), DRIVE],
  [pathToFileURL(DRIVE, { windows: true }).href, DRIVE],
  [SHARE, SHARE],
  [pathToFileURL(SHARE, { windows: true }).href, SHARE],
])("reads each form of a frame in %s", (location, path) => {
  const forms = ["@", "async @", "acquire @", "new Lock (@)", "Object.get [as holder] (@)", "GET /orders (@)"]
  const stack = forms.map((form) => `    at ${form.replace("@", `${location}:3:14`)}`).join("\n")
  expect(parseStack(stack)).toEqual(forms.map(() => ({ path, line: 3, column: 14 })))
})

it("skips the message, and frames without a file", () => {
  expect(parseStack("Error: at /a.ts:1:2\n    at f (node:internal/a:1:2)\n    at Array.map (<anonymous>)")).toEqual([])
})

it("cites the user's line on Windows, not a package's", () => {
  const stack = "Error\n    at f (C:\\app\\node_modules\\a\\a.js:1:2)\n    at g (file:///C:/my%20app/lock.ts:3:4)"
  expect(userLocationOf(Object.assign(new Error(), { stack }))).toBe("C:\\my app\\lock.ts:3:4")
})
