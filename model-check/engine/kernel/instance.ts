/**
 * An instance of the kernel: its functions and its own heap.
 *
 * @module
 */
import { type Address, Heap } from "../heap.ts"
import { BINARY } from "./binary.ts"

/** The functions that `assembly/index.ts` exports. Each is described at its definition in `assembly`. */
export type Functions = {
  readonly [name in FunctionName]: (search: Address, ...others: ReadonlyArray<number>) => number
}

type FunctionName =
  | "list"
  | "relist"
  | "firstUnknownStep"
  | "firstUnknownRefined"
  | "removeDead"
  | "dropRecent"
  | "build"

/** The subset of the WebAssembly API used here, which Node's types do not declare. */
declare const WebAssembly: {
  readonly Module: new(binary: Uint8Array) => object
  readonly Memory: new(
    pages: { readonly initial: number; readonly maximum: number },
  ) => { readonly buffer: ArrayBuffer }
  readonly Instance: new(module: object, imports: object) => { readonly exports: Functions }
}

const PAGE = 2 ** 16

let compiled: object | undefined

/**
 * Instantiates the kernel with a heap of `bytes`. Returns undefined if WebAssembly is unavailable or forbidden, or if
 * the memory cannot be allocated.
 */
export const instantiate = (bytes: number): { readonly functions: Functions; readonly heap: Heap } | undefined => {
  const pages = Math.ceil(bytes / PAGE)
  try {
    compiled ??= new WebAssembly.Module(Uint8Array.from(atob(BINARY), (byte) => byte.charCodeAt(0)))
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages })
    const { exports } = new WebAssembly.Instance(compiled, { env: { memory } })
    return { functions: exports, heap: new Heap(memory.buffer, bytes) }
    // The kernel is only an optimisation, so the search continues without it.
  } catch {
    return undefined
  }
}
