import { expect, it } from "vitest"
import { touchstoneWith } from "./touchstone.ts"

// Both runtimes identify themselves in `process.versions`, beside a Node version that is in range.
it.each([["bun", "Bun"], ["deno", "Deno"]])("the command names the Node that it needs under %s", async (key, name) => {
  const NODE_OPTIONS = `--import=data:text/javascript,process.versions.${key}='1.2.3'`
  expect(await touchstoneWith({ NODE_OPTIONS }, "check", "consensus")).toEqual({
    status: 2,
    stdout: "",
    stderr: `the touchstone command needs Node 26.1 or later, but this is ${name} 1.2.3; ` +
      "run it with npx touchstone\n",
  })
})

it("the command names the Node that it needs, and where the older one is", async () => {
  const NODE_OPTIONS = `--import=data:text/javascript,Object.defineProperty(process.versions,'node',{value:'26.0.0'})`
  expect(await touchstoneWith({ NODE_OPTIONS }, "check", "consensus"))
    .toEqual({
      status: 2,
      stdout: "",
      stderr: `touchstone needs Node 26.1 or later, but this is Node 26.0.0, at ${process.execPath}\n`,
    })
})
