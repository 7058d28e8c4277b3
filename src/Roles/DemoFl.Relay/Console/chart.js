// A line chart of one metric, for one or two jobs on common axes.

import { set, sizeOf, svg } from './draw.js'
import { isShare, metricText } from './jobs.js'
import { figure } from './words.js'

const MARGIN = { left: 64, right: 16, top: 10, bottom: 40 }
const MOST_DOTS = 40

/** About five round values that cover a range, at least `least` apart. */
function ticksOf(values, least) {
  const [low, high] = [Math.min(...values), Math.max(...values)]
  const rough = Math.max((high - low) / 5, Math.abs(high) / 1000, least) || 1
  const power = 10 ** Math.floor(Math.log10(rough))
  const step = power * ([1, 2, 5].find(factor => factor * power >= rough) ?? 10)
  const last = Math.ceil(high / step)
  const first = Math.min(Math.floor(low / step), last - 1)
  return Array.from({ length: last - first + 1 }, (_, i) => (first + i) * step)
}

const scale = (ticks, from, to) => value => (from + (to - from) * (value - ticks[0]) / (ticks.at(-1) - ticks[0])).toFixed(1)

/** Draws again only when the width has changed. */
export function drawChart(drawing, metric, unit, series) {
  const { width, height } = sizeOf(drawing)
  if (width === 0 || drawing.drawnWidth === width) return
  drawing.drawnWidth = width
  const all = series.flatMap(s => s.points)
  const [across, up] = [ticksOf(all.map(p => p[0]), 1), ticksOf(all.map(p => p[1]), 0)]
  const x = scale(across, MARGIN.left, width - MARGIN.right)
  const y = scale(up, height - MARGIN.bottom, MARGIN.top)
  const label = (left, top, anchor, text) => svg('text', { class: 'soft', x: left, y: top, dy: 4, 'text-anchor': anchor, text })
  const describe = ([at, value]) => `${metricText(metric, value)} after ${unit} ${at}`
  const dot = point => svg('circle', { r: 3, cx: x(point[0]), cy: y(point[1]) }, svg('title', { text: describe(point) }))
  drawing.replaceChildren(
    ...up.flatMap(value => [
      svg('line', { x1: MARGIN.left, x2: width - MARGIN.right, y1: y(value), y2: y(value) }),
      label(MARGIN.left - 8, y(value), 'end', isShare(metric) ? `${figure(100 * value)} %` : figure(value)),
    ]),
    ...across.map(at => label(x(at), height - 26, 'middle', at)),
    label((width + MARGIN.left - MARGIN.right) / 2, height - 8, 'middle', unit),
    ...series.map(({ points }, i) => svg('g', { class: `series-${i}` },
      svg('polyline', { points: points.map(p => `${x(p[0])},${y(p[1])}`).join(' ') }),
      ...(points.length > MOST_DOTS ? points.slice(-1) : points).map(dot))))
  const endings = series.filter(s => s.points.length > 0).map(s => `${s.label}, ${describe(s.points.at(-1))}`)
  set(drawing, { 'aria-label': `${metric}. ${endings.join('; ')}` })
}
