/**
 * Derives a formula in TLA+ notation from the source of a property's predicate, for properties that have no hand-written
 * one. Helper functions stay as named operators.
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

const translate = (expression: ts.Expression, scope: Scope): Term => {
  const { constants, states } = scope
  const term = (node: ts.Expression): Term => translate(node, scope)
  const primeOf = (node: ts.Node): string | undefined => ts.isIdentifier(node) ? states.get(node.text) : undefined
  const node = bare(expression)
  // Reflection, such as `Object.values`, says nothing about the protocol.
  if (ts.isIdentifier(node) && primeOf(node) === undefined && node.text !== "Object") {
    return constants.get(node.text) ?? [node.text, ATOM]
  }
  if (ts.isStringLiteral(node)) return [`“${node.text}”`, ATOM]
  if (ts.isNumericLiteral(node) || /^(true|false|null)$/.test(node.getText())) return [node.getText(), ATOM]
  if (isNegation(node)) return [`¬${within(term(node.operand), ATOM)}`, ATOM]
  if (ts.isPropertyAccessExpression(node) && node.questionDotToken === undefined) {
    const [prime, field] = [primeOf(node.expression), node.name.text]
    if (prime !== undefined) return [field + prime, ATOM]
    const whole = within(term(node.expression), ATOM)
    return [field === "length" || field === "size" ? `|${whole}|` : `${whole}.${field}`, ATOM]
  }
  if (ts.isElementAccessExpression(node)) {
    const [prime, key] = [primeOf(node.expression), node.argumentExpression]
    if (prime !== undefined && ts.isStringLiteral(key)) return [key.text + prime, ATOM]
    return [`${within(term(node.expression), ATOM)}[${term(key)[0]}]`, ATOM]
  }
  if (ts.isArrayLiteralExpression(node)) return [`{${node.elements.map((item) => term(item)[0]).join(", ")}}`, ATOM]
  if (ts.isObjectLiteralExpression(node)) {
    const fields = node.properties.map((field) => {
      if (!ts.isPropertyAssignment(field) && !ts.isShorthandPropertyAssignment(field)) throw new Untranslatable()
      return `${field.name.getText()} ↦ ${
        ts.isPropertyAssignment(field) ? term(field.initializer)[0] : term(field.name)[0]
      }`
    })
    return [`[${fields.join(", ")}]`, ATOM]
  }
  if (ts.isConditionalExpression(node)) {
    return [
      `IF ${term(node.condition)[0]} THEN ${within(term(node.whenTrue), IMPLICATION)} ELSE ${term(node.whenFalse)[0]}`,
      QUANTIFIER,
    ]
  }
  if (ts.isBinaryExpression(node) && Object.hasOwn(OPERATORS, node.operatorToken.getText())) {
    const [symbol, precedence] = OPERATORS[node.operatorToken.getText()]
    const left = bare(node.left)
    if (symbol === "∨" && isNegation(left)) {
      return [`${within(term(left.operand), DISJUNCTION)} ⇒ ${within(term(node.right), DISJUNCTION)}`, IMPLICATION]
    }
    // As in TLA+, neither of ∧ and ∨ binds tighter than the other.
    const operand = (side: Term, minPrecedence: number): string =>
      symbol === "∨" && side[1] === CONJUNCTION ? `(${side[0]})` : within(side, minPrecedence)
    const leftLeast = precedence === RELATION ? SUM : precedence
    return [`${operand(term(left), leftLeast)} ${symbol} ${operand(term(node.right), precedence + 1)}`, precedence]
  }
  if (ts.isCallExpression(node)) {
    const { arguments: given, expression: callee } = node
    const [first] = given
    if (ts.isPropertyAccessExpression(callee) && first !== undefined && given.length === 1) {
      const [method, whole] = [callee.name.text, () => within(term(callee.expression), ATOM)]
      if (method === "has" || method === "includes") return [`${within(term(first), SUM)} ∈ ${whole()}`, RELATION]
      if (ts.isArrowFunction(first)) {
        const [bound, ...others] = first.parameters
        const isSimple = bound !== undefined && ts.isIdentifier(bound.name) && others.length === 0 &&
          !isShadowing(bound.name.text, scope)
        if (!isSimple || ts.isBlock(first.body)) throw new Untranslatable()
        const range = `${bound.name.getText()} ∈ ${whole()} : ${term(first.body)[0]}`
        if (method === "every" || method === "some") return [`${method === "every" ? "∀" : "∃"} ${range}`, QUANTIFIER]
        if (method === "filter") return [`{${range}}`, ATOM]
      }
    }
    // The state is an implicit argument of an operator.
    const primes = given.flatMap((argument) => primeOf(argument) ?? [])
    const others = given.filter((argument) => primeOf(argument) === undefined).map((argument) => term(argument)[0])
    const applied = others.length === 0 && primes.length > 0 ? "" : `(${others.join(", ")})`
    return [`${within(term(callee), ATOM)}${applied}${primes.length === 1 ? primes[0] : ""}`, ATOM]
  }
  throw new Untranslatable()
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
    if (ts.isObjectBindingPattern(name)) return [bound, [`${within(translate(value, scope), ATOM)}.${bound}`, ATOM]]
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
    : [`IF ${condition[0]} THEN ${within(early, IMPLICATION)} ELSE ${otherwise[0]}`, QUANTIFIER]
}

/** A predicate over one state, or over the states before and after a step. */
const predicateTerm = (predicate: Function, stateCount: number): Term => {
  const { conclusion, [PREMISE]: premise } = predicate as {
    readonly conclusion?: Function
    readonly [PREMISE]?: Function
  }
  if (premise !== undefined && conclusion !== undefined) {
    const [left, right] = [premise, conclusion].map((side) => within(predicateTerm(side, stateCount), DISJUNCTION))
    return [`${left} ⇒ ${right}`, IMPLICATION]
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
  if (property.about === "ends") return `¬ENABLED Next ⇒ ${within(predicateTerm(property.mayEnd, 1), DISJUNCTION)}`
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
  try {
    const bound = "parameters" in property ? Object.keys(property.parameters) : []
    const quantifier = bound.length === 0 ? "" : `${property.sought === "example" ? "∃" : "∀"} ${bound.join(", ")} : `
    const formula = quantifier + bodyOf(property).replace(/^¬ENABLED Next ⇒ false$/, "ENABLED Next")
    // Without an operator, it only names a helper function.
    return formula.length <= MAX_LENGTH && /[=≠<>≤≥∈∧∨¬⇒↝◇]|ENABLED/.test(formula) ? formula : undefined
  } catch (error) {
    if (error instanceof Untranslatable) return undefined
    throw error
  }
}
