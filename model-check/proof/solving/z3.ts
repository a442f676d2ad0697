/**
 * Loads Z3's WebAssembly module.
 *
 * @module
 */
import { readFile } from "node:fs/promises"
import { createRequire } from "node:module"
import { init } from "z3-solver"
import { withTrampolines } from "./trampolines.ts"

/** The subset of the WebAssembly API used here, which Node's types do not declare. */
declare const WebAssembly: { readonly compile: (binary: Uint8Array) => Promise<object> }

/** Returns the API of a new instance. */
export const loadZ3 = async (): ReturnType<typeof init> => {
  const binary = await readFile(createRequire(import.meta.url).resolve("z3-solver/build/z3-built.wasm"))
  const module = await WebAssembly.compile(binary)
  return init({
    instantiateWasm: (imports: { readonly env: object }, receive: (instance: object, module: object) => unknown) =>
      receive(withTrampolines(module, imports), module),
  })
}
