// The cluster's servers, as seen by the server of this page.

import { html, keyed, set } from './draw.js'

/** The state that selects a server's icon. */
const stateOf = server => (!server.reached ? 'lost' : server.coordinates ? 'coordinates' : server.counts && server.behind === 0 ? 'well' : 'late')

export const coordinates = servers => servers.length === 0 || servers.some(s => s.self && s.coordinates)

export const lacksCoordinator = servers => servers.length > 0 && !servers.some(s => s.coordinates)

export function drawServers({ servers, advice }) {
  set(document.getElementById('servers'), { hidden: servers.length === 0 })
  set(document.getElementById('advice'), { hidden: !advice, text: advice ?? '' })
  keyed(document.getElementById('server-list'), servers, s => s.name, () => html('li', {}, html('strong'), html('span')), (item, server) => {
    set(item, { 'data-state': stateOf(server) })
    set(item.firstChild, { text: server.name })
    set(item.lastChild, { text: server.self ? `${server.words} (this page’s)` : server.words })
  })
}

/** Heading and subtitle when no run is coordinated here; null for a standalone server. */
export function elsewhere(servers) {
  if (servers.length === 0) return null
  const coordinator = servers.find(s => s.coordinates)
  return coordinator?.self
    ? ['The cluster is starting the run', 'The servers are committing their initial state.']
    : coordinator
    ? [`${coordinator.name} coordinates the run`, 'Its page shows nodes and rounds. This page shows them if this server takes over.']
    : ['No server coordinates now', 'One is elected as soon as a majority of the servers is reachable.']
}
