import { expect, it } from "vitest"
import { executable } from "./chromium.ts"

it("fails without a browser, and gives the command that installs one", () => {
  expect(() => executable(import.meta.dirname, [])).toThrow(/Install it with: .*(apt-get|brew|winget) install/)
})
