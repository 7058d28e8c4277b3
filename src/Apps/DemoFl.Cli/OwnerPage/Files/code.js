// A request's code and its difference from the last approved version. It is fetched once, because it can be large.

import { html } from '../console/draw.js'
import { call } from '../pages/api.js'

const TAGS = { '+': 'ins', '-': 'del' }

function sectionOf({ heading, lines }) {
  const listing = html('pre', {})
  for (const text of lines) listing.append(html(TAGS[text[0]] ?? 'span', { text }))
  const section = html('details', { class: 'entry' }, html('summary', { text: heading }), listing)
  section.open = true
  return section
}

export function codeOf({ kind, digest, sections }) {
  if (kind !== 'code' && !sections.some(section => section.kind === 'code')) return []
  const place = html('div', { id: 'code', text: 'Loading the code…' })
  call('GET', `api/code?open=${digest}`).then(
    sections => place.replaceChildren(...sections.map(sectionOf)),
    refusal => place.replaceChildren(`The code cannot be shown, so do not approve it yet. ${refusal.message}`))
  const hint = html('p', { class: 'about', text: 'Unusual characters are shown by their number, such as <U+202E>.' })
  return [html('h2', { text: 'The code' }), hint, place]
}
