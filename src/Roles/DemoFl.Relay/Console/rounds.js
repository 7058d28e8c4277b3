// The rounds in a row: how long each part took, who was in, what went wrong.

import { keyed, set, svg, html } from './draw.js'
import { taskOf } from './tasks.js'
import { describe, partOf, progressOf, time } from './words.js'

const PARTS = { close: 'aggregating', save: 'saving', repair: 'replacing a leader' }
const COLUMN = 44
const HEIGHT = 144
const TOP = 18
const TALL = 5

let chosen = null

export function drawRounds(state, now) {
  const task = taskOf(state)
  drawStages(task)
  drawNumbering(state)
  const timeline = document.getElementById('timeline')
  const rounds = [...state.rounds.values()].slice(-Math.max(3, Math.floor(timeline.clientWidth / COLUMN)))
  const spans = new Map(rounds.map(r => [r.number, spansOf(r, now)]))
  const nameOf = holder => [...state.nodes.values()].find(n => n.id.startsWith(holder))?.name ?? holder
  const lengths = [...spans.values()].map(lengthOf).sort((a, b) => a - b)

  // One round that ran into a deadline must not make all others invisible.
  const most = Math.min(lengths.at(-1) ?? 1, TALL * (lengths[Math.floor(lengths.length / 2)] || 1)) || 1
  if (!rounds.some(r => r.number === chosen)) chosen = null
  const current = rounds.find(r => r.number === chosen) ?? rounds.at(-1)
  keyed(timeline, rounds, r => r.number, round => makeColumn(round, state), (column, round) => {
    set(column, { 'aria-selected': round === current, tabindex: round === current ? 0 : -1, 'data-state': round.state, 'aria-label': describe(round, now, nameOf, task) })
    drawColumn(column, round, spans.get(round.number), most)
  })
  timeline.follow = () => drawRounds(state, now)
  set(document.getElementById('chosen'), { text: current ? describe(current, now, nameOf, task) : 'None yet.' })
}

function makeColumn(round) {
  const column = html('div', { role: 'option' }, html('b', { 'aria-hidden': true }), svg('svg', { 'aria-hidden': true }), html('span', { 'aria-hidden': true, text: round.number }))
  column.addEventListener('click', () => choose(column, round.number))
  column.addEventListener('keydown', event => {
    const next = { ArrowLeft: column.previousSibling, ArrowRight: column.nextSibling, Home: column.parentNode.firstChild, End: column.parentNode.lastChild }[event.key]
    if (next) {
      event.preventDefault()
      next.click()
    }
  })
  return column
}

/** The newest one chosen means: follow. */
function choose(column, number) {
  chosen = column.nextSibling ? number : null
  column.parentNode.follow()
  column.focus()
}

function drawColumn(column, round, spans, most) {
  const [share, drawing] = column.children
  set(share, { text: round.state === 'aborted' ? '✕' : `${round.intersection ?? round.in}/${round.selected}` })
  const scale = (HEIGHT - TOP) / most
  const length = lengthOf(spans)
  const squeeze = Math.min(1, most / (length || 1))
  let top = HEIGHT
  const pieces = spans.map(({ part, seconds }) => {
    const height = Math.max(seconds * scale * squeeze, 1)
    top -= height
    return svg('rect', { class: `part ${part}`, x: '15%', width: '70%', y: top, height, rx: 2 })
  })
  if (squeeze < 1) pieces.push(svg('line', { class: 'cut', x1: '5%', x2: '95%', y1: top + 22, y2: top + 14 }))
  if (round.state === 'aborted') pieces.push(...hatching(top))
  pieces.push(svg('text', { class: 'soft', x: '50%', y: top - 5, 'text-anchor': 'middle', text: length < 10 ? length.toFixed(1) : Math.round(length) }))
  if (round.replacements.length > 0) pieces.push(svg('text', { x: '50%', y: top - 19, 'text-anchor': 'middle', text: '⟳' }))
  drawing.replaceChildren(...pieces)
}

const hatching = top => Array.from({ length: Math.floor((HEIGHT - top) / 7) }, (_, i) => svg('line', { class: 'hatch', x1: '15%', x2: '85%', y1: top + 7 * i + 7, y2: top + 7 * i }))

const lengthOf = spans => spans.reduce((sum, s) => sum + s.seconds, 0)

/** Stages that are one thing to people are one span. */
function spansOf(round, now) {
  const spans = []
  round.stages.filter(s => s.name !== 'Ended').forEach((stage, i) => {
    const [part, seconds] = [partOf(stage.name), Math.max(0, (round.stages[i + 1]?.at ?? now) - stage.at) / 1000]
    if (spans.at(-1)?.part === part) spans.at(-1).seconds += seconds
    else spans.push({ part, seconds })
  })
  return spans
}

/** Explains the columns' numbers once they are ahead of the progress in the heading. */
function drawNumbering({ run, rounds }) {
  const { done, unit } = progressOf(run)
  const isAhead = [...rounds.values()].some(round => round.number > done + (round.state === 'open' ? 1 : 0))
  const others = unit === 'round' ? 'Preparation, evaluations and aborted rounds have numbers too' : `A ${unit} can take several`
  set(document.getElementById('numbering'), { hidden: !isAhead, text: `These are the protocol’s rounds, as in the log. ${others}.` })
}

function drawStages({ work }) {
  keyed(document.getElementById('stages'), [['train', work], ...Object.entries(PARTS), ['', 'Above each column: how many parties are in the sum, and seconds']], ([, name]) => name,
    ([part, name]) => html('li', {}, ...(part ? [svg('svg', { 'aria-hidden': 'true' }, svg('rect', { class: `part ${part}`, width: 14, height: 14, rx: 3 }))] : []), name), () => {})
}
