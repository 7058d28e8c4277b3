// The task's plot: labelled bars and a drawing.

import { keyed, html, set } from './draw.js'
import { figure } from './words.js'

/** Keeps the previous image until the next has loaded, because a finished server exits before its last image is requested. */
function show(drawing, address) {
  if (drawing.dataset.next === address) return
  drawing.dataset.next = address
  const next = new Image()
  next.onload = () => set(drawing, { src: address, alt: 'The run’s latest drawing', hidden: null })
  next.src = address
}

/** Draws the latest plot. Returns true if it replaces the curves, which are empty when no model is evaluated. */
export function drawPlot(state) {
  const rounds = [...state.rounds.values()]
  const plot = rounds.findLast(r => r.plot)?.plot
  const evaluated = rounds.some(r => r.loss !== undefined)
  const drawn = rounds.findLast(r => r.isDrawn)
  const $ = id => document.getElementById(id)
  for (const curve of document.querySelectorAll('.curve')) set(curve, { hidden: Boolean(plot) && !evaluated })
  set($('plot'), { hidden: !plot })
  set($('plot-title'), { hidden: !plot || !evaluated, text: plot?.title ?? '' })
  if (drawn) show($('drawing'), `console/drawing.svg?round=${drawn.number}`)
  if (!plot) return false
  const most = Math.max(...plot.bars.map(b => b.value), 0) || 1
  if (!evaluated) {
    set($('curves-title'), { text: plot.title })
    set($('judged'), { text: state.run.reveals })
  }
  keyed($('plot'), plot.bars, b => b.label,
    () => html('li', {}, html('span'), html('div', { 'aria-hidden': 'true' }, html('div')), html('b')),
    (row, bar) => {
      const [label, groove, value] = row.children
      set(label, { text: bar.label })
      groove.firstChild.style.width = `${100 * Math.max(0, bar.value) / most}%`
      set(value, { text: figure(bar.value) })
    })
  return !evaluated
}
