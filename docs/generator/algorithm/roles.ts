/**
 * The roles of the shipped protocols, read from their sources: state, messages, and a rule for each handler.
 *
 * A rule is the doc comment on a handler's property. If there is none and the handler is a named function, it is the
 * doc comment of that function. A step that several rules share is defined once, in the comment of a rule or of a
 * constant that it uses: `@term announce - Store the view, and …`.
 *
 * A constant that wraps a finished process is a role too, if it has a tag: `@role waiting - A proposer that waits`. The
 * page shows the fields and the handlers that it adds or replaces.
 *
 * @module
 */
import { basename } from "node:path"
import ts from "typescript"
import { type Extension, extensionOf, EXTENSIONS } from "./extensions.ts"
import { type Field, Schemas } from "./schemas.ts"
import { calleeOf, codeOf, commentOf, descendants, isPublic, type Member, type Sources, tagsOf } from "./sources.ts"

/** The keys of a process that hold a table of handlers. */
const TABLES = ["inputs", "receive", "timers"]

/** The keys of a process or a balancer that hold handlers. */
const EVENTS = new Set(["start", ...TABLES, "closed", "restart", "chances", "choose", "release", "join", "leave"])

/** The handler of one or more events. */
export interface Rule {
  /** Each with its key, and its name in that key's table. Computed names are absent. */
  readonly events: ReadonlyArray<{ readonly key: string; readonly name: string | undefined }>
  /** Markdown; empty if the rule is missing. */
  readonly text: string
  readonly code: string
  /** The name of the file that attaches it to its event, such as `election`. */
  readonly topic: string
  /** The extension that it belongs to, if any. */
  readonly extension: string | undefined
  /** How other extensions change it: the `name` of each, and the change as Markdown. */
  readonly changes: ReadonlyArray<{ readonly name: string; readonly meaning: string }>
  /** The file of its code. */
  readonly path: string
  /** The top-level constant that has its code. */
  readonly constant: string | undefined
  /** The file and line. */
  readonly place: string
}

/** A kind of process, or a balancer. */
export interface Role {
  /** The constant that builds it, or the name in its tag `@role`. */
  readonly name: string
  /** Its heading as Markdown, if it has that tag: it then extends another role. */
  readonly title: string | undefined
  /** The top-level constant that builds or contains it. */
  readonly constant: string
  readonly path: string
  /** The first paragraph of that constant's doc comment. */
  readonly about: string
  readonly parameters: ReadonlyArray<Field>
  /** `storage` is `durable`, `unforced` or `volatile`. */
  readonly state: ReadonlyArray<Field & { readonly storage: string; readonly initial: string | undefined }>
  /** The messages that it handles. */
  readonly messages: ReadonlyArray<Field>
  /** The named types of its state and messages. */
  readonly types: ReadonlyArray<Field>
  /** The fields that extensions add to its basic types and messages. */
  readonly additions: ReadonlyArray<Field>
  /** In the order of the source, in which those for the same event run. */
  readonly rules: ReadonlyArray<Rule>
  /** The definitions of the terms that its rules use. */
  readonly terms: ReadonlyArray<{ readonly name: string; readonly meaning: string }>
  /** The constants that the code of its rules uses. */
  readonly helpers: ReadonlyArray<{ readonly name: string; readonly text: string; readonly code: string }>
}

const isTopLevel = (node: ts.Node): node is ts.VariableDeclaration =>
  ts.isVariableDeclaration(node) && ts.isSourceFile(node.parent.parent.parent)

const topLevelConstants = ({ files }: Sources): ReadonlyArray<ts.VariableDeclaration> =>
  files.flatMap(({ statements }) => statements.filter(ts.isVariableStatement))
    .flatMap(({ declarationList }) => declarationList.declarations)

const placeOf = (node: ts.Node): string => {
  const file = node.getSourceFile()
  return `${file.fileName}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}`
}

/** The properties of the `machine({ … })` whose `process` is called. */
const declaredBy = (sources: Sources, call: ts.CallExpression): ReadonlyArray<Member> => {
  const { expression } = call
  const machine = ts.isPropertyAccessExpression(expression)
    ? expression.expression
    : ts.findAncestor(sources.declarationOf(expression), ts.isVariableDeclaration)?.initializer
  const declaration = machine && sources.valuesOf(machine).find(ts.isCallExpression)?.arguments[0]
  if (declaration === undefined) throw new Error(`${placeOf(call)}: the machine of this process was not found`)
  return sources.membersOf(declaration)
}

/** A handler, with the key of the process under which it stands. */
type Handler = Member & { readonly key: string; readonly topic: string }

const handlersOf = (sources: Sources, behaviour: ReadonlyArray<Member>): ReadonlyArray<Handler> =>
  behaviour.flatMap((member) => {
    const { name: key = "", node, value } = member
    if (!EVENTS.has(key)) return []
    const handlers = TABLES.includes(key) ? sources.membersOf(value, node) : [member]
    return handlers.map((handler) => ({ ...handler, key, topic: basename(node.getSourceFile().fileName, ".ts") }))
  })

/** The message handlers that wrappers in a process's file add to it, as `withChunkedTransfer(server)` does. */
const addedHandlers = (sources: Sources, call: ts.CallExpression): ReadonlyArray<Handler> =>
  descendants(call.getSourceFile()).filter(ts.isCallExpression)
    .filter(({ arguments: [first] }) => first !== undefined && sources.valuesOf(first).includes(call))
    .flatMap((wrapper) => handlersOf(sources, sources.membersOf(wrapper)))
    .filter(({ key, name }) => key === "receive" && name !== undefined)

const rulesOf = (
  sources: Sources,
  all: ReadonlyArray<Handler>,
  extensions: ReadonlyArray<Extension>,
  isShown: (constant: ts.Node) => boolean = () => true,
): Pick<Role, "rules" | "terms" | "helpers"> => {
  const handlers = all.map(({ node, value, ...handler }) => {
    const declaration = sources.declarationOf(value)
    const named = declaration !== undefined && ts.isVariableDeclaration(declaration) ? declaration : node
    const { key, name: event = key, topic } = handler
    const extension = extensionOf(extensions, `${topic}.ts:${event}`, `${topic}.ts`, event)
    return { ...handler, extension, named, node: commentOf(node) === "" ? named : node }
  })
  // A handler for the events of several extensions is a rule of each.
  const groups = [...Map.groupBy(handlers, ({ node }) => node).values()]
    .flatMap((same) => [...Map.groupBy(same, ({ extension }) => extension).values()])
  const isHelper = ({ initializer }: ts.VariableDeclaration): boolean =>
    initializer !== undefined && isShown(initializer) && !/^(machine\(|Schema\.)/.test(initializer.getText())
  const helpers = sources.constantsUsedBy(handlers.map(({ named }) => named), isHelper)
  return {
    rules: groups.map((events) => ({
      events: events.map(({ key, name }) => ({ key, name })),
      text: commentOf(events[0].node),
      code: codeOf(events[0].named),
      topic: events[0].topic,
      extension: events[0].extension,
      changes: tagsOf(events[0].node, "extension"),
      path: events[0].named.getSourceFile().fileName,
      constant: ts.findAncestor(events[0].named, isTopLevel)?.name.getText(),
      place: placeOf(events[0].node),
    })),
    terms: [...new Set([...helpers, ...handlers.flatMap(({ named, node }) => [named, node])])].flatMap((node) =>
      tagsOf(node, "term")
    ),
    helpers: helpers.map((helper) => ({ name: helper.name.getText(), text: commentOf(helper), code: codeOf(helper) })),
  }
}

/** The rules for joining and leaving that `balancer` supplies to an algorithm without its own. */
const defaultHandlers = (sources: Sources, behaviour: ReadonlyArray<Member>): ReadonlyArray<Handler> =>
  handlersOf(
    sources,
    sources.files.filter(({ fileName }) => fileName.endsWith("balance/balancer.ts")).flatMap(descendants)
      .filter(ts.isVariableDeclaration).map((node) => ({ name: node.name.getText(), node, value: node.name }))
      .filter(({ name }) => ["join", "leave"].includes(name) && !behaviour.some((own) => own.name === name)),
  )

/** The documented parameters of a constructor. An object without a `@param` tag stands for its fields. */
const parametersOf = (sources: Sources, owner: ts.VariableDeclaration): ReadonlyArray<Field> => {
  const tags = tagsOf(owner, "param")
  const { initializer } = owner
  const fields = (initializer !== undefined && ts.isArrowFunction(initializer) ? [...initializer.parameters] : [])
    .filter(({ name }) => !tags.some((tag) => tag.name === name.getText()))
    .flatMap(({ type }) => sources.fieldsOf(type)).filter(isPublic)
    .map((field) => ({ name: field.name.getText(), meaning: commentOf(field).split("\n\n")[0] }))
  return [...tags, ...fields].filter(({ meaning }) => meaning !== "").map((one) => ({ ...one, type: "", parts: [] }))
}

/** The constant that builds a process. For `paxosAcceptorRules`, that is the public constructor `paxosAcceptor`. */
const ownerOf = (sources: Sources, call: ts.CallExpression): ts.VariableDeclaration => {
  const own = ts.findAncestor(call, isTopLevel)!
  return topLevelConstants(sources).find(({ name }) => `${name.getText()}Rules` === own.name.getText()) ?? own
}

/** An initial value, if it is a literal or a parameter. A computed one is for the field's doc comment to describe. */
const initialText = (value: ts.Node, parameters: ReadonlyArray<Field>): string | undefined => {
  const text = value.getText()
  const isPlain = /^(-?\d+|true|false|null|"[^"]*"|\[\]|\{\})$/.test(text) ||
    parameters.some(({ name }) => name === text)
  return isPlain ? text : /^\{ _tag: "(\w+)" \}$/.exec(text)?.[1]
}

const roleOf = (sources: Sources, call: ts.CallExpression): Role => {
  const behaviour = sources.membersOf(call.arguments[0])
  const opaque = behaviour.find(({ name }) => name === undefined)
  if (opaque !== undefined) {
    throw new Error(`${placeOf(opaque.value)}: the site cannot find these handlers; write them as an object literal`)
  }
  const all = calleeOf(call) === "process" ? [...behaviour, ...declaredBy(sources, call)] : behaviour
  const at = (key: string): ReadonlyArray<ts.Node> => all.filter(({ name }) => name === key).map(({ value }) => value)
  const membersAt = (key: string): ReadonlyArray<Member> => at(key).flatMap((value) => sources.membersOf(value))
  const owner = ownerOf(sources, call)
  const { extensions = [] } = EXTENSIONS[owner.name.getText()] ?? {}
  const schemas = new Schemas(sources, extensions)
  const parameters = parametersOf(sources, owner)
  const initial = new Map(membersAt("initial").map(({ name, value }) => [name, initialText(value, parameters)]))
  const fields = {
    durable: membersAt("durable"),
    unforced: membersAt("unforced"),
    // A balancer has one Schema for its whole state.
    volatile: [...membersAt("volatile"), ...at("state").flatMap((schema) => schemas.casesOf(schema))],
  }
  const handlers = [
    ...handlersOf(sources, behaviour),
    ...calleeOf(call) === "process" ? addedHandlers(sources, call) : defaultHandlers(sources, behaviour),
  ]
  const received = new Set(handlers.filter(({ key }) => key === "receive").map(({ name }) => name))
  return {
    name: owner.name.getText(),
    path: owner.getSourceFile().fileName,
    about: commentOf(owner).split("\n\n")[0],
    title: tagsOf(owner, "role")[0]?.meaning,
    constant: owner.name.getText(),
    parameters,
    state: Object.entries(fields).flatMap(([storage, members]) =>
      members.map((member) => ({ ...schemas.field(member), storage, initial: initial.get(member.name) }))
    ),
    messages: at("messages").flatMap((schema) => schemas.casesOf(schema)).filter(({ name }) => received.has(name))
      .map((member) => schemas.field(member)),
    types: [...schemas.types.values()],
    additions: [...schemas.additions.values()],
    ...rulesOf(sources, handlers, extensions),
  }
}

/** The role of a constant that wraps a process, if it is tagged as one. What it spreads is inherited, and not shown. */
const wrapperOf = (sources: Sources, wrapper: ts.VariableDeclaration): ReadonlyArray<Role> => {
  const [tag] = tagsOf(wrapper, "role")
  if (tag === undefined || descendants(wrapper).some((node) => calleeOf(node) === "process")) return []
  const file = wrapper.getSourceFile()
  const isNear = (node: ts.Node): boolean => node.getSourceFile() === file
  const isWritten = ({ node }: Member): boolean => isNear(node) && !ts.isSpreadAssignment(node)
  const propertiesIn = (nodes: ReadonlyArray<ts.Node>, key: string) =>
    nodes.flatMap(descendants).filter(ts.isPropertyAssignment).filter(({ name }) => name.getText() === key)
  const [inputs] = propertiesIn([wrapper], "inputs")
  if (inputs === undefined) throw new Error(`${placeOf(wrapper)}: the inputs of this role were not found`)
  const schemas = new Schemas(sources, [])
  const state = propertiesIn([wrapper, ...sources.constantsUsedBy([wrapper], isNear)], "durable")
    .flatMap(({ initializer }) => sources.membersOf(initializer)).filter(isWritten)
    // A field's comment is that of its Schema.
    .map((member) => schemas.field({ ...member, node: sources.declarationOf(member.value) ?? member.node }))
  const handlers = handlersOf(sources, sources.membersOf(inputs.parent).filter(isWritten)).filter(isWritten)
  return [{
    name: tag.name,
    path: file.fileName,
    about: commentOf(wrapper).split("\n\n")[0],
    title: tag.meaning,
    constant: ts.findAncestor(wrapper, isTopLevel)!.name.getText(),
    parameters: [],
    state: state.map((field) => ({ ...field, storage: "durable", initial: undefined })),
    messages: [],
    types: [...schemas.types.values()],
    additions: [],
    ...rulesOf(sources, handlers, [], isNear),
  }]
}

/** Replaces code that only names another server's handler, such as `primaryBackup.restart`, by that handler's. */
const withBorrowedCode = (role: Role, roles: ReadonlyArray<Role>): Role => {
  const helpers = new Map(role.helpers.map((helper) => [helper.code, helper]))
  const rules = role.rules.map((rule) => {
    const [, event, protocol] = /^(\w+): (\w+)\.(?:\1|receive\.\1)$/.exec(rule.code) ?? []
    const lender = protocol && roles.find(({ name }) => name === `${protocol}Server`)
    if (!lender) return rule
    for (const helper of lender.helpers) helpers.set(helper.code, helper)
    return { ...rule, code: lender.rules.find(({ events }) => events.some(({ name }) => name === event))!.code }
  })
  return { ...role, rules, helpers: [...helpers.values()] }
}

/**
 * Every role in the sources.
 *
 * @throws if the machine or the handlers of a process are computed in a way that cannot be followed.
 */
export const rolesIn = (sources: Sources): ReadonlyArray<Role> =>
  sources.files.flatMap(descendants).filter(ts.isCallExpression)
    .filter((call) => calleeOf(call) === "process" || calleeOf(call) === "balancer")
    .map((call) => roleOf(sources, call))
    .map((role, _, roles) => withBorrowedCode(role, roles))
    .concat(
      sources.files.flatMap(descendants).filter(ts.isVariableDeclaration).flatMap((node) => wrapperOf(sources, node)),
    )

/** Those of the roles that the selected top-level constants are, or use. */
export const rolesUsedBy = (
  sources: Sources,
  roles: ReadonlyArray<Role>,
  isSelected: (path: string, name: string) => boolean,
): ReadonlyArray<Role> => {
  const keyOf = (node: ts.VariableDeclaration) => [node.getSourceFile().fileName, node.name.getText()] as const
  const selected = topLevelConstants(sources).filter((node) => isSelected(...keyOf(node)))
  return [...selected, ...sources.constantsUsedBy(selected, isTopLevel)].map(keyOf)
    .flatMap(([path, name]) => roles.filter((role) => role.path === path && role.constant === name))
}

/** An error message for each handler without a rule. */
export const missingRules = (roles: ReadonlyArray<Role>): ReadonlyArray<string> => [
  ...new Set(
    roles.flatMap(({ rules }) => rules).filter(({ text }) => text === "").map(({ events, place }) =>
      `${place}: the handler of ${events.map(({ key, name = key }) => name).join(", ")} has no rule; add a doc comment`
    ),
  ),
]
