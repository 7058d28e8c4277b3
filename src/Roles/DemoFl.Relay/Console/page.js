// Puts the page together: what the server says goes to each drawing, at most once a frame.

import { drawCurves } from './curves.js'
import { html, keyed, set } from './draw.js'
import { follow } from './feed.js'
import { drawSignInOffer, listenToJobActions } from './job-actions.js'
import { drawJobPage } from './job-page.js'
import { drawJobs, waitHeadline } from './jobs.js'
import { drawLog } from './log.js'
import { drawMap } from './map.js'
import { drawNodes } from './nodes.js'
import { drawOnline } from './online.js'
import { drawOperations, listen, remove } from './operate.js'
import { drawPlans } from './plans.js'
import { drawPlot } from './plot.js'
import { drawReasons } from './reasons.js'
import { drawRounds } from './rounds.js'
import { drawServers } from './servers.js'
import { drawSession, listenToSession, session } from './session.js'
import { taskOf } from './tasks.js'
import { drawLoad } from './traffic.js'
import { count, headline, isPlan, isProposal, openRound, REPAIR, stageOf, stepsOf, progressOf } from './words.js'

const LINKS = { live: 'live', asking: 'every 5 seconds', waiting: 'connecting', lost: 'no connection' }

/** How long something that went wrong, or was mended, stays under the heading. */
const NEWS = 15_000

/** Screen readers are told of a new heading, and not of every number in it. */
const CALM = 10_000

const $ = id => document.getElementById(id)

let state = null
let due = false
let spoken = { text: '', at: 0 }

function draw() {
  due = false
  const now = Date.now() + state.offset
  const awaited = waitHeadline(state, session.results)
  const [title, detail] = state.heard === 0 ? ['Connecting to the server', ''] : awaited ?? headline(state, now)
  const { run, link } = state
  set($('link'), { text: LINKS[link], 'data-state': link })
  set($('headline'), { text: title })
  set($('detail'), { text: link === 'lost' && state.heard > 0 ? lost(run) : detail })
  const hasTotal = Boolean(run) && !taskOf(state).isOpenEnded
  document.title = hasTotal ? `${progressOf(run).done}/${progressOf(run).total} · DemoFl` : 'DemoFl'
  drawSession(state)
  drawSignInOffer(state)
  drawStale()
  if (drawJobPage(state, session.results)) {
    set($('facts'), { hidden: true })
    return
  }
  speak(title)
  drawServers(state)
  drawPlans(state.jobs, session.results)
  set($('main'), { 'data-plan': (isPlan(run) || isProposal(run)) && (awaited && run.committed === 0 ? 'waits' : 'runs') })
  drawJobs(state.jobs, session.results, schedule)
  drawOnline(state, session.results)
  set($('run'), { hidden: !run })
  set($('progress'), { hidden: !hasTotal })
  for (const id of ['steps', 'facts']) set($(id), { hidden: !run })
  if (run) drawRun(run, now)
  else for (const id of ['privacy', 'news']) set($(id), { hidden: true })
}

/** Stands above every view, including a job's page. */
function drawStale() {
  const times = [state.link === 'lost' && state.heard, session.results && session.isStale && session.heard].filter(Boolean)
  const last = new Date(Math.min(...times)).toLocaleString('en-GB')
  set($('stale'), { text: times.length > 0 ? `This page is out of date, and keeps asking the server. Last update: ${last}.` : '' })
}

function lost(run) {
  const since = new Date(state.heard).toLocaleTimeString('en-GB')
  return `The server does not answer${run?.outcome ? ' any more' : ''}. This is how it was at ${since}.`
}

function drawRun(run, now) {
  const job = [...state.jobs.values()].find(j => j.state === 'runs')
  set($('facts'), { text: `${job ? `job ${job.number}, ${job.name} · ` : ''}${run.model}` })
  const leaders = run.leaders ? `${count(run.leaders, 'leader')}, term ${run.term}` : 'no leaders'
  set($('term'), { text: `${leaders} · run ${run.id.slice(0, 8)}` })
  set($('privacy'), { hidden: run.layout !== 'Plain', text: 'Plain: no privacy. The server sees every update.' })
  const { done, total, unit } = progressOf(run)
  set($('progress'), { 'aria-valuenow': done, 'aria-valuemax': total, 'aria-label': `${unit}s done` })
  $('progress').firstChild.style.width = `${100 * done / total}%`
  drawSteps(run)
  drawNews(now)
  drawMap(state, now)
  drawReasons(state, now)
  if (drawPlot(state, session.results)) drawCurves(state)
  drawRounds(state, now)
  drawLog(state)
  drawLoad(state)
  drawNodes(state, now, drawOperations(state) ? remove : null)
}

function drawSteps(run) {
  const stage = run.phase === 'InRound' ? stageOf(openRound(state)) : undefined
  const usual = stepsOf(taskOf(state))
  const steps = REPAIR.includes(stage) ? [{ name: 'A new leader takes over', stages: REPAIR, state: 'repair' }, ...usual] : usual
  const current = steps.findIndex(s => s.stages.includes(stage))
  keyed($('steps'), steps, s => s.name, s => html('li', {}, html('span', { 'aria-hidden': 'true' }), s.name), (item, step) => {
    const i = steps.indexOf(step)
    const done = current > i && !REPAIR.includes(stage)
    set(item, { 'aria-current': i === current ? 'step' : null, 'data-state': step.state ?? (done ? 'done' : 'next') })
    set(item.firstChild, { text: step.state ? '⟳' : done ? '✓' : usual.indexOf(step) + 1 })
  })
}

function drawNews(now) {
  const news = [...state.log.values()].filter(row => now - row.at < NEWS && ['bad', 'warning', 'mended'].includes(row.kind)).slice(-3)
  set($('news'), { hidden: news.length === 0, text: news.map(row => row.text).join('; ') })
}

function speak(title) {
  const heading = title.replace(/\d+ of \d+/, '')
  if (heading !== spoken.heading || (title !== spoken.text && Date.now() - spoken.at > CALM)) {
    spoken = { heading, text: title, at: Date.now() }
    set($('live'), { text: title })
  }
}

function schedule() {
  if (state && !due) {
    due = true
    requestAnimationFrame(draw)
  }
}

// A table that nobody sees is not drawn.
for (const details of document.querySelectorAll('details')) details.addEventListener('toggle', schedule)
listen()
listenToJobActions()
listenToSession(schedule)
follow(news => {
  state = news
  schedule()
})
addEventListener('resize', schedule)
addEventListener('hashchange', schedule)

// Time passes without news, too: who is late is late by the clock.
setInterval(schedule, 1000)
