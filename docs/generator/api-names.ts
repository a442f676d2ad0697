/**
 * Gives each name in a signature its definition: the entry of an export, or else an entry of its own, among the
 * unexported names of the first entry point that mentions it.
 *
 * @module
 */
import ts from "typescript"
import { commentOf } from "./algorithm/sources.ts"
import type { ApiExport, ApiMember } from "./api-declaration.ts"
import { signatureOf } from "./api-signature.ts"
import { UNEXPORTED } from "./entry-points.ts"

const kindOf = (node: ts.Node): ApiExport["kind"] => {
  if (ts.isInterfaceDeclaration(node)) return "interface"
  if (ts.isClassDeclaration(node)) return "class"
  return ts.isTypeAliasDeclaration(node) ? "type" : "constant"
}

/** The signatures of the reference, and the unexported declarations that they need. */
export class ApiNames {
  readonly #checker: ts.TypeChecker
  readonly #ids: Map<ts.Node, number>
  readonly #pending: Array<readonly [id: number, name: string, declarations: ReadonlyArray<ts.Node>]> = []

  /** @param ids - the ids of the exported declarations, which are positive. */
  constructor(checker: ts.TypeChecker, ids: Iterable<readonly [ts.Node, number]>) {
    this.#checker = checker
    this.#ids = new Map(ids)
  }

  #idOf(name: string, declarations: ReadonlyArray<ts.Node>): number {
    const known = declarations.flatMap((node) => this.#ids.get(node) ?? [])
    if (known.length > 0) return known[0]
    const id = -this.#ids.size
    for (const node of declarations) this.#ids.set(node, id)
    this.#pending.push([id, name, declarations])
    return id
  }

  /** The signature of a declaration, with its links. See {@link signatureOf}. */
  signature(node: ts.Node, listed?: ReadonlySet<ts.Node>): Pick<ApiMember, "signature" | "names"> {
    const { references, text } = signatureOf(node, this.#checker, listed)
    const names = Array.from(references, ([name, declarations]) => {
      const isLinked = declarations.length > 0 && declarations.every((other) => other !== node)
      return [name, isLinked ? this.#idOf(name, declarations) : null] as const
    })
    return { signature: text, names: new Map(names) }
  }

  /** The unexported declarations that have been mentioned since the last call, and those that they mention. */
  takeUnexported(): ReadonlyArray<ApiExport> {
    const taken: Array<ApiExport> = []
    // The loop also visits what it adds.
    for (const [id, name, declarations] of this.#pending) {
      taken.push(...declarations.map((node) => ({
        id,
        name,
        ...this.signature(node),
        // Only TypeDoc resolves links, and it has not read this comment.
        markdown: commentOf(node).replaceAll(/\{@link (?:[^|}]*\| *)?(?:[\w/]+!)?([^}]+)\}/g, "`$1`"),
        kind: kindOf(node),
        category: UNEXPORTED,
        members: [],
      })))
    }
    this.#pending.length = 0
    return taken
  }
}
