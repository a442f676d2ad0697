/**
 * Emscripten compiles each C++ call that may throw into a call of an import such as `invoke_vii`, which calls a function
 * of the table inside a JavaScript `try`. Leaving and reentering WebAssembly there takes over a quarter of Z3's time, so
 * this module assembles the same trampolines in WebAssembly.
 *
 * @module
 */

/** The exports of an instance. */
type Exports = { readonly [name: string]: any }

/** The subset of the WebAssembly API used here, which Node's types do not declare. */
declare const WebAssembly: {
  readonly JSTag: object
  readonly Module: new(binary: Uint8Array) => object
  readonly Instance: new(module: object, imports: object) => { readonly exports: Exports }
  readonly Table: new(descriptor: object) => { set: (index: number, entry: unknown) => void }
}

type Bytes = ReadonlyArray<number>

const PREFIX = "invoke_"

/** The value types, by the letters in the name of a trampoline. The first letter is the result, or `v` for none. */
const TYPES: { readonly [letter: string]: number } = { i: 0x7f, j: 0x7e, f: 0x7d, d: 0x7c }

const I32 = TYPES["i"]
const EXTERNREF = 0x6f
const FUNCREF = 0x70
const NO_RESULT = 0x40
const HEADER = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0]
const SECTION = { types: 1, imports: 2, functions: 3, exports: 7, code: 10 }
const KIND = { function: 0, table: 1, tag: 4 }

const OP = {
  unreachable: 0x00,
  block: 0x02,
  end: 0x0b,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  returnCallIndirect: 0x13,
  tryTable: 0x1f,
  localGet: 0x20,
  localSet: 0x21,
  i32Const: 0x41,
}

/** The indices of the imported functions. */
const IMPORTED = { stackPointer: 0, onThrow: 1 }

/** LEB128 in three bytes, which is the same signed and unsigned below 2^20. */
const leb = (value: number): Bytes => [value & 0x7f | 0x80, value >> 7 & 0x7f | 0x80, value >> 14]

const sized = (bytes: Bytes): Bytes => [...leb(bytes.length), ...bytes]

const vector = (items: ReadonlyArray<Bytes>): Bytes => [...leb(items.length), ...items.flat()]

const text = (name: string): Bytes => sized([...new TextEncoder().encode(name)])

const functionType = (parameters: Bytes, results: Bytes): Bytes => [0x60, ...sized(parameters), ...sized(results)]

/** A trampoline. Its first parameter is the callee's index in the table, and the others are the callee's. */
interface Trampoline {
  readonly name: string
  readonly position: number
  readonly parameters: Bytes
  readonly results: Bytes
}

const trampolineOf = (name: string, position: number): Trampoline => {
  const [result, ...parameters] = name.slice(PREFIX.length)
  const results = result === "v" ? [] : [TYPES[result]]
  return { name, position, parameters: parameters.map((letter) => TYPES[letter]), results }
}

/** The type section starts with these two types of each trampoline. */
const ownType = ({ position }: Trampoline): Bytes => leb(2 * position)
const calleeType = ({ position }: Trampoline): Bytes => leb(2 * position + 1)

const pushArguments = ({ parameters }: Trampoline): Bytes => parameters.flatMap((_, index) => [OP.localGet, 1 + index])

/** Passes all arguments on to the function at the trampoline's position in the table. */
const forwardingBody = (trampoline: Trampoline): Bytes =>
  [
    vector([]),
    [OP.localGet, 0, ...pushArguments(trampoline)],
    [OP.i32Const, ...leb(trampoline.position), OP.returnCallIndirect, ...ownType(trampoline), 0],
  ].flat()

/** `const saved = stackPointer(); try { return table[index](...args) } catch (error) { onThrow(error, saved); return 0 }` */
const catchingBody = (trampoline: Trampoline): Bytes => {
  const { parameters, results } = trampoline
  const saved = 1 + parameters.length
  const zero = saved + 1
  // One `catch` clause, for the imported tag, that branches to the end of the enclosing block.
  const clauses = vector([[0, 0, 0]])
  return [
    vector([I32, ...results].map((type) => [1, type])),
    [OP.call, IMPORTED.stackPointer, OP.localSet, saved],
    [OP.block, EXTERNREF, OP.tryTable, NO_RESULT, ...clauses],
    [...pushArguments(trampoline), OP.localGet, 0, OP.callIndirect, ...calleeType(trampoline), 0, OP.return],
    [OP.end, OP.unreachable, OP.end],
    [OP.localGet, saved, OP.call, IMPORTED.onThrow],
    results.length === 0 ? [] : [OP.localGet, zero],
  ].flat()
}

interface Imports {
  readonly table: object
  readonly stackPointer: () => number
  readonly onThrow: (error: unknown, stackPointer: number) => void
}

const instantiate = (all: ReadonlyArray<Trampoline>, bodyOf: (one: Trampoline) => Bytes, imports: Imports): Exports => {
  const section = (id: number, items: ReadonlyArray<Bytes>): Bytes => [id, ...sized(vector(items))]
  const imported = (name: string, ...description: Bytes): Bytes => [...text("env"), ...text(name), ...description]
  const laterType = (offset: number): Bytes => leb(2 * all.length + offset)
  const first = Object.keys(IMPORTED).length
  const binary = [
    HEADER,
    section(SECTION.types, [
      ...all.flatMap(({ parameters, results }) => [
        functionType([I32, ...parameters], results),
        functionType(parameters, results),
      ]),
      functionType([], [I32]),
      functionType([EXTERNREF, I32], []),
      functionType([EXTERNREF], []),
    ]),
    section(SECTION.imports, [
      imported("stackPointer", KIND.function, ...laterType(0)),
      imported("onThrow", KIND.function, ...laterType(1)),
      imported("tag", KIND.tag, 0, ...laterType(2)),
      imported("table", KIND.table, FUNCREF, 0, 0),
    ]),
    section(SECTION.functions, all.map(ownType)),
    section(SECTION.exports, all.map(({ name, position }) => [...text(name), KIND.function, ...leb(first + position)])),
    section(SECTION.code, all.map((one) => sized([...bodyOf(one), OP.end]))),
  ]
  const module = new WebAssembly.Module(Uint8Array.from(binary.flat()))
  return new WebAssembly.Instance(module, { env: { ...imports, tag: WebAssembly.JSTag } }).exports
}

/** Whether C++ code has thrown a value. Emscripten does not export the base class of these. */
const isFromCpp = (error: unknown): boolean =>
  error instanceof Error && Object.getPrototypeOf(error.constructor).name === "EmscriptenEH"

/** Instantiates a module of Emscripten, with trampolines in WebAssembly in the place of those among its imports. */
export const withTrampolines = (module: object, imports: { readonly env: object }): { readonly exports: Exports } => {
  const all = Object.keys(imports.env).filter((name) => name.startsWith(PREFIX)).map(trampolineOf)
  // The instance and its trampolines import each other, so it gets stubs that call through a table, which is filled last.
  const table = new WebAssembly.Table({ element: "anyfunc", initial: all.length })
  const stubs = instantiate(all, forwardingBody, { table, stackPointer: () => 0, onThrow: () => {} })
  const instance = new WebAssembly.Instance(module, { ...imports, env: { ...imports.env, ...stubs } })
  const { exports } = instance
  const trampolines = instantiate(all, catchingBody, {
    table: exports["__indirect_function_table"],
    stackPointer: exports["emscripten_stack_get_current"],
    onThrow: (error, stackPointer) => {
      exports["_emscripten_stack_restore"](stackPointer)
      if (!isFromCpp(error)) throw error
      exports["setThrew"](1, 0)
    },
  })
  for (const { name, position } of all) table.set(position, trampolines[name])
  return instance
}
