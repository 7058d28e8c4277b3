// Cards that only inform. The node supplies their wording.

import { card, scrolling } from '../console/cards.js'
import { html } from '../console/draw.js'

const clock = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' })

export const timeText = time => clock.format(new Date(time))

const cell = (text, _, scope) => html(scope ? 'th' : 'td', { scope, text })

export function entryOf({ title, time, lines, warnings, share, table }) {
  return html('div', { class: 'entry' },
    html('div', { class: 'head' }, html('h3', { text: title }), time ? html('time', { text: timeText(time) }) : ''),
    share === null ? '' : html('progress', { value: share, 'aria-label': title }),
    ...lines.map(text => html('p', { text })),
    ...warnings.map(text => html('p', { class: 'warning', text })),
    table ? scrolling(title, table[0], table.slice(1), cell) : '')
}

export function panelOf({ title, about, entries }) {
  const content = entries.length > 0 ? entries.map(entryOf) : [html('p', { class: 'entry', text: 'There are none yet.' })]
  return card(title, html('p', { class: 'about', text: about }), ...content)
}
