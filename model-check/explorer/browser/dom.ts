/**
 * Finds and creates the elements of the explorer's page. Strings become text nodes, so a model cannot inject markup.
 *
 * @module
 */

/** DOM globals are untyped here, since the project uses only Node's types. */
export const { addEventListener, document, history, location, navigator } = globalThis as any

/** An element of the page. */
export type Element = any

/** The element of `page.ts` with this id. */
export const part = (id: string): Element => document.getElementById(id)

/** Sets the attributes, listeners and children of an element. */
const filled = (made: Element, attributes: object, inside: ReadonlyArray<Element | string>): Element => {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") made.addEventListener(name, value)
    else made.setAttribute(name, value)
  }
  made.append(...inside)
  return made
}

/** Creates an HTML element. An attribute whose value is a function is a listener. */
export const element = (tag: string, attributes: object = {}, ...inside: ReadonlyArray<Element | string>): Element =>
  filled(document.createElement(tag), attributes, inside)

/** Creates an SVG element. */
export const svgElement = (tag: string, attributes: object = {}, ...inside: ReadonlyArray<Element | string>): Element =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, inside)
