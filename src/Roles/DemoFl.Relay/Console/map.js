// The federation map: each node's position, its state in the round, and whether it needs attention.

import { keyed, set, sizeOf, svg } from './draw.js'
import { boxOf, spread } from './names.js'
import { place } from './places.js'
import { reasonOf } from './reasons.js'
import { taskOf } from './tasks.js'
import { count, doing, doingWords, openRound, progressOf, stageOf, stepOf } from './words.js'

/** Node counts above which only leaders get spokes, and above which animations stop. */
const [SPOKES, MOVING] = [80, 200]

/** Minimum radius of a node that needs attention, and the most nodes that are enlarged to it. */
const [FLAG, FLAGS] = [9, 40]

/** Slot radius at or below which slots count as crowded. */
const CLOSE = 20

/** Icon path for each node state. */
const MARKS = {
  in: 'M-5 .5l3.5 3.8L5.5-4',
  training: '',
  late: 'M0-6V1M0 5v.6',
  out: 'M-4-4l8 8M4-4l-8 8',
  gone: 'M-4-4l8 8M4-4l-8 8',
  idle: '',
  spare: '',
}

const SILENT = 'M0-6V1M0 5v.6'

export function drawMap(state, now) {
  const map = document.getElementById('map')
  const size = sizeOf(map)
  const round = openRound(state)
  const places = place([...state.nodes.values()], state.run.leaders, size.width, size.height)
  for (const p of places.nodes) Object.assign(p, { does: doing(p.node, round, now), reason: reasonOf(p.node, round, state.run, now) })
  const task = taskOf(state)
  const words = doingWords(task)
  for (const p of places.nodes) p.label = words[p.does]
  const troubled = places.nodes.filter(p => p.reason && p.reason.kind !== 'awaited')
  const parts = layers(map)
  set(map, { class: places.nodes.length > MOVING ? 'many' : null })
  keyed(parts.slots, places.slots, s => s.slot, makeSlot, (group, slot) => drawSlot(group, slot, places.centre))
  keyed(parts.spokes, places.nodes.length > SPOKES ? places.nodes.filter(p => p.leads) : places.nodes, p => p.node.id, () => svg('line'), (line, p) => drawSpoke(line, p, places))
  keyed(parts.nodes, places.nodes, p => p.node.id, makeNode, drawNode)
  keyed(parts.flags, troubled.length > FLAGS ? [] : troubled.filter(p => p.size < FLAG), p => p.node.id, makeNode, (group, p) => drawNode(group, { ...p, size: FLAG }, 'flag'))
  drawNames(parts.names, places, troubled, { ...size, font: `12px ${getComputedStyle(map).fontFamily}` })
  drawHub(parts.hub, places, state, round)
  set(map, { 'aria-label': inWords(state, places, round, now) })
  drawLegend(state, round, now, words)
  set(document.getElementById('map-about'), { text: `${task.nodes} and send masked ${task.part}s. Leaders, elected among them, know the masks.` })
}

function layers(map) {
  if (!map.layers) {
    map.layers = Object.fromEntries(['spokes', 'slots', 'nodes', 'flags', 'hub', 'names'].map(name => [name, svg('g', { class: name })]))
    map.append(...Object.values(map.layers))
  }
  return map.layers
}

/** Labels leaders first, then nodes that need attention. The rest are labelled only if all their labels fit. */
function drawNames(layer, { centre, slots, nodes }, troubled, room) {
  const want = p => ({ key: p.node.id, text: short(p.node.name), x: p.x, y: p.y, r: p.leads ? p.seat : Math.max(p.size, FLAG) })
  const obstacles = [boxOf(centre.x, centre.y, 40), ...slots.map(s => boxOf(s.x, s.y, .8 * s.seat)), ...slots.map(s => boxOf(...outside(s, centre), 8, s.seat > CLOSE ? 22 : 8)), ...troubled.map(p => boxOf(p.x, p.y, FLAG - 1))]
  const first = spread([...nodes.filter(p => p.leads), ...troubled.filter(p => !p.leads)].map(want), obstacles, room)
  const others = nodes.length > SPOKES ? [] : nodes.filter(p => !p.leads && !troubled.includes(p)).map(want)
  const rest = spread(others, first.boxes, room).found
  const names = [...first.found, ...(rest.size === others.length ? rest : [])]
  keyed(layer, names, ([key]) => key, () => svg('text', { class: 'name' }), (text, [, name]) => {
    set(text, { text: name.text })
    text.style.transform = `translate(${name.x}px, ${name.y}px)`
  })
}

const makeSlot = () => svg('g', {}, svg('path'), svg('text'))

/** Position of a slot's number: above the slot, or radially outward if slots are crowded. */
function outside({ x, y, seat }, centre) {
  if (seat > CLOSE) return [x, y - seat - 11]
  const far = Math.hypot(x - centre.x, y - centre.y)
  return [x, y].map((at, i) => at + (at - [centre.x, centre.y][i]) / far * (seat + 9))
}

function drawSlot(group, place, centre) {
  const { slot, seat, x, y, node } = place
  const [left, middle] = outside(place, centre)
  set(group, { transform: `translate(${x} ${y})` })
  set(group.children[0], { class: node ? 'seat' : 'seat vacant', d: hexagon(seat) })
  set(group.children[1], { class: node ? 'slot' : 'slot vacant', x: left - x, y: middle - y + 4, text: seat <= CLOSE ? slot : node ? `slot ${slot}` : `slot ${slot} is vacant` })
}

function drawSpoke(line, { node, leads, does, x, y }, { centre }) {
  const kind = leads ? ['lead', node.silent ? 'silent' : node.awaited ? 'awaited' : ''] : [does]
  set(line, { class: ['spoke', ...kind].join(' ').trim(), x1: centre.x, y1: centre.y, x2: x, y2: y })
}

const makeNode = () => svg('g', {}, svg('title'), svg('circle', { class: 'body', pathLength: 100 }), svg('path', { class: 'mark' }))

function drawNode(group, { node, x, y, size, does, label, reason }, kind = 'node') {
  const [title, body, mark] = group.children
  const silent = reason?.kind === 'silent'
  set(group, { class: [kind, does, silent ? 'silent' : '', node.keyed || !node.present ? '' : 'keyless'].join(' ').trim() })
  group.style.transform = `translate(${x}px, ${y}px)`
  set(title, { text: `${node.name}: ${label}${reason ? `\n${reason.why}.\n${reason.next}` : ''}` })
  set(body, { r: size })
  set(mark, { d: size < FLAG ? '' : silent ? SILENT : MARKS[does], transform: `scale(${size / 13})` })
}

function drawHub(hub, { centre }, { run }, round) {
  if (!hub.firstChild) {
    hub.append(svg('circle', { class: 'groove', r: 37 }), svg('circle', { class: 'done', r: 37, pathLength: 100, transform: 'rotate(-90)' }), svg('circle', { class: 'centre', r: 31 }),
      svg('text', { y: -8 }), svg('text', { class: 'number', y: 14 }), svg('text', { class: 'under', y: 54, text: 'coordinator' }))
  }
  set(hub, { transform: `translate(${centre.x} ${centre.y})` })
  const share = !round ? 0 : ['Uploading', 'Reorganising'].includes(stageOf(round)) ? round.in / Math.max(1, round.selected) : 1
  set(hub.children[1], { 'stroke-dasharray': `${100 * share} 200`, visibility: share > 0 ? 'visible' : 'hidden' })
  const { done, unit } = progressOf(run)
  set(hub.children[3], { text: unit === 'call' ? unit : 'round' })
  set(hub.children[4], { text: round ? stepOf(run) : done })
}

function drawLegend(state, round, now, words) {
  const kinds = Object.keys(MARKS).map(does => ({ does, n: [...state.nodes.values()].filter(node => doing(node, round, now) === does).length }))
  keyed(document.getElementById('legend'), kinds.filter(k => k.n > 0 || k.does === 'in' || k.does === 'training'), k => words[k.does], ({ does }) => {
    const picture = svg('svg', { viewBox: '-14 -14 28 28', 'aria-hidden': 'true' },
      svg('g', { class: does }, svg('circle', { class: 'body', r: 11, pathLength: 100 }), svg('path', { class: 'mark', d: MARKS[does] })))
    const item = document.createElement('li')
    item.append(picture, document.createElement('b'), words[does])
    return item
  }, (item, { n }) => set(item.children[1], { text: n }))
}

function inWords(state, places, round, now) {
  const leaders = places.slots.map(s => (s.node ? `${s.node.name} holds slot ${s.slot}` : `slot ${s.slot} is vacant`)).join(', ')
  const by = does => [...state.nodes.values()].filter(n => doing(n, round, now) === does).length
  return `${count(by('in') + by('training') + by('late') + by('out') + by('idle'), 'node')} around the coordinator. ${leaders}. ${by('in')} have answered, ${by('training')} are ${taskOf(state).work}, `
    + `${by('late')} are late, ${by('out')} sit out. The table of nodes below says the same of each.`
}

const hexagon = r => `M${Array.from({ length: 6 }, (_, i) => `${(r * Math.sin(Math.PI * i / 3)).toFixed(1)} ${(-r * Math.cos(Math.PI * i / 3)).toFixed(1)}`).join('L')}z`

/** Elides the middle of a name: the prefix identifies the site, and the suffix the node. */
const short = name => (name.length > 14 ? `${name.slice(0, 6)}…${name.slice(-6)}` : name)
