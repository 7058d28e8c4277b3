// Chart of validation RMSE by training step.

import { set, sizeOf, svg } from '../console/draw.js'
import { number } from './words.js'

const LEFT = 48
const RIGHT = 14
const TOP = 10
const BOTTOM = 22

export function drawCurve(drawing, errors, ofSteps, best, start) {
  const { width, height } = sizeOf(drawing)
  if (errors.length === 0) {
    drawing.replaceChildren(svg('text', { x: LEFT, y: height / 2, text: 'Shown once training starts' }))
    set(drawing, { 'aria-label': 'Nothing yet' })
    return
  }
  const high = Math.max(...errors.map(e => e.off)) * 1.05 || 1
  const x = steps => LEFT + (width - LEFT - RIGHT) * steps / ofSteps
  const y = off => TOP + (height - TOP - BOTTOM) * (1 - off / high)
  const line = errors.map((e, i) => `${i ? 'L' : 'M'}${x(e.steps).toFixed(1)} ${y(e.off).toFixed(1)}`).join('')
  const last = errors.at(-1)
  drawing.replaceChildren(
    ...[0, high / 2, high].flatMap(value => [
      svg('line', { class: 'grid', x1: LEFT, x2: width - RIGHT, y1: y(value), y2: y(value) }),
      svg('text', { x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end', text: number(value) }),
    ]),
    svg('path', { class: 'area', d: `${line}V${y(0)}H${x(errors[0].steps)}z` }), svg('path', { class: 'line', d: line }),
    svg('circle', { r: 5, cx: x((best ?? last).steps), cy: y((best ?? last).off) }),
    svg('text', { x: LEFT, y: height - 4, text: start }), svg('text', { x: width - RIGHT, y: height - 4, 'text-anchor': 'end', text: `${ofSteps} steps` }))
  set(drawing, { 'aria-label': `RMSE ${number(errors[0].off)} at the start, and ${number(last.off)} after ${last.steps} steps` })
}
