/**
 * One evaluation of a module, and how ES modules and CommonJS see each other's exports.
 *
 * @module
 */
import { types } from "node:util"
import type { CompiledModule } from "./compiled-module.ts"

/** The namespace of a CommonJS module. */
const viewOf = (exports: any): object => {
  const view = {}
  for (const name of Object.keys(Object(exports))) {
    if (name !== "default") Object.defineProperty(view, name, { get: () => exports[name], enumerable: true })
  }
  return Object.setPrototypeOf(Object.assign(view, { default: exports }), Object(exports))
}

/** It serves as the variable `module` of CommonJS. */
export class ModuleInstance {
  exports: any = {}
  /** Present if it, or one of its imports, has a top-level `await`. */
  completion: Promise<unknown> | undefined
  failure: { readonly error: unknown } | undefined
  isStarted = false
  #isNamespace = false
  #view: object | undefined
  /** The modules that re-export all of this one. In a cycle, they run before its names are known. */
  readonly #followers = new Set<ModuleInstance>()

  /** Makes it an ES module. */
  declareNamespace(): void {
    this.#isNamespace = true
    this.exports = Object.create(null, { __esModule: { value: true }, [Symbol.toStringTag]: { value: "Module" } })
  }

  /** Adds an export, unless there is one of that name. */
  define(name: string, get: () => unknown): void {
    if (name in this.exports) return
    Object.defineProperty(this.exports, name, { get, enumerable: true })
    for (const follower of name === "default" ? [] : this.#followers) follower.define(name, get)
  }

  /** `export * from`. */
  exportAll(source: ModuleInstance): void {
    source.#followers.add(this)
    for (const name of Object.keys(source.exports)) {
      if (name !== "default") this.define(name, () => source.exports[name])
    }
  }

  /** The result of `require`, which an ES module can choose with an export named "module.exports". */
  get required(): any {
    const { exports } = this
    return this.#isNamespace && "module.exports" in exports ? exports["module.exports"] : exports
  }

  /** The value of an import. Without a name, it is the namespace. */
  read(linkage: CompiledModule["linkage"], name?: string): any {
    const exports = linkage === "commonjs" ? this.required : this.exports
    if (name !== undefined && name !== "default") return exports?.[name]
    // Node ignores the mark that compilers leave on CommonJS.
    const isMarked = linkage !== "node" && exports?.__esModule && (linkage === "commonjs" || "default" in exports)
    const isNamespace = (this.#isNamespace && exports === this.exports) || types.isModuleNamespaceObject(exports)
    if (isNamespace || isMarked) return name ? exports[name] : exports
    if (name !== undefined) return exports
    // Without `esModuleInterop`, a namespace may be called.
    return typeof exports === "function" && linkage === "commonjs"
      ? new Proxy(exports, { get: (_, key) => key === "default" ? exports : exports[key] })
      : this.#view ??= viewOf(exports)
  }
}
