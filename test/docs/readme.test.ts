import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"

const readme = readFileSync("README.md", "utf8")

/** Code without its layout: white space, and the commas that a formatter adds before a closing bracket. */
const withoutLayout = (code: string): string => code.replaceAll(/\s+/g, "").replaceAll(/,(?=[)}\]]|$)/g, "")

describe("the README", () => {
  it("quotes the Paxos acceptor and its property from the files that it links to", () => {
    const [, prose = "", code = ""] = /^## Read a protocol\n([^]*?)```ts\n([^]*?)```/m.exec(readme) ?? []
    const files = Array.from(prose.matchAll(/\]\((.*?)\)/g), ([, file]) => file)
    const excerpts = code.split("\n\n").map(withoutLayout)
    expect([files.length, excerpts.length]).toEqual([2, 2])
    const outdated = files.filter((file, at) => !withoutLayout(readFileSync(file, "utf8")).includes(excerpts[at]))
    expect(outdated).toEqual([])
  })
})
