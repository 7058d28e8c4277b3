// The node's connection and its running jobs, with the actions that stop them: pause, resume and leave.

import { html, keyed, set } from '../console/draw.js'
import { call } from '../pages/api.js'
import { drawFacts, drawNotes } from '../pages/parts.js'
import { ask } from './confirm.js'

const PAUSE = 'Your node ends the code of all jobs, and answers nothing until you resume it, also after a restart. '
  + 'Analysts read that it is paused. A job that needs your site waits, but only until its deadline.'
const RESUME = 'Your node answers again. Your approvals still hold, and the jobs that wait for your site continue.'
const LEAVE = 'Your node ends this job’s code, and never answers it again. You cannot undo this. '
  + 'The analyst reads that you have left, and keeps the answers that were sent.'
const EXPOSURE = ' Training may continue without your site. Comparing its sums before and after can then reveal your site’s update.'

const $ = id => document.getElementById(id)

/** The running jobs as last drawn. */
let running = []

const exposureIn = jobs => (jobs.some(job => job.mayExposeSite) ? EXPOSURE : '')

function entryOf(job) {
  const facts = html('dl', { class: 'terms' })
  drawFacts(facts, [['Job', job.number], ['Name', job.name], ['Task', job.task], ['Analyst', job.author], ['Purpose', job.purpose]])
  const name = job.number > 0 ? `job ${job.number}` : 'the job'
  const button = html('button', { type: 'button', text: `Leave ${name}` })
  const dialog = { question: `Leave ${name}?`, consequence: LEAVE + exposureIn([job]), verb: 'leave' }
  button.addEventListener('click', () => ask(dialog, () => call('POST', 'api/leave', { run: job.run })))
  return html('div', { class: 'entry' }, facts, html('p', { class: 'buttons' }, button))
}

function chipOf({ absence, isPaused }) {
  if (isPaused) return { text: 'Paused', 'data-kind': 'ask' }
  return absence ? { text: 'Not connected', 'data-kind': 'bad' } : { text: 'Connected', 'data-kind': 'good' }
}

export function drawStatus(node) {
  running = node.jobs
  set($('link'), chipOf(node))
  set($('absence'), { text: node.absence ?? 'Your node is connected to the federation’s server.' })
  set($('paused'), { hidden: !node.isPaused })
  set($('pausing'), { hidden: node.isPaused })
  set($('idle'), { hidden: running.length > 0 })
  keyed($('jobs'), running, job => job.run, entryOf, () => {})
  drawNotes($('refusals'), node.refusals)
}

export function listenToPauses() {
  $('pause').addEventListener('click', () =>
    ask({ question: 'Pause your node?', consequence: PAUSE + exposureIn(running), verb: 'pause' }, () => call('POST', 'api/pause', {})))
  $('resume').addEventListener('click', () =>
    ask({ question: 'Resume your node?', consequence: RESUME, verb: 'resume' }, () => call('POST', 'api/resume', {})))
}
