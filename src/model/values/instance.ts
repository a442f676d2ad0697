/**
 * Converts class instances to and from plain data.
 *
 * The fields of an instance are not a reliable identity: it may cache results, represent equal values differently, or
 * hide state. So the conversion uses the `toCodecJson` (or `toCodec`) annotation of its Schema declaration. It unwraps
 * one layer at a time, and leaves nested values to the caller.
 *
 * Declarations are tried in this order: those in the variable's Schema, the class itself (a `Schema.Class`), and
 * Effect's data types. An instance that does not survive a round trip is rejected, because data would be lost.
 *
 * @module
 */
import { Equal, HashMap, HashSet, Redacted, Result, Schema, SchemaAST } from "effect"
import { UnencodableValue } from "../errors.ts"
import { foreignSchemaError, parts } from "./foreign-schema.ts"

/** The plain representation of an instance. */
export interface PlainForm {
  /** A name for its class that is unique among the declarations. */
  readonly of: string
  /** Plain data, which may contain other instances. */
  readonly plain: unknown
  /** Rebuilds an instance from such data. */
  readonly revive: (plain: unknown) => object
}

/**
 * Converts an instance to its plain representation.
 *
 * @throws {@link UnencodableValue} if its class is unknown.
 */
export type InstanceConverter = (instance: object) => PlainForm

/** The codec of one declared class: `take` encodes an instance one level deep, and `put` decodes it. */
interface ClassCodec {
  readonly name: string
  readonly take: (instance: object) => Result.Result<unknown, string>
  readonly put: (plain: unknown) => object
}

const EXACT = { onExcessProperty: "error" } as const

/** The link from a declaration to its plain Schema, or undefined if it has no codec. */
const linkOf = ({ annotations, typeParameters }: SchemaAST.Declaration): SchemaAST.Link | undefined => {
  const codec: unknown = annotations?.["toCodecJson"] ?? annotations?.["toCodec"]
  if (typeof codec !== "function") return undefined
  return codec(typeParameters.map((parameter) => Schema.make(SchemaAST.toType(parameter)))) as
    | SchemaAST.Link
    | undefined
}

const nameOf = ({ annotations }: SchemaAST.Declaration): string => {
  const representation = annotations?.["representation"] as { readonly id: string } | undefined
  return representation?.id ?? String(annotations?.["identifier"] ?? annotations?.["expected"] ?? "")
}

/** The Schema that encodes a declaration one level deep: through its codec link, or else its own encoding, if any. */
const layerOf = (ast: SchemaAST.Declaration, link: SchemaAST.Link | undefined): Schema.Codec<object> | undefined => {
  if (link === undefined) return ast.encoding === undefined ? undefined : Schema.make(ast)
  return Schema.make(new SchemaAST.Declaration(ast.typeParameters, ast.run, ast.annotations, ast.checks, [link]))
}

/** How to construct the instances of a declaration. */
export interface InstanceFactory {
  /** The Schema of their plain data, which may contain other instances. */
  readonly from: SchemaAST.AST
  /** Constructs an instance, or fails if the declaration rejects the data. Exceptions of the constructor propagate. */
  readonly make: (plain: unknown) => Result.Result<unknown, unknown>
}

/**
 * How to construct the instances of a declaration, or undefined if it has no codec. This covers every instance that a
 * state can contain, since those must survive a round trip.
 */
export const factoryOf = (ast: SchemaAST.Declaration): InstanceFactory | undefined => {
  const link = linkOf(ast)
  const layer = layerOf(ast, link)
  if (link === undefined || layer === undefined) return undefined
  return { from: SchemaAST.toEncoded(link.to), make: Schema.decodeUnknownResult(layer, EXACT) }
}

/** Calls a codec and catches its exceptions. An asynchronous codec, for example, throws. */
const attempt = (take: () => unknown): Result.Result<unknown, string> =>
  Result.try({ try: take, catch: (cause) => cause instanceof Error ? cause.message : String(cause) })

/** The distinct declarations that have a codec, in Schema order, including those nested in encoded forms. */
const declarationsOf = (schema: Schema.Top): ReadonlyArray<ClassCodec> => {
  const seen = new Set<SchemaAST.AST>()
  const found: Array<ClassCodec> = []
  const visit = (ast: SchemaAST.AST): void => {
    if (seen.has(ast)) return
    seen.add(ast)
    if (SchemaAST.isSuspend(ast)) return visit(ast.thunk())
    if (SchemaAST.isDeclaration(ast)) {
      const link = linkOf(ast)
      const layer = layerOf(ast, link)
      if (layer !== undefined) {
        const encode = Schema.encodeUnknownSync(layer, EXACT)
        const take = (instance: object) =>
          attempt(() => {
            const plain: unknown = encode(instance)
            // The Schema of a class without fields accepts any object, and returns it.
            return plain === instance ? { ...instance } : plain
          })
        found.push({ name: nameOf(ast), take, put: Schema.decodeUnknownSync(layer, EXACT) })
      }
      if (link !== undefined) visit(link.to)
    }
    parts(ast).forEach(visit)
  }
  visit(schema.ast)
  return found
}

/** Computes a value lazily, so that models without class instances do not pay for it. */
const once = <A>(make: () => A): () => A => {
  let made: { readonly it: A } | undefined
  return () => (made ??= { it: make() }).it
}

/** Effect's data types, which are recognised without a Schema. */
const effectCodecs = once(() =>
  [
    Schema.Option(Schema.Unknown),
    Schema.Result(Schema.Unknown, Schema.Unknown),
    Schema.Exit(Schema.Unknown, Schema.Unknown, Schema.Unknown),
    Schema.Chunk(Schema.Unknown),
    Schema.HashMap(Schema.Unknown, Schema.Unknown),
    Schema.HashSet(Schema.Unknown),
    Schema.BigDecimal,
    Schema.Duration,
    Schema.DateTimeUtc,
    Schema.DateTimeZoned,
  ].flatMap(declarationsOf)
)

const codecsByClass = new WeakMap<object, ReadonlyArray<ClassCodec>>()

/** The declarations of a class that is a Schema itself. */
const classCodecs = (constructor: unknown): ReadonlyArray<ClassCodec> => {
  if (
    typeof constructor !== "function" || !Schema.isSchema(constructor) || foreignSchemaError(constructor) !== undefined
  ) {
    return []
  }
  const known = codecsByClass.get(constructor)
  if (known !== undefined) return known
  const declared = declarationsOf(constructor)
  codecsByClass.set(constructor, declared)
  return declared
}

/**
 * Represents a `HashMap` or `HashSet` as a `Map` or `Set`, so that its iteration order does not affect the encoding.
 */
const unordered = (instance: object, plain: unknown): unknown => {
  if (HashMap.isHashMap(instance)) return new Map(plain as ReadonlyArray<readonly [unknown, unknown]>)
  return HashSet.isHashSet(instance) ? new Set(plain as ReadonlyArray<unknown>) : plain
}

const labelOf = (value: unknown): unknown => Redacted.isRedacted(value) ? value.label : undefined

/** Describes an instance for error messages. */
const describeInstance = (instance: object): string => {
  const { name } = (instance.constructor ?? {}) as { readonly name?: string }
  const tag = "_tag" in instance ? String(instance._tag) : ""
  return `an instance of ${(name === "Object" ? tag : name) || "an anonymous class"}`
}

type Properties = { readonly [key: PropertyKey]: unknown }

/** The keys of an object's own properties, except an error's stack trace. */
const keysOf = (value: object): ReadonlyArray<PropertyKey> =>
  Reflect.ownKeys(value).filter((key) => !(key === "stack" && value instanceof Error))

/**
 * Deep equality by own properties, or by the class's `Equal` method. It avoids `Equal.equals`, which caches its results
 * although the user may mutate the objects. It tests the conversion on which `isSameValue` relies, so it cannot use that.
 */
const isSame = (one: unknown, other: unknown): boolean => {
  if (one === other || Object.is(one, other)) return true
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false
  if (Equal.isEqual(one) && Equal.isEqual(other)) return one[Equal.symbol](other)
  const keys = keysOf(one)
  return keys.length === keysOf(other).length &&
    keys.every((key) => Object.hasOwn(other, key) && isSame((one as Properties)[key], (other as Properties)[key]))
}

/**
 * Whether a round trip preserved an instance. Labels are compared separately, since `Redacted` equality ignores them.
 */
const survivesRoundTrip = (instance: object, copy: object): boolean =>
  Object.getPrototypeOf(instance) === Object.getPrototypeOf(copy) && labelOf(instance) === labelOf(copy) &&
  isSame(instance, copy)

/** Rebuilds an instance from its plain data. */
const revive = ({ put }: ClassCodec) => (plain: unknown): object =>
  put(plain instanceof Map || plain instanceof Set ? [...plain] : plain)

/**
 * Looks up how to rebuild instances by the class name in a {@link PlainForm}. Undefined if the class itself is needed.
 */
export type ReviverLookup = (of: string) => ((plain: unknown) => object) | undefined

/**
 * Rebuilds the instances in a Schema's values from plain data alone. Without a Schema, it covers Effect's data types.
 */
export const reviversOf = (schema?: Schema.Top): ReviverLookup => {
  const declared = once(() => [...schema === undefined ? [] : declarationsOf(schema), ...effectCodecs()])
  return (of) => {
    const found = declared()[Number.parseInt(of)]
    return found !== undefined && of.endsWith(` ${found.name}`) ? revive(found) : undefined
  }
}

/** Converts the instances in a Schema's values. Without a Schema, it covers `Schema.Class` and Effect's data types. */
export const instancesOf = (schema?: Schema.Top): InstanceConverter => {
  const declared = once(() => schema === undefined ? [] : declarationsOf(schema))
  return (instance) => {
    const own = declared()
    let reason = "is not plain data, and no Schema describes how to encode it"
    for (const [at, declaration] of [...own, ...classCodecs(instance.constructor), ...effectCodecs()].entries()) {
      const encoded = declaration.take(instance)
      if (Result.isFailure(encoded)) {
        if (at < own.length) reason = `cannot be encoded through its Schema (${encoded.failure})`
        continue
      }
      const plain = unordered(instance, encoded.success)
      const rebuild = revive(declaration)
      if (survivesRoundTrip(instance, rebuild(encoded.success))) {
        return { of: `${at} ${declaration.name}`, plain, revive: rebuild }
      }
      reason = "does not survive a round trip through its Schema"
    }
    throw new UnencodableValue({ value: describeInstance(instance), reason })
  }
}

/** The plain data of the instances that occur in states. */
const plainData = new WeakMap<object, unknown>()

/** Records the plain data of an instance in a state, for callers that have the value but not its Schema. */
export const registerPlainData = (instance: object, plain: unknown): void => {
  plainData.set(instance, plain)
}

const withoutSchema = instancesOf()

/** Converts instances when no Schema is available. */
export const knownInstances: InstanceConverter = (instance) => {
  try {
    return withoutSchema(instance)
  } catch (cause) {
    if (!plainData.has(instance)) throw cause
    return { of: describeInstance(instance), plain: plainData.get(instance), revive: () => instance }
  }
}

/** The plain data of an instance, which may contain other instances, or undefined if it is unknown. */
export const plainOf = (instance: object): unknown => {
  if (plainData.has(instance)) return plainData.get(instance)
  try {
    return withoutSchema(instance).plain
  } catch {
    return undefined
  }
}
