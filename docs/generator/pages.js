// A page is complete without this file, and without the script of the drawing above it: they add stepping through traces, and searching.

// A link to a story opens it.
const openLinked = () => {
  const story = document.getElementById(decodeURIComponent(location.hash.slice(1)))
  if (story?.tagName !== "DETAILS") return
  story.open = true
  story.scrollIntoView()
}
addEventListener("hashchange", openLinked)
openLinked()

// On paper, all stories are open.
let opened = []
addEventListener("beforeprint", () => {
  opened = [...document.querySelectorAll(".story:not([open])")]
  for (const story of opened) story.open = true
})
addEventListener("afterprint", () => {
  for (const story of opened) story.open = false
})

const find = document.querySelector("#find")
if (find) {
  find.closest("[hidden]").hidden = false
  const lines = [...document.querySelectorAll("main li")]
  const said = document.querySelector("output")
  const filter = () => {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean)
    for (const line of lines) {
      const text = `${line.textContent} ${line.dataset.words ?? ""}`.toLowerCase()
      line.hidden = !words.every((word) => text.includes(word))
    }
    for (const section of document.querySelectorAll("main section")) {
      section.hidden = !section.querySelector("li:not([hidden])")
    }
    const found = lines.filter(({ hidden }) => !hidden).length
    said.textContent = words.length === 0 ? "" : found === 0 ? "Nothing found. Try another word." : `${found} found`
  }
  find.addEventListener("input", filter)
  // The search of the guides leads here with what was looked for.
  find.value = new URLSearchParams(location.search).get("find") ?? ""
  filter()
}
