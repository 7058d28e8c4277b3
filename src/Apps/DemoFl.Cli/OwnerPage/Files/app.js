// The owner's page: signing in, routing, and polling the node. The session stays in this tab, and is sent only in a header.

import { set } from '../console/draw.js'
import { call, client, onSubmit, Refusal } from '../pages/api.js'
import { listenToConfirmations } from './confirm.js'
import { drawForm } from './narrow.js'
import { panelOf, timeText } from './panels.js'
import { drawProjects } from './projects.js'
import { closeRequest, drawList, drawRequest } from './requests.js'
import { drawStatus, listenToPauses } from './status.js'

const POLL = 2000
const OVERDUE = 8000
const SESSION = 'DemoFl-Session'

/** The titles of the sections that are read when the section is opened. */
const TITLES = new Map([
  ['decisions', 'Past decisions'], ['sent', 'What has left your site'], ['data', 'Your data'], ['policy', 'Your policy'],
  ['diagnostics', 'Warnings and notes'], ['projects', 'Projects'],
])

const ABOUT_PROJECTS = ['projects', 'narrow']

/** Sections whose address has the digest of a request. */
const OF_ONE = ['request', 'narrow']

const $ = id => document.getElementById(id)

let latest = 0
let timer = null
let drawnHash = null
let heard = null

/** Whether the section is read again, because an entry is still being worked on or may have changed. */
let isPending = false

function waitingText(count) {
  if (count === 0) return 'Nothing waits for your decision'
  return count === 1 ? '1 request waits for your decision' : `${count} requests wait for your decision`
}

function draw(node, section, digest) {
  const waiting = node.requests.filter(request => request.state === 'pending')
  document.title = `${waiting.length > 0 ? `(${waiting.length}) ` : ''}${node.name} · DemoFl`
  for (const id of ['nav', 'account', 'content']) set($(id), { hidden: false })
  for (const link of $('nav').children) set(link, { 'aria-current': link.hash === `#/${section}` ? 'page' : null })
  set($('site'), { text: node.name })
  set($('steward'), { text: node.steward })
  set($('waiting'), { hidden: waiting.length === 0, text: waiting.length })
  set($('problem'), { text: node.problems.join(' ') })
  set($('readers'), { text: node.noteReaders })
  set($('note'), { maxlength: node.noteLength })
  set($('status'), { hidden: section !== 'requests' })
  drawStatus(node)
  if (section === 'request') {
    set($('title'), { text: drawRequest(digest, node.requests) })
    return
  }
  closeRequest()
  const decided = node.requests.filter(request => request.state !== 'pending').sort((a, b) => b.number - a.number)
  drawList({ requests: waiting, decisions: decided }[section] ?? [])
  if (section !== 'narrow') set($('title'), { text: TITLES.get(section) ?? waitingText(waiting.length) })
}

/** Draws what was read for a section, and removes that of the others. */
function drawSection(node, section, digest, content) {
  const panels = ABOUT_PROJECTS.includes(section) ? [] : content
  const narrowed = section === 'narrow' ? content.find(project => project.digest === digest && project.isOpen) : null
  isPending = panels.some(panel => panel.entries.some(entry => entry.isPending))
  $('panels').replaceChildren(...panels.map(panelOf))
  drawProjects(section === 'projects' ? content : [], node.requests, section === 'projects')
  drawForm(narrowed)
  if (section === 'narrow') set($('title'), { text: narrowed ? `Narrow the project ${narrowed.name}` : 'This project is no longer open' })
  const isDated = content.length > 0 && section !== 'narrow'
  set($('read'), { hidden: !isDated, text: `As of ${timeText(heard)}. Reload the page for later entries.` })
}

/** Takes back all that the page says about the present. */
function drawStale(reason, section) {
  document.title = 'Out of date · DemoFl'
  set($('problem'), { text: heard ? `${reason} Last update: ${timeText(heard)}.` : reason })
  for (const id of ['status', 'waiting', 'paused']) set($(id), { hidden: true })
  if (section === 'requests') set($('title'), { text: 'This page is out of date' })
  isPending = true
}

async function refresh() {
  if (!client.headers[SESSION]) return
  const [turn, hash] = [++latest, location.hash]
  const [, named, digest = ''] = hash.split('/')
  const section = OF_ONE.includes(named) || TITLES.has(named) ? named : 'requests'
  const isOpened = hash !== drawnHash
  clearTimeout(timer)
  const overdue = setTimeout(() => turn === latest && drawStale(client.away, section), OVERDUE)
  try {
    const node = await call('GET', `api/state?open=${encodeURIComponent(digest)}`)
    const source = ABOUT_PROJECTS.includes(section) ? 'projects' : section
    const content = (isOpened || isPending) && TITLES.has(source) ? await call('GET', `api/${source}`) : []
    if (turn !== latest) return
    heard = Date.now()
    draw(node, section, digest)
    if (isOpened || isPending) drawSection(node, section, digest, content)
    if (isOpened) {
      drawnHash = hash
      $('confirm').close()
      $('title').focus()
    }
  } catch (refusal) {
    if (refusal.status === 401) forget()
    else if (turn === latest) drawStale(refusal instanceof Refusal ? refusal.message : client.away, section)
    if (!(refusal instanceof Refusal)) throw refusal
  } finally {
    clearTimeout(overdue)
    if (turn === latest) timer = setTimeout(refresh, POLL)
  }
}

/** Reloading leaves nothing of the site in the page. */
function forget() {
  sessionStorage.removeItem(SESSION)
  location.reload()
}

function begin() {
  const token = sessionStorage.getItem(SESSION)
  client.headers = token ? { [SESSION]: token } : {}
  set($('sign-in'), { hidden: Boolean(token) })
  if (token) refresh()
  else $('key').focus()
}

client.away = 'Your node does not answer, so this page may be out of date. If that lasts, tell the person who runs the node.'
onSubmit($('sign-in'), async form => {
  sessionStorage.setItem(SESSION, await call('POST', 'api/session', { key: $('key').value }))
  form.reset()
  begin()
})
$('sign-out').addEventListener('click', () => call('DELETE', 'api/session').then(forget, forget))
listenToConfirmations(() => {
  isPending = true
  return refresh()
})
listenToPauses()
addEventListener('hashchange', refresh)
begin()
