/** Compares cached conversions with uncached ones, on random Schemas whose classes may hide state. */
import {
  BigDecimal,
  Chunk,
  DateTime,
  Duration,
  Equal,
  Hash,
  HashMap,
  HashSet,
  Option,
  Result,
  Schema,
  SchemaTransformation,
} from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { isInstance, isScalar, objectsIn } from "../../../../src/model/values/contents.ts"
import { encoder, negativeZeros } from "../../../../src/model/values/encoding.ts"
import { cachedInstancesOf, type InstanceConverter, instancesOf } from "../../../../src/model/values/instance.ts"
import { isObject, isPlain } from "../../../../src/model/values/plain.ts"
import { endless } from "../../../support/endless.ts"
import { models, replay } from "../../../support/replay.ts"

/** Picks one of a few options. With so few values, equal contents recur. */
type Choose = <A>(...options: ReadonlyArray<A>) => A

interface Type {
  readonly schema: Schema.Codec<any>
  readonly make: (choose: Choose) => unknown
}

const type = (schema: Schema.Top, make: Type["make"]): Type => ({ schema: schema as Schema.Codec<any>, make })

let classCount = 0

/** A `Schema.Class` with the field `item`, and a private field that is set from outside. */
const classOf = (fields: Schema.Struct.Fields, annotations?: (self: () => any) => object): any => {
  const Base: any = Schema.Class<any>(`Class${classCount++}`)(fields, annotations?.(() => Secretive) as never)
  class Secretive extends Base {
    #secret = 0
    reveal(): number {
      return this.#secret
    }

    hide(secret: number): this {
      this.#secret = secret
      return this
    }
  }
  return Secretive
}

const instances = (Class: any, item: Type, schema: Schema.Top = Class): Type =>
  type(schema, (choose) => new Class({ item: item.make(choose) }, { disableChecks: true }).hide(choose(0, 1)))

/** A codec that looks like the standard one while the secret is 0. */
const revealing = (self: () => any, item: Type) => () =>
  Schema.link<any>()(
    Schema.Struct({ item: Schema.toType(item.schema), secret: Schema.optionalKey(Schema.Int) }),
    SchemaTransformation.transform<any, any>({
      decode: ({ item, secret = 0 }) => new (self())({ item }).hide(secret),
      encode: (it) => ({ item: it.item, ...it.reveal() > 0 && { secret: it.reveal() } }),
    }),
  )

const several = (item: Type, choose: Choose) => Array.from({ length: choose(0, 1, 1, 2) }, () => item.make(choose))
const entries = (item: Type, choose: Choose) => several(item, choose).map((it) => [choose("a", "b"), it] as const)

const LEAVES = {
  number: type(Schema.Number, (choose) => choose(0, 0, 1, -0, Number.NaN)),
  text: type(Schema.NullOr(Schema.String), (choose) => choose(null, "n0;", "item")),
  date: type(Schema.Date, (choose) => new Date(choose(0, 1))),
  duration: type(Schema.Duration, (choose) => choose(Duration.millis(1), Duration.nanos(1n), Duration.infinity)),
  decimal: type(Schema.BigDecimal, (choose) => BigDecimal.make(choose(1n, 10n), choose(0, 1))),
  time: type(Schema.DateTimeUtc, (choose) => DateTime.makeUnsafe(choose(0, 1))),
} satisfies Record<string, Type>

const WRAPPERS = {
  unknown: (item) => type(Schema.Unknown, item.make),
  array: (item) => type(Schema.Array(item.schema), (choose) => several(item, choose)),
  set: (item) => type(Schema.ReadonlySet(item.schema), (choose) => new Set(several(item, choose))),
  map: (item) => type(Schema.ReadonlyMap(Schema.String, item.schema), (choose) => new Map(entries(item, choose))),
  struct: (item) =>
    type(Schema.Struct({ item: item.schema, n: Schema.Int }), (choose) => {
      const value = item.make(choose)
      return choose({ item: value, n: 0 }, { n: 0, item: value })
    }),
  option: (item) => type(Schema.Option(item.schema), (choose) => choose(Option.none(), Option.some(item.make(choose)))),
  result: (item) =>
    type(
      Schema.Result(item.schema, item.schema),
      (choose) => choose<(it: unknown) => unknown>(Result.succeed, Result.fail)(item.make(choose)),
    ),
  chunk: (item) => type(Schema.Chunk(item.schema), (choose) => Chunk.fromIterable(several(item, choose))),
  hashSet: (item) => type(Schema.HashSet(item.schema), (choose) => HashSet.fromIterable(several(item, choose))),
  hashMap: (item) =>
    type(Schema.HashMap(Schema.String, item.schema), (choose) => HashMap.fromIterable(entries(item, choose))),
  class: (item) => instances(classOf({ item: item.schema }), item),
  twoClasses: (item) => {
    const both = [0, 1].map(() => instances(classOf({ item: item.schema }), item))
    return type(Schema.Union(both.map(({ schema }) => schema)), (choose) => choose(...both).make(choose))
  },
  classUnderStruct: (item) => instances(classOf({ item: item.schema }), item, Schema.Struct({ item: item.schema })),
  annotatedCodec: (item) =>
    instances(classOf({ item: item.schema }, (self) => ({ toCodecJson: revealing(self, item) })), item),
  declaredCodec: (item) => {
    const Class = classOf({ item: item.schema })
    return instances(Class, item, Schema.instanceOf(Class, { toCodec: revealing(() => Class, item) }))
  },
  inheritedField: (item) => {
    const Class = classOf({ item: item.schema, secret: Schema.optional(Schema.Int) })
    Object.defineProperty(Class.prototype, "secret", {
      get() {
        return this.reveal() || undefined
      },
      set: () => {},
    })
    return instances(Class, item)
  },
  ownEquality: (item) => {
    const Class = classOf({ item: item.schema })
    Class.prototype[Hash.symbol] = () => 0
    Class.prototype[Equal.symbol] = function(other: any) {
      return this.reveal() === other.reveal()
    }
    return instances(Class, item)
  },
} satisfies Record<string, (item: Type) => Type>

const MUTATIONS: ReadonlyArray<(object: any) => unknown> = [
  (object) => object.hide?.(1 - object.reveal()),
  (object) => Object.hasOwn(object, "item") && (object.item = 1),
  (object) => Option.isOption(object) && Option.isSome(object) && Object.assign(object, { value: 1 }),
  (object) => Array.isArray(object) ? object.pop() : object.clear?.(),
  (object) => object.setTime?.(1),
  (object) => isPlain(object) || "hide" in object ? Object.assign(object, { extra: 1 }) : undefined,
  (object) => isPlain(object) || "hide" in object ? Object.assign(object, { [Symbol.for("extra")]: 1 }) : undefined,
  (object) => Array.isArray(object) && Object.assign(object, { extra: 1 }),
]

/** The plain data of a value at any depth, in its insertion order. */
const unfolded = (value: unknown, convert: InstanceConverter): unknown => {
  if (!isObject(value) || value instanceof Date) return value
  if (!isInstance(value)) {
    const parts = isPlain(value) ? Object.entries(value) : [...value as Iterable<unknown>]
    return [Object.prototype.toString.call(value), parts.map((part) => unfolded(part, convert))]
  }
  const { of, plain } = convert(value)
  return [of, unfolded(plain, convert)]
}

/** All that the engine learns from a converter about a value. */
const observed = (value: unknown, convert: InstanceConverter) => {
  const zeros = negativeZeros()
  const encoding = Result.try({ try: () => encoder(convert)(value), catch: String })
  if (Result.isFailure(encoding)) return { error: encoding.failure }
  return { encoding: encoding.success, hasNegativeZero: negativeZeros() > zeros, plain: unfolded(value, convert) }
}

/** The objects in a value, except those that Effect may share between values: scalars, and the arrays of chunks. */
const mutableObjectsIn = (value: unknown): ReadonlyArray<object> => {
  const objects = [...objectsIn([value], isScalar)]
  const internal = new Set<object>(objects.filter(Chunk.isChunk).map((chunk) => Chunk.toReadonlyArray(chunk)))
  return objects.filter((object) => !internal.has(object))
}

const compare = ({ make, schema }: Type, choose: Choose): void => {
  const convert = instancesOf(schema)
  const cached = cachedInstancesOf(schema)
  let fallbacks = 0
  const uncached: InstanceConverter = (instance) => {
    const form = convert(instance)
    if (form.isFallback === true) fallbacks++
    return form
  }
  for (let round = 0; round < 12; round++) {
    const made = Result.try(() => make(choose))
    if (Result.isFailure(made)) continue
    const value = made.success
    const before = observed(value, uncached)
    expect(observed(value, cached)).toEqual(before)
    const objects = mutableObjectsIn(value)
    if (objects.length === 0 || "error" in before) continue
    choose(...MUTATIONS)(choose(...objects))
    fallbacks = 0
    const [actual, expected] = [observed(value, cached), observed(value, uncached)]
    expect(actual.encoding === before.encoding).toBe(expected.encoding === before.encoding)
    // Effect caches hashes, so a mutation can fail the round trip of contents that are valid in a new instance.
    if (fallbacks === 0 && expected.error?.includes("round trip") !== true) expect(actual).toEqual(expected)
  }
}

const keysOf = <Table extends object>(table: Table) => fc.constantFrom(...Object.keys(table) as Array<keyof Table>)

it("converts and encodes random instances as their Schemas do, also after a mutation", async () => {
  const wrappers = fc.array(keysOf(WRAPPERS), { minLength: 1, maxLength: 3 })
  const choices = fc.noShrink(fc.noBias(endless(fc.nat())))
  const property = fc.property(keysOf(LEAVES), wrappers, choices, (leaf, names, numbers) => {
    const choose: Choose = (...options) => options[numbers.next().value % options.length]
    compare(names.reduce((item, name) => WRAPPERS[name](item), LEAVES[leaf]), choose)
  })
  await fc.assert(property, { ...replay, numRuns: models(400) })
})

it("does not cache a class with its own codec, even where the variable's Schema does not mention the class", () => {
  const item = type(Schema.Int, () => 0)
  const Class = classOf({ item: Schema.Int }, (self) => ({ toCodecJson: revealing(self, item) }))
  const encode = encoder(cachedInstancesOf(Schema.Unknown))
  expect(encode(new Class({ item: 0 }))).not.toBe(encode(new Class({ item: 0 }).hide(1)))
})

it("does not apply the conversion of an object with a stale hash to equal instances", () => {
  const schema = Schema.Option(Schema.HashSet(Schema.Array(Schema.Int)))
  const member = [0]
  const stale = Option.some(HashSet.make(member))
  Hash.hash(stale)
  member[0] = 1
  const encode = encoder(cachedInstancesOf(schema))
  encode(stale)
  const fresh = Option.some(HashSet.make([1]))
  expect(encode(fresh)).toBe(encoder(instancesOf(schema))(fresh))
})

it("tells apart contents whose parts differ only in their nesting", () => {
  const bare = (fields: object): object => Object.assign(Object.create(null), fields)
  const contents = [[null, "k", bare({})], [bare({ k: null })], [[], []], [[[]]], [new Set()], [new Map()], [{}], [[]]]
  const encode = encoder(cachedInstancesOf(Schema.Unknown))
  expect(new Set(contents.map((it) => encode(Option.some(it)))).size).toBe(contents.length)
})

it("rejects a circular instance", () => {
  const circular = Option.some<Array<unknown>>([])
  Option.getOrThrow(circular).push(circular)
  expect(() => encoder(cachedInstancesOf(Schema.Unknown))(circular)).toThrow("is circular")
})

it.each(
  [
    ["class", "number"],
    ["option", "text"],
    ["result", "date"],
    ["chunk", "duration"],
    ["hashSet", "decimal"],
    ["hashMap", "time"],
  ] as const,
)("encodes an equal %s of structs of %s without its Schema", (wrapper, leaf) => {
  let checks = 0
  const item = WRAPPERS.struct(LEAVES[leaf])
  const counted = type(item.schema.check(Schema.makeFilter(() => ++checks > 0)), item.make)
  const { make, schema } = WRAPPERS[wrapper](counted)
  const second: Choose = (...options) => options[1]
  const [value, equal] = [make(second), make(second)]
  const encode = encoder(cachedInstancesOf(schema))
  checks = 0
  const encoding = encode(value)
  expect(checks).toBeGreaterThan(0)
  checks = 0
  expect([encode(equal), checks]).toEqual([encoding, 0])
})
