// Label placement on the map. A label that would overlap anything is omitted; the node table lists all names.

const HEIGHT = 14

const pen = document.createElement('canvas').getContext('2d')
const widths = new Map()

/**
 * Finds room for names: `{ text, x, y }` by the key of each that has some.
 * @param wanted `{ key, text, x, y, r }`, the most important first; r is how far from the middle a name must stay.
 * @param taken boxes `[left, top, right, bottom]` that no name may touch.
 */
export function spread(wanted, taken, { width, height, font }) {
  const boxes = [...taken]
  const found = new Map()
  for (const { key, text, x, y, r } of wanted) {
    const half = widthOf(text, font) / 2
    const places = [[x, y + r + 12], [x, y - r - 5], [x + r + half + 4, y + 4], [x - r - half - 4, y + 4]]
    const free = places.map(([at, base]) => ({ at, base, box: [at - half - 2, base - HEIGHT + 3, at + half + 2, base + 3] }))
      .find(({ box }) => box[0] >= 0 && box[1] >= 0 && box[2] <= width && box[3] <= height && !boxes.some(other => touch(box, other)))
    if (!free) continue
    boxes.push(free.box)
    found.set(key, { text, x: free.at, y: free.base })
  }
  return { found, boxes }
}

export const boxOf = (x, y, r, across = r) => [x - across, y - r, x + across, y + r]

const touch = (a, b) => a[0] < b[2] && b[0] < a[2] && a[1] < b[3] && b[1] < a[3]

function widthOf(text, font) {
  if (!widths.has(text)) {
    if (widths.size > 5000) widths.clear()
    pen.font = font
    widths.set(text, pen.measureText(text).width)
  }
  return widths.get(text)
}
