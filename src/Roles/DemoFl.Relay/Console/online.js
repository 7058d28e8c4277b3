// A server's nodes, connected or only in its roster, and the datasets that their owners list.

import { html, keyed, set } from './draw.js'
import { coordinates } from './servers.js'
import { count } from './words.js'

const $ = id => document.getElementById(id)

export function drawOnline(state, results) {
  const online = new Map((results?.online ?? []).map(node => [node.name, node]))
  const members = new Map((results?.members ?? []).map(member => [member.name, member]))
  // A server with one job lists the nodes of its run only as members.
  for (const { name } of [...members.values()].filter(member => member.online && !online.has(member.name))) {
    online.set(name, { datasets: [], holds: [], inRun: true })
  }
  const absent = [...members.keys()].filter(name => !online.has(name))
  const offline = absent.filter(name => !members.get(name).removed)
  set($('online'), { hidden: !results || (!state.takesJobs && members.size === 0) || !coordinates(state.servers) })
  set($('online-title'), { text: `${count(online.size, 'node')} online${offline.length > 0 ? `, ${offline.length} offline` : ''}` })
  keyed($('online-list'), [...absent, ...online.keys()], name => name, () => html('li', {}, html('strong'), html('span'), html('span')), (item, name) => {
    const [title, facts, status] = item.children
    const [node, member] = [online.get(name), members.get(name)]
    const reasons = [...(node?.holds ?? [member.removed ? 'removed' : 'offline']), ...(member?.reasons ?? [])]
    set(item, { 'data-state': reasons.length > 0 ? 'holds' : 'ready' })
    set(title, { text: name })
    set(facts, { text: `${node ? datasetsOf(node) : lastSeenOf(member)}${member?.version ? `; version ${member.version}` : ''}` })
    set(status, { text: [...(node?.inRun ? ['in the running job'] : []), ...reasons].join('; ') || 'idle' })
  })
}

function datasetsOf({ datasets, withoutData }) {
  if (withoutData) return 'a spare without data'
  return datasets.length > 0 ? `datasets: ${datasets.join(', ')}` : 'lists no datasets'
}

const lastSeenOf = ({ lastSeen }) => (lastSeen > 0 ? `last seen ${new Date(lastSeen).toLocaleString()}` : 'not seen by this server since it started')
