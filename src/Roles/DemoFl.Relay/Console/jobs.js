// The job list: running, queued and finished jobs.

import { html, keyed, set } from './draw.js'
import { actionButton } from './job-actions.js'
import { awaitedOwners, stateOf } from './plans.js'
import { lacksCoordinator } from './servers.js'
import { count, figure, isPlan, isProposal, percent, progressOf, sentence } from './words.js'

const ORDER = { runs: 0, waits: 1 }
const FINISHED = 2
const METRICS_SHOWN = 2

const $ = id => document.getElementById(id)

/** The numbers of at most two jobs that are selected for comparison. */
let selected = []

export const clock = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' })

export const isShare = metric => /(^| )accuracy$/.test(metric)

export const metricText = (metric, value) => (isShare(metric) ? percent(value) : figure(value))

/** The model of a training job, and the task of any other. */
export function kindOf(job) {
  if (isProposal(job)) return 'proposal of a project'
  return job.task && job.task !== 'training' ? job.task : job.model ?? ''
}

/** A job that succeeded has no rounds left, even if it converged or stopped early. The number of calls has only a limit. */
export function progressText(job) {
  const { done, total, unit } = progressOf(job)
  if (job.task === 'functions') return unit === 'call' ? count(done, unit) : ''
  if (total === undefined || (job.query && !isPlan(job))) return ''
  if (job.state === 'done' && !isPlan(job)) return done === undefined ? '' : count(done, unit)
  return `${done ?? '–'} of ${count(total, unit)}`
}

/** The heading and the line under it while the running or next job waits; otherwise null. The line is the one in `demofl job list`. */
export function waitHeadline(state, results) {
  if (lacksCoordinator(state.servers) || state.busy || state.run?.holding || state.run?.outcome) return null
  const jobs = [...state.jobs.values()]
  const current = jobs.find(job => job.state === 'runs') ?? jobs.find(job => job.state === 'waits')
  const summary = results?.jobs.find(job => job.number === current?.number)
  if (!summary?.waiting) return null
  if (isProposal(current)) return [`The proposed project ${summary.project} waits for its owners`, sentence(summary.waiting)]
  const owners = awaitedOwners(summary.plan).length
  return [`Job ${summary.number} waits${owners > 0 ? ` for ${count(owners, 'owner')}` : ''}`, sentence(summary.waiting)]
}

/** Unfinished jobs are in the queue's order, and finished ones have the newest first. */
function byState(a, b) {
  const place = job => ORDER[job.state] ?? FINISHED
  if (place(a) !== place(b)) return place(a) - place(b)
  return place(a) === FINISHED ? b.number - a.number : a.number - b.number
}

export function drawJobs(jobs, results, redraw) {
  const summaries = new Map(results?.jobs.map(job => [job.number, job]))
  const isOwn = job => Boolean(results?.user) && summaries.get(job.number)?.author === results.user
  const sorted = [...jobs.values()].sort((a, b) => isOwn(b) - isOwn(a) || byState(a, b))
  const hasActions = [...summaries.values()].some(summary => summary.actions.length > 0)
  const waiting = sorted.filter(job => stateOf(job, summaries.get(job.number)) === 'waits').length
  selected = selected.filter(number => jobs.has(number))
  set($('jobs'), { hidden: jobs.size === 0 })
  set($('jobs-about'), { text: `${count(waiting, 'job')} waiting. Open a job for its results, or select two to compare.` })
  set($('compare'), { hidden: selected.length < 2, href: `#job=${selected}`, text: `Compare jobs ${selected.join(' and ')}` })
  set($('actions-title'), { hidden: !hasActions })
  const update = (row, job) => drawRow(row, job, summaries.get(job.number), hasActions)
  keyed($('job-list'), sorted, job => `${job.number} ${job.submitted}`, job => makeRow(job, redraw), update)
}

function makeRow({ number }, redraw) {
  const box = html('input', { type: 'checkbox', 'aria-label': `Select job ${number}` })
  box.addEventListener('change', () => {
    selected = box.checked ? [...selected.slice(-1), number] : selected.filter(other => other !== number)
    redraw()
  })
  const name = html('th', { scope: 'row' }, box, html('a', { href: `#job=${number}` }))
  const state = html('td', {}, html('b'), html('span'))
  return html('tr', {}, name, html('td'), state, html('td'), html('td'), html('td'), html('td'), html('td'))
}

function drawRow(row, job, summary, hasActions) {
  const [name, kind, state, progress, metrics, author, when, actions] = row.children
  const shown = stateOf(job, summary)
  const { done, total } = progressOf(job)
  const hasEndedEarly = !job.query && done < total
  const reason = summary?.waiting || (shown !== 'done' || hasEndedEarly ? job.reason : '')
  const measured = Object.entries(summary?.metrics ?? {}).slice(0, METRICS_SHOWN)
  set(row, { 'data-state': shown, 'aria-current': job.state === 'runs' ? 'true' : null })
  name.firstChild.checked = selected.includes(job.number)
  set(name.lastChild, { text: `${job.number} ${job.name}` })
  set(kind, { text: kindOf(job) + (summary?.project && !isProposal(job) ? ` in the project ${summary.project}` : '') })
  set(state.firstChild, { text: shown })
  set(state.lastChild, { text: reason ? `: ${reason}` : '' })
  set(progress, { text: progressText(job) })
  set(metrics, { text: measured.map(([metric, value]) => `${metric} ${metricText(metric, value)}`).join('\n') })
  set(author, { text: summary?.author ?? '' })
  set(when, { text: job.ended ? `ended ${clock.format(job.ended)}` : `submitted ${clock.format(job.submitted)}` })
  set(actions, { hidden: !hasActions })
  keyed(actions, summary?.actions ?? [], action => action, action => actionButton(job, action), () => {})
}
