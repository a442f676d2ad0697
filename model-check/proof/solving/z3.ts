/**
 * Loads Z3's WebAssembly module.
 *
 * @module
 */
import { readFile } from "node:fs/promises"
import { createRequire } from "node:module"
import { init } from "z3-solver"

/** The table of a module's functions. */
interface Table {
  readonly length: number
  get: (index: number) => unknown
}

/** The subset of the WebAssembly API used here, which Node's types do not declare. */
declare const WebAssembly: {
  readonly compile: (binary: Uint8Array) => Promise<object>
  readonly Instance: new(module: object, imports: object) => { readonly exports: { readonly [name: string]: unknown } }
}

/**
 * Each C++ call that may throw passes through JavaScript. The published build has Emscripten's assertions, so it looks
 * the callee up in the function table every time, which is slow. The table changes only if a callback is registered, and
 * the prover registers none.
 */
const cacheLookups = (table: Table): void => {
  const entries = Array.from<unknown>({ length: table.length })
  const get = table.get.bind(table)
  table.get = (index) => entries[index] ??= get(index)
}

/** Returns the API of a new instance. */
export const loadZ3 = async (): ReturnType<typeof init> => {
  const binary = await readFile(createRequire(import.meta.url).resolve("z3-solver/build/z3-built.wasm"))
  const module = await WebAssembly.compile(binary)
  return init({
    instantiateWasm: (imports: object, receive: (instance: object, module: object) => unknown) => {
      const instance = new WebAssembly.Instance(module, imports)
      cacheLookups(instance.exports["__indirect_function_table"] as Table)
      return receive(instance, module)
    },
  })
}
