// The event log, newest first.

import { html, keyed, set } from './draw.js'

const SIGNS = { good: ['✓', 'good'], note: ['·', ''], warning: ['▲', 'warning'], bad: ['✕', 'bad'], mended: ['⟳', 'mended'] }

const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' })

export function drawLog({ log }) {
  keyed(document.getElementById('log'), [...log.values()].reverse(), row => row.number, row => {
    const [sign, meaning] = SIGNS[row.kind]
    return html('li', { 'data-kind': row.kind }, html('time'),
      html('b', meaning ? { text: sign, role: 'img', 'aria-label': meaning } : { text: sign, 'aria-hidden': 'true' }), html('span'))
  }, (item, row) => {
    set(item.firstChild, { datetime: new Date(row.at).toISOString(), text: clock.format(row.at) })
    set(item.lastChild, { text: row.text })
  })
}
