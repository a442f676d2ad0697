/** Sequence diagrams: Mermaid draws what typedoc shows as text. */
const blocks = document.querySelectorAll("pre:has(> code.mermaid)")
if (blocks.length > 0) {
  const script = document.createElement("script")
  script.src = `${document.documentElement.dataset.base}assets/mermaid.min.js`
  script.addEventListener("load", () => {
    for (const block of blocks) {
      const diagram = document.createElement("div")
      diagram.className = "mermaid"
      // Not textContent: the lines are apart by elements.
      diagram.textContent = block.querySelector("code").innerText
      block.replaceWith(diagram)
    }
    const theme = document.documentElement.dataset.theme
    const dark = theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches)
    window.mermaid.initialize({ startOnLoad: false, theme: dark ? "dark" : "neutral" })
    window.mermaid.run({ nodes: document.querySelectorAll("div.mermaid") })
  })
  document.head.append(script)
}

const specifications = `${document.documentElement.dataset.base.replace(/\/?$/, "/")}specifications/`

/** Pages of protocols, and their stories, are found before types that have the word in their names. */
const [search, results, status] = ["input", "results", "status"].map((part) =>
  document.getElementById(`tsd-search-${part}`)
)
const MOST = 6
/** Typedoc waits for 200 ms before it shows what it has found. */
const AFTER_TYPEDOC = 250
const showPages = () => {
  const words = search.value.toLowerCase().split(/\s+/).filter(Boolean)
  for (const shown of results.querySelectorAll(".specification")) shown.remove()
  if (words.length === 0) return
  const found = (globalThis.specificationPages ?? [])
    .map(([text, title, address]) => ({ title, address, text: text.toLowerCase() }))
    .filter(({ text }) => words.every((word) => text.includes(word)))
    // What is called so comes before what only speaks of it.
    .toSorted((one, other) => {
      const isCalled = ({ title }) => words.every((word) => title.toLowerCase().includes(word))
      return Number(isCalled(other)) - Number(isCalled(one))
    })
    .slice(0, MOST)
  if (found.length > 0) status.replaceChildren()
  results.prepend(...found.map(({ address, title }, index) => {
    const [item, link] = [document.createElement("li"), document.createElement("a")]
    item.id = `specification-${index}`
    item.role = "option"
    item.ariaSelected = "false"
    item.className = "specification"
    link.tabIndex = -1
    link.href = `${specifications}${address}`
    link.textContent = title
    item.append(link)
    return item
  }))
}
if (search && results && status) {
  let waiting
  search.addEventListener("input", () => {
    clearTimeout(waiting)
    waiting = setTimeout(showPages, AFTER_TYPEDOC)
  })
  search.addEventListener("input", () => {
    const script = document.createElement("script")
    script.src = `${specifications}search.js`
    script.addEventListener("load", showPages)
    document.head.append(script)
  }, { once: true })
}

/** In the list of all modules, a link stands beside what unfolds its module, not in it: then both can be reached by keyboard. */
const modules = document.getElementById("tsd-nav-container")
if (modules) {
  new MutationObserver((_, observer) => {
    const links = modules.querySelectorAll("summary > a")
    if (links.length === 0) return
    observer.disconnect()
    for (const link of links) {
      const summary = link.parentElement
      summary.ariaLabel = `What is in ${link.textContent}`
      summary.parentElement.open ||= link.classList.contains("current")
      summary.parentElement.before(link)
    }
  }).observe(modules, { childList: true })
}
