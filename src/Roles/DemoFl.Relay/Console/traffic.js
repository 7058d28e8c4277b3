// What moves and what waits.

import { html, keyed, set, sizeOf, svg } from './draw.js'
import { bytes } from './words.js'

const QUEUES = {
  coordinator: 'Messages for the coordinator',
  control: 'Messages to the slowest node',
  messages: 'Sealed messages queued for the slowest node',
  bulk: 'Sealed vector chunks queued for the slowest node',
  vectors: 'Uploaded vectors in memory; more go to disk',
}
const SAMPLES = 60

/** Bytes by the time at which they were counted. */
const counted = []

export function drawLoad({ load, offset }) {
  const now = Date.now() + offset
  const before = counted.at(-1)

  // Each turn of a job counts from zero.
  if (before && (load.traffic.up < before.up || load.traffic.down < before.down || now - before.now > 10_000)) counted.length = 0
  if (counted.length === 0 || now - counted.at(-1).now > 900) counted.push({ now, up: load.traffic.up, down: load.traffic.down })
  if (counted.length > SAMPLES) counted.shift()
  const rates = counted.slice(1).map((c, i) => {
    const seconds = (c.now - counted[i].now) / 1000
    return { up: (c.up - counted[i].up) / seconds, down: (c.down - counted[i].down) / seconds }
  })
  const last = rates.at(-1) ?? { up: 0, down: 0 }
  keyed(document.getElementById('traffic'), [['In', last.up, load.traffic.up], ['Out', last.down, load.traffic.down]], ([name]) => name,
    ([name]) => html('div', {}, html('dt', { text: name }), html('dd'), html('dt')), (item, [name, rate, sum]) => {
      set(item.children[0], { text: name === 'In' ? 'From nodes (solid line)' : 'To nodes (dashed line)' })
      set(item.children[1], { text: `${bytes(rate)}/s` })
      set(item.children[2], { text: `${bytes(sum)} in all` })
    })
  drawRates(rates)
  keyed(document.getElementById('queues'), load.queues, q => q.name, makeQueue, drawQueue)
}

function drawRates(rates) {
  const drawing = document.getElementById('rates')
  const { width, height } = sizeOf(drawing)
  const most = Math.max(1, ...rates.flatMap(r => [r.up, r.down]))
  const x = i => (width * (SAMPLES - rates.length + i) / (SAMPLES - 1)).toFixed(1)
  const y = rate => (height - 3 - (height - 6) * rate / most).toFixed(1)
  const path = part => rates.map((r, i) => `${i ? 'L' : 'M'}${x(i)} ${y(r[part])}`).join('')
  drawing.replaceChildren(svg('path', { class: 'up', d: path('up') }), svg('path', { class: 'down', d: path('down') }))
  set(drawing, { 'aria-label': `The last minute: at most ${bytes(most)} a second` })
}

const makeQueue = ({ name }) => html('div', {}, html('dt', { text: QUEUES[name] ?? name }), html('dd'),
  html('dd', { class: 'meter' }, html('div', { role: 'meter', 'aria-label': QUEUES[name] ?? name, 'aria-valuemin': 0 })))

function drawQueue(item, { name, depth, capacity }) {
  const show = name === 'vectors' ? bytes : n => n.toLocaleString('en')
  set(item.children[1], { text: `${show(depth)} of ${show(capacity)}` })
  set(item.children[2].firstChild, { 'aria-valuenow': depth, 'aria-valuemax': capacity })
  item.children[2].firstChild.style.width = `${100 * Math.min(1, depth / Math.max(1, capacity))}%`
}
