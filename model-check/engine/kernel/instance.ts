/**
 * An instance of the kernel: its functions and its own heap.
 *
 * @module
 */
import { type Address, Heap } from "../heap.ts"
import { BINARY } from "./binary.ts"

/** The functions of `assembly/index.ts`. They are described there. */
export type Functions = {
  readonly [name in "list" | "relist" | "firstUnknownStep" | "firstUnknownRefined" | "dropRecent" | "build"]: (
    search: Address,
    ...others: ReadonlyArray<number>
  ) => number
}

/** What is needed of WebAssembly. The types of Node do not have it. */
declare const WebAssembly: {
  readonly Module: new(binary: Uint8Array) => object
  readonly Memory: new(
    pages: { readonly initial: number; readonly maximum: number },
  ) => { readonly buffer: ArrayBuffer }
  readonly Instance: new(module: object, imports: object) => { readonly exports: Functions }
}

const PAGE = 2 ** 16

let compiled: object | undefined

/** An instance with a heap of so many bytes; none where there is no WebAssembly, it is forbidden, or its memory cannot be had. */
export const instantiate = (bytes: number): { readonly functions: Functions; readonly heap: Heap } | undefined => {
  const pages = Math.ceil(bytes / PAGE)
  try {
    compiled ??= new WebAssembly.Module(Uint8Array.from(atob(BINARY), (byte) => byte.charCodeAt(0)))
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages })
    const { exports } = new WebAssembly.Instance(compiled, { env: { memory } })
    return { functions: exports, heap: new Heap(memory.buffer, bytes) }
  } catch {
    return undefined
  }
}
