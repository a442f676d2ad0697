import { Effect } from "effect"
import { Argument, Command } from "effect/cli"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { checkFlags } from "../../../../model-check/cli/check/check-flags.ts"
import { plainCheck } from "../../../../model-check/cli/check/plain-check.ts"
import { cliServices } from "../../../../model-check/cli/cli-services.ts"

const parsed = async (words: ReadonlyArray<string>): Promise<unknown> => {
  let given: unknown
  const check = Command.make(
    "check",
    checkFlags(Argument.String("target")),
    (flags) => Effect.sync(() => void (given = flags)),
  )
  const touchstone = Command.withSubcommands(Command.make("touchstone"), [check])
  await Effect.runPromise(
    Effect.provide(Command.runWith(touchstone, { version: "0" })(["check", ...words]), cliServices),
  )
  return given
}

it("equals the parser's result for arguments without flags", async () => {
  const word = fc.oneof(fc.string(), fc.constantFrom("", "help", "check", "true", "@file", "a=b", "./a b.ts"))
  await fc.assert(fc.property(fc.array(word.filter((text) => !text.startsWith("-"))), async (words) => {
    expect(plainCheck(words)).toEqual(await parsed(words))
  }))
})
