/**
 * Derives a formula in TLA+ notation from the source of a property's predicate, for properties whose doc comments give
 * none. Helper functions stay as named operators.
 *
 * @module
 */
import ts from "typescript"
import type { Property } from "../../src/index.ts"
import { PREMISE } from "../../src/model/properties/property.ts"

/** The predicate uses a construct that has no notation. */
class Untranslatable extends Error {}

/** The text of a formula, and how tightly its outermost operator binds. */
type Term = readonly [text: string, precedence: number]

const [QUANTIFIER, IMPLICATION, DISJUNCTION, CONJUNCTION, RELATION, SUM, PRODUCT, ATOM] = [0, 1, 2, 3, 4, 5, 6, 7]

const OPERATORS: { readonly [operator: string]: Term } = {
  "||": ["∨", DISJUNCTION],
  "&&": ["∧", CONJUNCTION],
  "===": ["=", RELATION],
  "!==": ["≠", RELATION],
  "<=": ["≤", RELATION],
  ">=": ["≥", RELATION],
  "<": ["<", RELATION],
  ">": [">", RELATION],
  "+": ["+", SUM],
  "-": ["−", SUM],
  "*": ["·", PRODUCT],
}

/** A longer formula explains less than the property's sentence does. */
const MAX_LENGTH = 260

const within = ([text, precedence]: Term, minPrecedence: number): string =>
  precedence >= minPrecedence ? text : `(${text})`

const implication = (premise: Term, conclusion: Term): Term => [
  `${within(premise, DISJUNCTION)} ⇒ ${within(conclusion, DISJUNCTION)}`,
  IMPLICATION,
]

const bare = (node: ts.Expression): ts.Expression => ts.isParenthesizedExpression(node) ? bare(node.expression) : node

const isNegation = (node: ts.Node): node is ts.PrefixUnaryExpression =>
  ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken

/** The names in scope: the state parameters, each with the prime that marks its variables, and the local constants. */
interface Scope {
  readonly states: ReadonlyMap<string, string>
  readonly constants: ReadonlyMap<string, Term>
}

/** Whether a bound variable would hide a name in scope, or capture one in an inlined constant. */
const isShadowing = (name: string, { constants, states }: Scope): boolean =>
  states.has(name) || constants.has(name) || [...constants.values()].some(([text]) => text.split(/\W+/).includes(name))

/** The suffix of a state parameter: a prime after a step, and empty before it. Nothing for any other node. */
const primeOf = (node: ts.Node, { states }: Scope): string | undefined =>
  ts.isIdentifier(node) ? states.get(node.text) : undefined

const atom = (node: ts.Expression, scope: Scope): string => within(translate(node, scope), ATOM)

/** An expression without parentheses, for a place that has delimiters of its own. */
const plain = (node: ts.Expression, scope: Scope): string => translate(node, scope)[0]

const choice = (condition: Term, yes: Term, no: Term): Term => [
  `IF ${condition[0]} THEN ${within(yes, IMPLICATION)} ELSE ${no[0]}`,
  QUANTIFIER,
]

const access = (node: ts.PropertyAccessExpression | ts.ElementAccessExpression, scope: Scope): string => {
  const prime = primeOf(node.expression, scope)
  if (ts.isElementAccessExpression(node)) {
    const key = node.argumentExpression
    if (prime !== undefined && ts.isStringLiteral(key)) return key.text + prime
    return `${atom(node.expression, scope)}[${plain(key, scope)}]`
  }
  const field = node.name.text
  if (node.questionDotToken !== undefined) throw new Untranslatable()
  if (prime !== undefined) return field + prime
  const whole = atom(node.expression, scope)
  return field === "length" || field === "size" ? `|${whole}|` : `${whole}.${field}`
}

const record = ({ properties }: ts.ObjectLiteralExpression, scope: Scope): string => {
  const fields = properties.map((field) => {
    if (!ts.isPropertyAssignment(field) && !ts.isShorthandPropertyAssignment(field)) throw new Untranslatable()
    return `${field.name.getText()} ↦ ${plain(ts.isPropertyAssignment(field) ? field.initializer : field.name, scope)}`
  })
  return `[${fields.join(", ")}]`
}

const binary = (node: ts.BinaryExpression, scope: Scope): Term => {
  const operator = node.operatorToken.getText()
  if (!Object.hasOwn(OPERATORS, operator)) throw new Untranslatable()
  const [[symbol, precedence], left, right] = [OPERATORS[operator], bare(node.left), translate(node.right, scope)]
  if (symbol === "∨" && isNegation(left)) return implication(translate(left.operand, scope), right)
  // As in TLA+, neither of ∧ and ∨ binds tighter than the other.
  const operand = (side: Term, minPrecedence: number): string =>
    symbol === "∨" && side[1] === CONJUNCTION ? `(${side[0]})` : within(side, minPrecedence)
  // Relations do not associate; the other operators do so to the left.
  const first = operand(translate(left, scope), precedence === RELATION ? SUM : precedence)
  return [`${first} ${symbol} ${operand(right, precedence + 1)}`, precedence]
}

/** A method of a collection that has a notation: membership, a quantifier, or a subset. */
const collectionMethod = (
  { expression: collection, name: { text: method } }: ts.PropertyAccessExpression,
  argument: ts.Expression,
  scope: Scope,
): Term | undefined => {
  if (method === "has" || method === "includes") {
    return [`${within(translate(argument, scope), SUM)} ∈ ${atom(collection, scope)}`, RELATION]
  }
  if (!ts.isArrowFunction(argument) || !["every", "some", "filter"].includes(method)) return undefined
  const { body, parameters: [bound, ...others] } = argument
  const isSimple = bound !== undefined && ts.isIdentifier(bound.name) && others.length === 0 &&
    !isShadowing(bound.name.text, scope)
  if (!isSimple || ts.isBlock(body)) throw new Untranslatable()
  const range = `${bound.name.getText()} ∈ ${atom(collection, scope)} : ${plain(body, scope)}`
  return method === "filter" ? [`{${range}}`, ATOM] : [`${method === "every" ? "∀" : "∃"} ${range}`, QUANTIFIER]
}

const call = ({ arguments: given, expression: callee }: ts.CallExpression, scope: Scope): Term => {
  const method = ts.isPropertyAccessExpression(callee) && given.length === 1 &&
    collectionMethod(callee, given[0], scope)
  if (method) return method
  // The state is an implicit argument of an operator.
  const primes = given.flatMap((argument) => primeOf(argument, scope) ?? [])
  const others = given.flatMap((argument) => primeOf(argument, scope) === undefined ? [plain(argument, scope)] : [])
  const applied = others.length === 0 && primes.length > 0 ? "" : `(${others.join(", ")})`
  return [`${atom(callee, scope)}${applied}${primes.length === 1 ? primes[0] : ""}`, ATOM]
}

const translate = (expression: ts.Expression, scope: Scope): Term => {
  const node = bare(expression)
  // Reflection, such as `Object.values`, says nothing about the protocol.
  if (ts.isIdentifier(node) && !scope.states.has(node.text) && node.text !== "Object") {
    return scope.constants.get(node.text) ?? [node.text, ATOM]
  }
  if (ts.isStringLiteral(node)) return [`“${node.text}”`, ATOM]
  if (ts.isNumericLiteral(node) || /^(true|false|null)$/.test(node.getText())) return [node.getText(), ATOM]
  if (isNegation(node)) return [`¬${atom(node.operand, scope)}`, ATOM]
  if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) return [access(node, scope), ATOM]
  if (ts.isArrayLiteralExpression(node)) {
    return [`{${node.elements.map((item) => plain(item, scope)).join(", ")}}`, ATOM]
  }
  if (ts.isObjectLiteralExpression(node)) return [record(node, scope), ATOM]
  if (ts.isBinaryExpression(node)) return binary(node, scope)
  if (ts.isCallExpression(node)) return call(node, scope)
  if (!ts.isConditionalExpression(node)) throw new Untranslatable()
  return choice(translate(node.condition, scope), translate(node.whenTrue, scope), translate(node.whenFalse, scope))
}

/** The constants that a declaration binds. */
const constantsOf = (
  { initializer, name }: ts.VariableDeclaration,
  scope: Scope,
): ReadonlyArray<readonly [string, Term]> => {
  if (initializer === undefined) throw new Untranslatable()
  if (ts.isIdentifier(name)) return [[name.text, translate(initializer, scope)]]
  const value = bare(initializer)
  return name.elements.map((element, index) => {
    if (
      !ts.isBindingElement(element) || element.getText() !== element.name.getText() || !ts.isIdentifier(element.name)
    ) {
      throw new Untranslatable()
    }
    const bound = element.name.text
    if (ts.isObjectBindingPattern(name)) return [bound, [`${atom(value, scope)}.${bound}`, ATOM]]
    const item = ts.isArrayLiteralExpression(value) ? value.elements[index] : undefined
    if (item === undefined) throw new Untranslatable()
    return [bound, translate(item, scope)]
  })
}

/** A function body of constants, which are inlined, and early returns. */
const translateBlock = ([first, ...rest]: ReadonlyArray<ts.Statement>, scope: Scope): Term => {
  if (first !== undefined && ts.isReturnStatement(first) && first.expression) return translate(first.expression, scope)
  if (first !== undefined && ts.isVariableStatement(first)) {
    const bound = first.declarationList.declarations.flatMap((declaration) => constantsOf(declaration, scope))
    return translateBlock(rest, { ...scope, constants: new Map([...scope.constants, ...bound]) })
  }
  if (first === undefined || !ts.isIfStatement(first) || first.elseStatement !== undefined) throw new Untranslatable()
  const condition = translate(first.expression, scope)
  const [early, otherwise] = [translateBlock([first.thenStatement], scope), translateBlock(rest, scope)]
  return early[0] === "true"
    ? [`${within(condition, RELATION)} ∨ ${within(otherwise, RELATION)}`, DISJUNCTION]
    : choice(condition, early, otherwise)
}

/** A predicate over one state, or over the states before and after a step. */
const predicateTerm = (predicate: Function, stateCount: number): Term => {
  const { conclusion, [PREMISE]: premise } = predicate as {
    readonly conclusion?: Function
    readonly [PREMISE]?: Function
  }
  if (premise !== undefined && conclusion !== undefined) {
    return implication(predicateTerm(premise, stateCount), predicateTerm(conclusion, stateCount))
  }
  const [statement] = ts.createSourceFile("predicate.ts", String(predicate), ts.ScriptTarget.Latest, true).statements
  const arrow = statement !== undefined && ts.isExpressionStatement(statement) ? statement.expression : undefined
  if (arrow === undefined || !ts.isArrowFunction(arrow)) throw new Untranslatable()
  const states = new Map<string, string>()
  for (const [index, { dotDotDotToken, name }] of arrow.parameters.entries()) {
    // Destructured names must be the variables and parameters themselves, and cannot be primed.
    const isPlain = ts.isIdentifier(name) || (ts.isObjectBindingPattern(name) && (index !== 1 || stateCount === 1) &&
      name.elements.every(({ propertyName }) => propertyName === undefined))
    if (dotDotDotToken !== undefined || !isPlain) throw new Untranslatable()
    if (ts.isIdentifier(name) && index < stateCount) states.set(name.text, index === 0 ? "" : "′")
  }
  const scope = { states, constants: new Map() }
  return ts.isBlock(arrow.body) ? translateBlock(arrow.body.statements, scope) : translate(arrow.body, scope)
}

const bodyOf = (property: Property): string => {
  if (property.about === "ends") {
    const mayEnd = predicateTerm(property.mayEnd, 1)
    return mayEnd[0] === "false" ? "ENABLED Next" : implication(["¬ENABLED Next", ATOM], mayEnd)[0]
  }
  if (property.about === "behaviours" || property.about === "graph") throw new Untranslatable()
  const holds = predicateTerm(property.holds, property.about === "steps" ? 2 : 1)
  if (property.about !== "cycles") return holds[0]
  if (property.after !== undefined) {
    const goal = property.kind === "leadsToAlways" ? `□ ${within(holds, ATOM)}` : within(holds, RELATION)
    return `${within(predicateTerm(property.after, 1), RELATION)} ↝ ${goal}`
  }
  const operators = { eventually: "◇", infinitelyOften: "□◇", eventuallyAlways: "◇□", leadsTo: "", leadsToAlways: "" }
  return `${operators[property.kind]} ${within(holds, ATOM)}`
}

/** The formula of a property; undefined if its predicate uses a construct that has no notation, or is too long. */
export const formulaOf = (property: Property): string | undefined => {
  // These duties all have the same predicate, which only asks their monitor or look-ahead.
  if ("breachOf" in property) return undefined
  try {
    const bound = "parameters" in property ? Object.keys(property.parameters) : []
    const quantifier = bound.length === 0 ? "" : `${property.sought === "example" ? "∃" : "∀"} ${bound.join(", ")} : `
    const formula = quantifier + bodyOf(property)
    // Without an operator, it only names a helper function.
    return formula.length <= MAX_LENGTH && /[=≠<>≤≥∈∧∨¬⇒↝◇]|ENABLED/.test(formula) ? formula : undefined
  } catch (error) {
    if (error instanceof Untranslatable) return undefined
    throw error
  }
}
