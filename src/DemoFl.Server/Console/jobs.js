// The job list: running, queued and finished jobs.

import { html, keyed, set } from './draw.js'
import { stateOf } from './plans.js'
import { count, figure, isPlan, percent, progressOf } from './words.js'

const ORDER = { runs: 0, waits: 1 }
const METRICS_SHOWN = 2

const $ = id => document.getElementById(id)

/** The numbers of at most two jobs that are selected for comparison. */
let selected = []

export const clock = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' })

export const isShare = metric => /(^| )accuracy$/.test(metric)

export const metricText = (metric, value) => (isShare(metric) ? percent(value) : figure(value))

/** The model of a training job, and the task of any other. */
export const kindOf = job => (job.task && job.task !== 'training' ? job.task : job.model ?? '')

export function progressText(job) {
  const { done, total, unit } = progressOf(job)
  return total === undefined || (job.query && !isPlan(job)) ? '' : `${done ?? '–'} of ${count(total, unit)}`
}

export function drawJobs(jobs, results, redraw) {
  const place = job => ORDER[job.state] ?? 2
  const sorted = [...jobs.values()].sort((a, b) => place(a) - place(b) || (place(a) === 2 ? b.number - a.number : a.number - b.number))
  const summaries = new Map(results?.jobs.map(job => [job.number, job]))
  const waiting = sorted.filter(j => j.state === 'waits').length
  selected = selected.filter(number => jobs.has(number))
  set($('jobs'), { hidden: jobs.size === 0 })
  set($('jobs-about'), { text: `${count(waiting, 'job')} waiting. Open a job for its results, or select two to compare.` })
  set($('compare'), { hidden: selected.length < 2, href: `#job=${selected}`, text: `Compare jobs ${selected.join(' and ')}` })
  keyed($('job-list'), sorted, j => j.number, job => makeRow(job, redraw), (row, job) => drawRow(row, job, summaries.get(job.number)))
}

function makeRow({ number }, redraw) {
  const box = html('input', { type: 'checkbox', 'aria-label': `Select job ${number}` })
  box.addEventListener('change', () => {
    selected = box.checked ? [...selected.slice(-1), number] : selected.filter(other => other !== number)
    redraw()
  })
  const name = html('th', { scope: 'row' }, box, html('a', { href: `#job=${number}` }))
  return html('tr', {}, name, html('td'), html('td', {}, html('b'), html('span')), html('td'), html('td'), html('td'), html('td'))
}

function drawRow(row, job, summary) {
  const [name, kind, state, progress, metrics, author, when] = row.children
  const shown = stateOf(job, summary)
  const reason = summary?.waiting || (shown === 'done' ? '' : job.reason)
  const measured = Object.entries(summary?.metrics ?? {}).slice(0, METRICS_SHOWN)
  set(row, { 'data-state': shown, 'aria-current': job.state === 'runs' ? 'true' : null })
  name.firstChild.checked = selected.includes(job.number)
  set(name.lastChild, { text: `${job.number} ${job.name}` })
  set(kind, { text: kindOf(job) })
  set(state.firstChild, { text: shown })
  set(state.lastChild, { text: reason ? `: ${reason}` : '' })
  set(progress, { text: progressText(job) })
  set(metrics, { text: measured.map(([metric, value]) => `${metric} ${metricText(metric, value)}`).join('\n') })
  set(author, { text: summary?.author ?? '' })
  set(when, { text: job.ended ? `ended ${clock.format(job.ended)}` : `submitted ${clock.format(job.submitted)}` })
}
