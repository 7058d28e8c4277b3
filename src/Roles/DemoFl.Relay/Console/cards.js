// Cards and tables, for the console and the owner's page.

import { html } from './draw.js'

export const card = (title, ...children) => html('section', { class: 'card' }, html('h2', { text: title }), ...children)

/** The first cell of each row is its heading. */
export function scrolling(label, columns, rows, cell) {
  const head = columns.length > 0 ? [html('thead', {}, html('tr', {}, ...columns.map((name, i) => cell(name, i, 'col'))))] : []
  const body = html('tbody')
  for (const row of rows) body.append(html('tr', {}, ...row.map((value, i) => cell(value, i, i === 0 ? 'row' : null))))
  return html('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label }, html('table', {}, ...head, body))
}
