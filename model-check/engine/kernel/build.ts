/**
 * `npm run build:kernel`: compiles the AssemblyScript of the kernel into the module that holds it. That is kept in the repository, so that the sources run as they are.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

const ROOT = fileURLToPath(new URL("../../..", import.meta.url))

/** A source file of the kernel with replaced text: a mutant. */
interface Change {
  readonly file: string
  readonly text: string
}

/** Where the sources are, and the module that is made of them. */
export const [ASSEMBLY, BINARY] = ["model-check/engine/kernel/assembly/", "model-check/engine/kernel/binary.ts"]

/** Neither a runtime nor static data: all memory is the heap's. */
const OPTIONS = ["-O3", "--runtime", "stub", "--noAssert", "--importMemory", "--noExportMemory", "--use", "abort="]

/** The compiler has a process of its own: it defines a hundred global names, such as `min` and `select`. */
const compiled = (change?: Change): Buffer => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-kernel-"))
  try {
    cpSync(ROOT + ASSEMBLY, join(folder, ASSEMBLY), { recursive: true })
    if (change !== undefined) writeFileSync(join(folder, change.file), change.text)
    const compiler = fileURLToPath(import.meta.resolve("assemblyscript/bin/asc.js"))
    execFileSync(process.execPath, [compiler, `${ASSEMBLY}index.ts`, "-o", "kernel.wasm", ...OPTIONS], { cwd: folder })
    return readFileSync(join(folder, "kernel.wasm"))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * The text of the module.
 *
 * @param change - one of the sources, with another text.
 * @throws what the compiler says is wrong.
 */
export const kernelModule = (change?: Change): string => {
  const binary = compiled(change).toString("base64")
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

if (import.meta.main) writeFileSync(ROOT + BINARY, kernelModule())
