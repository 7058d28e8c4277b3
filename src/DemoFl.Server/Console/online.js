// The nodes that are connected to a service, and the datasets that their owners list.

import { html, keyed, set } from './draw.js'
import { coordinates } from './servers.js'
import { count } from './words.js'

const $ = id => document.getElementById(id)

export function drawOnline(state, results) {
  const nodes = results?.online ?? []
  set($('online'), { hidden: !results || !state.takesJobs || !coordinates(state.servers) })
  set($('online-title'), { text: `${count(nodes.length, 'node')} online` })
  keyed($('online-list'), nodes, node => node.name, () => html('li', {}, html('strong'), html('span'), html('span')), (item, node) => {
    const [name, datasets, status] = item.children
    set(item, { 'data-state': node.holds.length > 0 ? 'holds' : 'ready' })
    set(name, { text: node.name })
    set(datasets, { text: node.datasets.length > 0 ? `datasets: ${node.datasets.join(', ')}` : 'lists no datasets' })
    set(status, { text: [...(node.inRun ? ['in the running job'] : []), ...node.holds].join('; ') || 'idle' })
  })
}
