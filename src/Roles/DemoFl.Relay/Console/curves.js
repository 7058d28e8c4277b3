// Accuracy and loss by round.

import { set, sizeOf, svg } from './draw.js'
import { figure, percent } from './words.js'

const LEFT = 44
const RIGHT = 12
const BOTTOM = 20

export function drawCurves(state) {
  const rounds = [...state.rounds.values()]
  const held = rounds.some(r => (r.loss ?? r.accuracy) !== undefined)
  const judged = held ? 'Evaluated on held-out data after every round.'
    : rounds.some(r => r.trainingLoss !== undefined) ? 'Evaluated on the parties’ own data.' : 'The model is evaluated after every round.'
  set(document.getElementById('judged'), { text: `${judged} ${state.run.reveals}` })
  drawCurve('accuracy', rounds, r => (held ? r.accuracy : r.trainingAccuracy), percent, 1)
  drawCurve('loss', rounds, r => (held ? r.loss : r.trainingLoss), figure)
}

function drawCurve(name, rounds, valueOf, show, most = 0) {
  const drawing = document.getElementById(`${name}-curve`)
  const { width, height } = sizeOf(drawing)
  const points = rounds.filter(r => valueOf(r) !== undefined).map(r => ({ round: r.number, value: valueOf(r) }))
  const last = points.at(-1)
  set(document.getElementById(name), { text: last ? show(last.value) : '–' })
  if (!last) {
    const text = rounds.some(r => r.figures && r.state === 'committed') ? 'not measured' : 'after the first round'
    drawing.replaceChildren(svg('text', { class: 'soft', x: LEFT, y: height / 2, text }))
    set(drawing, { 'aria-label': `No ${name} yet` })
    return
  }
  const values = points.map(p => p.value)
  const low = most ? [.9, .8, .5, 0].find(edge => edge <= Math.min(...values)) : 0
  const high = most || roundUp(Math.max(...values))
  const [first, final] = [points[0].round, Math.max(last.round, points[0].round + 1)]
  const x = round => LEFT + (width - LEFT - RIGHT) * (round - first) / (final - first)
  const y = value => 8 + (height - 8 - BOTTOM) * (1 - (value - low) / (high - low || 1))
  const line = points.map((p, i) => `${i ? 'L' : 'M'}${x(p.round).toFixed(1)} ${y(p.value).toFixed(1)}`).join('')
  const grid = [low, (low + high) / 2, high].flatMap(value => [
    svg('line', { class: 'grid', x1: LEFT, x2: width - RIGHT, y1: y(value), y2: y(value) }),
    svg('text', { class: 'soft', x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end', text: most ? `${Math.round(100 * value)} %` : figure(value, 3) }),
  ])
  drawing.replaceChildren(
    ...grid,
    svg('path', { class: 'area', d: `${line}V${y(low)}H${x(points[0].round)}z` }), svg('path', { class: 'line', d: line }),
    svg('circle', { class: 'last', r: 5, cx: x(last.round), cy: y(last.value) }),
    svg('text', { class: 'soft', x: LEFT, y: height - 3, text: `round ${first}` }),
    ...(points.length > 1 ? [svg('text', { class: 'soft', x: width - RIGHT, y: height - 3, 'text-anchor': 'end', text: last.round })] : []))
  const best = points.reduce((a, b) => ((most ? b.value > a.value : b.value < a.value) ? b : a))
  set(drawing, { 'aria-label': `${name}: ${show(points[0].value)} after round ${first}, ${show(last.value)} after round ${last.round}; best ${show(best.value)}, after round ${best.round}` })
}

/** To the next half of the number's power of ten. */
function roundUp(value) {
  const step = 10 ** Math.floor(Math.log10(value || 1)) / 2
  return step * Math.ceil(value / step)
}
