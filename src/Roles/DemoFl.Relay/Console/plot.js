// The task's plot: labelled bars and a drawing.

import { keyed, html, set } from './draw.js'
import { request } from './session.js'
import { taskOf } from './tasks.js'
import { figure } from './words.js'

const $ = id => document.getElementById(id)

let wanted = null
let loading = false

/** Keeps the previous image until the next has loaded, because a finished server exits before its last image is requested. */
async function show(address) {
  if (!address) {
    wanted = null
    set($('drawn'), { hidden: true })
  }
  if (wanted === address || loading) return
  wanted = address
  loading = true
  const markup = await request(address).then(response => response.text()).catch(() => null)
  loading = false
  if (!markup || wanted !== address) return
  const frame = $('drawing').parentElement
  $('drawing').onload = () => (frame.scrollLeft ||= (frame.scrollWidth - frame.clientWidth) / 2)
  set($('drawing'), { src: `data:image/svg+xml,${encodeURIComponent(markup)}` })
  set($('drawn'), { hidden: false })
}

export function drawBars(list, bars) {
  const most = Math.max(...bars.map(b => b.value), 0) || 1
  keyed(list, bars, b => b.label,
    () => html('li', {}, html('span'), html('div', { 'aria-hidden': 'true' }, html('div')), html('b')),
    (row, bar) => {
      const [label, groove, value] = row.children
      set(label, { text: bar.label })
      groove.firstChild.style.width = `${100 * Math.max(0, bar.value) / most}%`
      set(value, { text: figure(bar.value) })
    })
}

/** Draws the latest plot. Returns true if curves belong beside it, which they do not when no model is evaluated. */
export function drawPlot(state, results) {
  const rounds = [...state.rounds.values()]
  const plot = state.locked ? results?.plot : rounds.findLast(r => r.plot)?.plot
  const hasCurves = rounds.some(r => r.loss !== undefined) || Boolean(!plot && taskOf(state).hasModel)
  const drawn = (!state.locked || results) && rounds.findLast(r => r.isDrawn)
  for (const curve of document.querySelectorAll('.curve')) set(curve, { hidden: !hasCurves })
  set($('plot'), { hidden: !plot })
  set($('plot-title'), { hidden: !plot || !hasCurves, text: plot?.title ?? '' })
  set($('curves-title'), { text: hasCurves ? 'Model quality' : plot?.title ?? 'What the server learns' })
  if (!hasCurves) set($('judged'), { text: state.run.reveals })
  show(drawn ? `console/drawing.svg?run=${state.run.id}&round=${drawn.number}` : null)
  drawBars($('plot'), plot?.bars ?? [])
  return hasCurves
}
