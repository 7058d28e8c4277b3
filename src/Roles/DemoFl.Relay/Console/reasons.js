// Explains why a node is not participating or is delaying the round, and what to do about it.

import { html, keyed, set } from './draw.js'
import { session } from './session.js'
import { doing, openRound } from './words.js'

/** Maximum number of reasons shown, and of names per reason. The node table lists all. */
const [REASONS, NAMES] = [6, 4]

/** Advice for each cause that the server knows. Details that a node's owner keeps private never reach it. */
const NEXT = {
  Declined: 'Its owner’s settings refuse this round, for the reason shown. The node takes part again in the next round that they allow.',
  Left: 'It reconnects automatically while its process runs. Its last log line tells its owner whether it waits for an approval or needs a restart.',
  Held: 'It is online, and joins by itself once its owner has approved, fixed or resumed it, unless its owner has left the job.',
  Returned: 'No action needed: it takes part again from the next round.',
  Late: 'If this happens in every round, raise upload-deadline to twice what the slowest owner needs and set deadline-cap above it, or lower fraction.',
  Unheld: 'No action needed if it happened once. Otherwise its connection to a leader is slow or broken; the node’s log names the leader.',
  Removed: 'It is admitted again after a server restart. To exclude it permanently, remove it from the roster.',
  Unlisted: 'If it belongs to the federation, add its key: demofl keys roster --out roster.txt NAME.pub',
  Refused: 'Fix the cause shown, then have its owner restart it.',
  Outdated: 'Have its owner install the server’s release.',
}

/** Returns `{ kind, why, next }`, or null for a healthy node. The kind is the drawn state, or silent, awaited or keyless. */
export function reasonOf(node, round, run, now) {
  const does = doing(node, round, now)
  const holds = does === 'gone' ? session.results?.online.find(n => n.name === node.name)?.holds ?? [] : []
  if (holds.length > 0) return { kind: 'gone', why: sentence(holds.join('; ')), next: NEXT.Held }
  if (does === 'gone') return { kind: 'gone', why: away(node), next: NEXT[node.cause] ?? NEXT.Left }
  if (node.slot !== undefined && node.silent) {
    return { kind: 'silent', why: 'leader is not responding', next: 'No action yet: if it stays silent, another node takes its slot. If that happens often, raise heartbeat or missed-beats.' }
  }
  if (does === 'out') return { kind: 'out', why: sentence(node.why ?? 'gave no reason'), next: NEXT[node.cause] ?? NEXT.Declined }
  if (does === 'late') return { kind: 'late', why: 'its answer is taking more than twice the median time', next: `No action yet: the round waits for it until its deadline. ${NEXT.Late}` }
  if (!node.keyed && ['idle', 'spare'].includes(does) && run.leaders > 0 && run.term > 0) {
    return { kind: 'keyless', why: 'no keys with the leaders yet', next: 'No action yet: key agreement completes once it reaches every leader. If this persists, a connection is too slow; raise key-deadline.' }
  }
  if (node.slot !== undefined && node.awaited) return { kind: 'awaited', why: 'the round is waiting for this leader', next: 'No action needed: after close-deadline the round is aborted and the leader is replaced.' }
  return null
}

/** Groups nodes by reason into `{ kind, why, next, nodes }`, most urgent first. */
export function reasons(nodes, round, run, now) {
  const found = new Map()
  for (const node of nodes) {
    const reason = reasonOf(node, round, run, now)
    if (reason === null || reason.kind === 'awaited') continue
    const key = `${reason.kind} ${reason.why}`
    if (!found.has(key)) found.set(key, { key, ...reason, nodes: [] })
    found.get(key).nodes.push(node)
  }

  // Most nodes lack keys between an election and key agreement, and the heading already says so.
  return [...found.values()].filter(r => r.kind !== 'keyless' || 2 * r.nodes.length < nodes.length).sort((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind))
}

/** Lists the nodes that need attention. */
export function drawReasons(state, now) {
  const found = reasons([...state.nodes.values()], openRound(state), state.run, now).slice(0, REASONS)
  set(document.querySelector('.reasons'), { hidden: Boolean(state.run.outcome) })
  set(document.getElementById('no-reasons'), { hidden: found.length > 0 })
  keyed(document.getElementById('reasons'), found, r => r.key, () => html('li', {}, html('strong'), html('span'), html('span')), (item, { kind, why, next, nodes }) => {
    const names = nodes.slice(0, NAMES).map(n => n.name).join(', ')
    set(item, { 'data-state': kind })
    set(item.children[0], { text: nodes.length > NAMES ? `${names} and ${nodes.length - NAMES} more` : names })
    set(item.children[1], { text: `: ${why}.` })
    set(item.children[2], { text: next })
  })
}

const ORDER = ['silent', 'late', 'out', 'gone', 'keyless']

function away({ why, cause }) {
  if (!why || cause === 'Left') return 'not connected'
  return cause === 'Refused' ? `not admitted: ${sentence(why)}` : sentence(why)
}

/** Strips the full stop, since reasons arrive both as fragments and as sentences. */
const sentence = text => text.replace(/\.$/, '')
