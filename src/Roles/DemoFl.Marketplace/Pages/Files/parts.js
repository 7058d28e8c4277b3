// Elements that several pages use.

import { html } from '../console/draw.js'

/** One checkbox per column. */
export function columnBoxes(place, columns, isTicked) {
  place.replaceChildren(...columns.map(c => html('label', {},
    html('input', { type: 'checkbox', value: c.name, checked: isTicked(c) ? '' : null }),
    html('span', {}, c.name, ' ', html('small', { text: [c.type, c.unit].filter(Boolean).join(', ') })))))
}

export const ticked = place => [...place.querySelectorAll('input:checked')].map(box => box.value)

export const option = (value, text) => html('option', { value, text })

export const drawNotes = (list, notes) => list.replaceChildren(...notes.filter(Boolean).map(text => html('li', { text })))

/** Fills a definition list, without the entries that have no value. */
export function drawFacts(list, facts) {
  list.replaceChildren(...facts.flatMap(([name, value]) => value ? [html('dt', { text: name }), html('dd', { text: value })] : []))
}

/** Makes a link download this text. */
export function offerText(link, text) {
  URL.revokeObjectURL(link.href)
  link.href = URL.createObjectURL(new Blob([text]))
}
