/**
 * `npm run build:kernel`: compiles the AssemblyScript of the kernel into the module that holds it. That is kept in the repository, so that the sources run as they are.
 *
 * @module
 */
import { main } from "assemblyscript/asc"
import { readFileSync, writeFileSync } from "node:fs"
import { resolve } from "node:path"
import type { Change } from "./question.ts"
import { ROOT } from "./root.ts"

/** Where the sources are, and the module that is made of them. */
export const [ASSEMBLY, BINARY] = ["model-check/engine/kernel/assembly/", "model-check/engine/kernel/binary.ts"]

/** Neither a runtime nor static data: all memory is the heap's. */
const OPTIONS = ["-O3", "--runtime", "stub", "--noAssert", "--importMemory", "--noExportMemory", "--use", "abort="]

/**
 * The text of the module.
 *
 * @param change - one of the sources, with another text.
 * @throws what the compiler says is wrong.
 */
export const kernelModule = async (change?: Change): Promise<string> => {
  let binary = ""
  const { error, stderr } = await main(
    [`${ASSEMBLY}index.ts`, "--baseDir", ROOT, "-o", "kernel.wasm", ...OPTIONS],
    {
      readFile: (name) => {
        if (!name.startsWith(ASSEMBLY)) return null
        return name === change?.file ? change.text : readFileSync(resolve(ROOT, name), "utf8")
      },
      writeFile: (_name, contents) => {
        binary = Buffer.from(contents).toString("base64")
      },
    },
  )
  if (error !== null) throw new Error(stderr.toString())
  return [
    "/**",
    " * The kernel as WebAssembly. `npm run build:kernel` has made this of the folder `assembly`: change that, and not this.",
    " *",
    " * @module",
    " */",
    "",
    "/** Its bytes, in Base64. */",
    "export const BINARY: string = `",
    ...binary.match(/.{1,120}/g) ?? [],
    "`",
    "",
  ].join("\n")
}

if (import.meta.main) writeFileSync(ROOT + BINARY, await kernelModule())
