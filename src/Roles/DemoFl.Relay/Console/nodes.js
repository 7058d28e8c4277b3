// The table of nodes.

import { html, keyed, set } from './draw.js'
import { reasonOf } from './reasons.js'
import { taskOf } from './tasks.js'
import { doing, doingWords, openRound } from './words.js'

/** @param remove called with a node; null where nobody can remove any. */
export function drawNodes(state, now, remove) {
  const body = document.getElementById('nodes')
  if (!body.closest('details').open) return
  const round = openRound(state)
  const words = doingWords(taskOf(state))
  const nodes = [...state.nodes.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  keyed(body, nodes, n => n.id, makeRow, (row, node) => {
    const does = doing(node, round, now)
    const reason = reasonOf(node, round, state.run, now)
    const leads = node.slot === undefined ? '' : `slot ${node.slot}${node.silent ? ', not responding' : ''}`
    const texts = [node.name, node.id.slice(0, 8), leads, node.keyed ? 'yes' : 'no', words[does] + (reason ? `: ${reason.why}` : ''), reason?.next ?? '']
    texts.forEach((text, i) => set(i === 1 ? row.children[i].firstChild : row.children[i], { text }))
    set(row.children[6], { hidden: !remove })
    set(row.children[6].firstChild, { disabled: !node.present })
    row.remove_ = () => remove(node)
  })
}

function makeRow(node) {
  const button = html('button', { type: 'button', text: 'Remove', 'aria-label': `Remove ${node.name}` })
  const row = html('tr', {}, html('th', { scope: 'row' }), html('td', {}, html('code')), html('td'), html('td'), html('td'), html('td'), html('td', {}, button))
  button.addEventListener('click', () => row.remove_())
  return row
}
