// Making and changing elements. Text is only ever set as text.

const SVG = 'http://www.w3.org/2000/svg'

/** Sets attributes; null takes one away, and so does false, but for ARIA's, which say it. */
export function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name === 'text') {
      if (element.textContent !== String(value)) element.textContent = value
    } else if (value === null || (value === false && !name.startsWith('aria-'))) {
      element.removeAttribute(name)
    } else if (element.getAttribute(name) !== String(value)) {
      element.setAttribute(name, value)
    }
  }
  return element
}

export const svg = (name, attributes = {}, ...children) => fill(set(document.createElementNS(SVG, name), attributes), children)

export const html = (name, attributes = {}, ...children) => fill(set(document.createElement(name), attributes), children)

function fill(element, children) {
  if (children.length > 0) element.append(...children)
  return element
}

/** One child for each item, in their order; a child stays the same element for as long as its key is there. */
export function keyed(parent, items, keyOf, make, update) {
  const known = parent.keyed ?? (parent.keyed = new Map())
  const keys = new Set()
  let previous = null
  for (const item of items) {
    const key = keyOf(item)
    keys.add(key)
    if (!known.has(key)) known.set(key, make(item))
    const child = known.get(key)
    if ((previous ? previous.nextSibling : parent.firstChild) !== child) parent.insertBefore(child, previous ? previous.nextSibling : parent.firstChild)
    update(child, item)
    previous = child
  }
  for (const [key, child] of known) {
    if (!keys.has(key)) {
      child.remove()
      known.delete(key)
    }
  }
}

/** The size on the screen, which is what a drawing is made for: its text is as large as the page's. */
export function sizeOf(drawing) {
  const { width, height } = drawing.getBoundingClientRect()
  set(drawing, { viewBox: `0 0 ${Math.round(width)} ${Math.round(height)}` })
  return { width: Math.round(width), height: Math.round(height) }
}
