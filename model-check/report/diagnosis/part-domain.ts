/**
 * Looks up the declared domain of any nested part of a state, through variables and the Schemas of their values.
 *
 * @module
 */
import { Result, Schema, SchemaAST } from "effect"
import { values } from "../../../src/model/variables/domain.ts"
import type { Variable, Variables } from "../../../src/model/variables/variable.ts"

/** Larger domains count as infinite: a counter in one of them can exhaust a search all the same. */
const MAX_VALUES = 1_024

/** A variable, a part of a Schema, or `undefined` where nothing is known. */
type Declared = Variable | SchemaAST.AST | undefined

const partsOfSchema = (ast: SchemaAST.AST, key: string): ReadonlyArray<Declared> => {
  switch (ast._tag) {
    case "Union":
      return ast.types.flatMap((member) => partsOfSchema(member, key))
    case "Suspend":
      return partsOfSchema(ast.thunk(), key)
    case "Objects": {
      const field = ast.propertySignatures.find(({ name }) => String(name) === key)
      return field === undefined ? ast.indexSignatures.map(({ type }) => type) : [field.type]
    }
    case "Arrays":
      return Number(key) < ast.elements.length ? [ast.elements[Number(key)]] : ast.rest
    case "Declaration":
    case "Unknown":
    case "Any":
    case "ObjectKeyword":
      return [undefined]
    default:
      return []
  }
}

/** The domains that a part may have: several in a union, none in a primitive. */
const partsOf = (declared: Declared, key: string): ReadonlyArray<Declared> => {
  if (SchemaAST.isAST(declared)) return partsOfSchema(declared, key)
  if (Schema.isSchema(declared)) return partsOfSchema(SchemaAST.toType(declared.ast), key)
  // Only records, structs and lists have these fields.
  const { fields, items, of } = (declared ?? {}) as {
    readonly fields?: Variables
    readonly items?: Variable
    readonly of?: Variable
  }
  return [of ?? items ?? fields?.[key]]
}

const isFinite = (declared: Declared): boolean => {
  if (Array.isArray(declared)) return declared.length <= MAX_VALUES
  const schema = SchemaAST.isAST(declared) ? Schema.make<Schema.Schema<unknown>>(declared) : declared
  if (Schema.isSchema(schema)) {
    return Result.isSuccess(values(schema, { maxSize: MAX_VALUES }))
  }
  const { items } = (declared ?? {}) as { readonly items?: Variable }
  return items !== undefined && isFinite(items)
}

/** The domain of one part of a state. */
export class PartDomain {
  readonly #alternatives: ReadonlyArray<Declared>
  readonly #parts = new Map<string, PartDomain>()
  #isFinite: boolean | undefined

  private constructor(alternatives: ReadonlyArray<Declared>) {
    this.#alternatives = alternatives
  }

  /** The domain of whole states. */
  static ofState(variables: Variables): PartDomain {
    return new PartDomain([{ kind: "struct", fields: variables } as Variable])
  }

  /** Whether it is known to have few values. */
  get isFinite(): boolean {
    return this.#isFinite ??= this.#alternatives.length > 0 && this.#alternatives.every(isFinite)
  }

  /** The domain of a field, an entry or an item. */
  of(key: string): PartDomain {
    const part = this.#parts.get(key) ?? new PartDomain(this.#alternatives.flatMap((whole) => partsOf(whole, key)))
    this.#parts.set(key, part)
    return part
  }
}
