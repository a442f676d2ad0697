/**
 * The script of every page: the search, the menu and the outline of narrow screens, links into collapsed sections, the
 * reader's place after Back, copy buttons, and Mermaid diagrams.
 *
 * @module
 */
import { searcher, type SearchResult } from "./search.ts"

// The project is type-checked without the DOM's types.
const scope = globalThis as any
const { addEventListener, document, history, location, matchMedia } = scope

const root: string = document.querySelector(".site").dataset.root

/** Loads a file of `assets` as a script: unlike `fetch`, that also works for a page opened from disk. */
const load = (file: string): Promise<unknown> =>
  new Promise((onload, onerror) =>
    document.head.append(
      Object.assign(document.createElement("script"), { src: `${root}assets/${file}`, onload, onerror }),
    )
  )

const element = (tag: string, properties: object, ...children: ReadonlyArray<unknown>) => {
  const made = Object.assign(document.createElement(tag), properties)
  made.append(...children)
  return made
}

const input = document.getElementById("search")
const results = document.getElementById("search-results")
let search: Promise<(query: string) => ReadonlyArray<SearchResult>> | undefined
let selected = 0

const select = (index: number): void => {
  const options = [...results.children]
  selected = Math.max(0, Math.min(index, options.length - 1))
  options.forEach((option, at) => option.ariaSelected = String(at === selected))
  options[selected]?.scrollIntoView({ block: "nearest" })
  input.setAttribute("aria-activedescendant", options[selected]?.id ?? "")
}

const setOpen = (isOpen: boolean): void => {
  results.hidden = !isOpen
  input.ariaExpanded = String(isOpen)
}

const fill = (options: ReadonlyArray<unknown>): void => {
  results.replaceChildren(...options)
  select(0)
}

const notice = (text: string) => element("p", { id: "search-notice", role: "option" }, text)

/** Opens the list before it waits for the index, so that a reader who closes it meanwhile has the last word. */
const showResults = async (): Promise<void> => {
  setOpen(input.value.trim() !== "")
  if (search === undefined) fill([notice("Loading the search index …")])
  search ??= load("search-index.js").then(() => searcher(scope.searchIndex))
  // After a failure, the next search loads the index again.
  const found = await search.then((find) => find(input.value), () => search = undefined)
  const options = (found ?? []).map(({ context, excerpt, title, url }, index) =>
    element(
      "a",
      { href: `${root}${url}`, id: `result-${index}`, role: "option", tabIndex: -1 },
      element("b", {}, title),
      element("i", {}, context),
      element("span", {}, excerpt),
    )
  )
  const none = found === undefined ? "The search index could not be loaded." : "No results."
  fill(options.length > 0 ? options : [notice(none)])
}

input.addEventListener("focus", showResults)
input.addEventListener("input", showResults)
input.addEventListener("keydown", async (event: any) => {
  if (event.key === "Escape") setOpen(false)
  if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault()
    select(selected + (event.key === "ArrowDown" ? 1 : -1))
  }
  if (event.key !== "Enter") return
  // The index may still be loading, or have failed to.
  if (results.hidden || results.querySelector("a") === null) await showResults()
  if (!results.hidden) results.querySelectorAll("a")[selected]?.click()
})
input.addEventListener("blur", () => setOpen(false))
// Keeps the focus in the input, so that the list is still there when the click arrives.
results.addEventListener("mousedown", (event: any) => event.preventDefault())
results.addEventListener("click", () => input.blur())

const sidebar = document.getElementById("sidebar")
addEventListener("keydown", (event: any) => {
  // The explorer, which has no sidebar, uses the slash itself.
  const isSlash = event.key === "/" && sidebar !== null && !event.target.matches("input, select")
  if (!isSlash && !(event.key === "k" && (event.ctrlKey || event.metaKey))) return
  event.preventDefault()
  input.focus()
})

const revealCurrentPage = (): void => {
  const current = sidebar?.querySelector("[aria-current]")
  if (current && current.offsetTop > sidebar.clientHeight - 100) {
    sidebar.scrollTop = current.offsetTop - sidebar.clientHeight / 2
  }
}

// The style sheet shows a list while its button is expanded. The list hides content, so any link closes it.
for (const button of document.querySelectorAll("#menu, .outline > button")) {
  const list = document.getElementById(button.getAttribute("aria-controls"))
  const isOwn = (target: unknown): boolean => button.contains(target) || list.contains(target)
  const close = () => button.ariaExpanded = "false"
  button.addEventListener("click", () => button.ariaExpanded = String(button.ariaExpanded !== "true"))
  addEventListener("click", ({ target }: any) => (target.closest("a") || !isOwn(target)) && close())
  addEventListener("keyup", ({ key, target }: any) => key === "Tab" && !isOwn(target) && close())
  addEventListener("keydown", ({ key, target }: any) => {
    if (key !== "Escape" || button.ariaExpanded !== "true") return
    if (isOwn(target)) button.focus()
    close()
  })
}
document.getElementById("menu")?.addEventListener("click", revealCurrentPage)
revealCurrentPage()

const linkedElement = () => {
  try {
    return document.getElementById(decodeURIComponent(location.hash.slice(1)))
  } catch {
    // The address has a stray percent sign.
    return null
  }
}

const openLinked = (): void => {
  const target = linkedElement()
  if (!target?.closest("details")) return
  for (let section = target.closest("details"); section; section = section.parentElement.closest("details")) {
    section.open = true
  }
  target.scrollIntoView()
}
addEventListener("hashchange", openLinked)

/** The indices of the open sections, and of the current step of each trace. */
interface Place {
  readonly open: ReadonlyArray<number>
  readonly steps: ReadonlyArray<number>
}

// After Back, a browser may load the page anew. It restores the scroll position, which needs the same sections open.
// The explorer, which has no sidebar, manages its own history.
if (sidebar !== null) {
  const [sections, steps] = ["main details", ".player .trace li"].map((all) => [...document.querySelectorAll(all)])
  const indicesOf = (elements: ReadonlyArray<any>, selector: string): ReadonlyArray<number> =>
    elements.flatMap((element, at) => element.matches(selector) ? at : [])
  const place: Place | null = history.state
  if (place === null) openLinked()
  else {
    sections.forEach((section, at) => section.open = place.open.includes(at))
    for (const at of place.steps) steps[at]?.click()
  }
  const remember = (): void =>
    history.replaceState({ open: indicesOf(sections, "[open]"), steps: indicesOf(steps, ".now") } satisfies Place, "")
  // A toggle does not bubble, and a click must reach its trace first.
  addEventListener("toggle", remember, { capture: true })
  for (const type of ["click", "hashchange"]) addEventListener(type, remember)
}

for (const block of document.querySelectorAll("pre:not(.mermaid):has(> code)")) {
  // A transcript's commands are bold. Only they are copied, without their prompts.
  const commands = [...block.querySelectorAll("b")].map(({ textContent }) => textContent.slice("$ ".length))
  const button = element("button", { type: "button", ariaLive: "polite" }, "Copy")
  button.addEventListener("click", async () => {
    try {
      await scope.navigator.clipboard.writeText(commands.join("\n") || block.textContent)
      button.textContent = "Copied"
    } catch {
      // A page that is served over plain HTTP has no clipboard.
      scope.getSelection().selectAllChildren(block)
      button.textContent = "Selected"
    }
  })
  button.addEventListener("blur", () => button.textContent = "Copy")
  const wrapper = element("div", { className: "copyable" })
  block.replaceWith(wrapper)
  wrapper.append(block, button)
}

let openedForPrint: Array<{ open: boolean }> = []
addEventListener("beforeprint", () => {
  openedForPrint = [...document.querySelectorAll(".story:not([open])")]
  for (const story of openedForPrint) story.open = true
})
addEventListener("afterprint", () => {
  for (const story of openedForPrint) story.open = false
})

const diagrams = [...document.querySelectorAll("pre.mermaid")]
if (diagrams.length > 0) {
  void load("mermaid.min.js").then(() => {
    for (const diagram of diagrams) diagram.replaceChildren(diagram.textContent)
    const theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "neutral"
    scope.mermaid.initialize({ startOnLoad: false, theme })
    return scope.mermaid.run({ nodes: diagrams })
  })
}
