// Page routing and shared state, kept current by long polling.

import { set } from '../console/draw.js'
import { call, Refusal } from './api.js'
import * as buyer from './buyer.js'
import * as datasets from './datasets.js'
import * as order from './order.js'
import * as owner from './owner.js'
import { drawFacts } from './parts.js'
import * as predict from './predict.js'
import * as session from './session.js'
import { currency, setCurrency, units } from './words.js'

const $ = id => document.getElementById(id)
const PAGES = ['sign-up', 'sign-in', 'home', 'requests', 'tables', 'buy', 'models', 'model', 'profile']
const PAUSE_MS = 1000

let state = null
let heard = null

function show(page) {
  for (const id of PAGES) set($(id), { hidden: id !== page })
}

async function draw() {
  if (!state) return
  const [, place, id] = location.hash.split('/')
  const page = place === 'models' && id ? 'model' : PAGES.slice(2).includes(place) ? place : 'home'
  const isNew = $(page).hidden
  show(page)
  for (const link of $('nav').children) set(link, { 'aria-current': link.hash === `#/${place}` ? 'page' : null })
  owner.drawRequests(state)
  if (page === 'tables') datasets.drawTables(state)
  if (page === 'buy') await order.drawOffers()
  if (page === 'models') buyer.drawOrders(state)
  if (page === 'model') await buyer.drawModel(state, id)
  if (page === 'profile') drawProfile(state)
  if (isNew) scrollTo(0, 0)
  if (page === 'profile' && isNew) await session.drawPeople()
}

function drawProfile({ me }) {
  const facts = [['Display name', me.name], ['Balance', me.money === null ? 'unknown while the market is unreachable' : units(me.money)], ['Your account', me.account], ['The market', me.market]]
  drawFacts($('facts'), facts)
}

function drawHead({ me }) {
  setCurrency(me.isEther)
  set($('currency'), { text: currency })
  set($('money'), { hidden: me.money === null, text: me.money === null ? '' : units(me.money) })
  set($('problem'), { hidden: me.problem === null, text: me.problem ?? '' })
}

/** Marks the page as out of date, and waits before the next attempt. */
async function pauseAfter(failure) {
  if (!(failure instanceof Refusal)) reportError(failure)
  const age = heard ? `This page may be out of date. Last update: ${heard.toLocaleString('en-GB')}. ` : ''
  set($('problem'), { hidden: false, text: age + failure.message })
  await new Promise(resolve => { setTimeout(resolve, PAUSE_MS) })
}

/** Polls the state until the user signs out. */
async function follow() {
  let version = -1
  for (;;) {
    try {
      state = await call('GET', `api/state?after=${version}`)
      version = state.version
      drawHead(state)
      await draw()
      heard = new Date()
    } catch (refusal) {
      if (refusal.status === 401) return begin()
      // The next answer must not wait for news.
      version = -1
      await pauseAfter(refusal)
    }
  }
}

async function begin() {
  let answer
  while (!answer) answer = await call('GET', 'api/session').catch(pauseAfter)
  const { isSignedIn, isNew, member } = answer
  set($('problem'), { hidden: true })
  set($('member'), { text: member })
  document.title = `${member} · DemoFl market`
  set($('nav'), { hidden: !isSignedIn })
  if (isSignedIn) {
    follow()
    return
  }
  state = null
  show(isNew ? 'sign-up' : 'sign-in')
  $('code').value = new URLSearchParams(location.hash.slice(1)).get('code') ?? ''
}

session.listen(begin)
datasets.listen()
order.listen()
predict.listen()
addEventListener('hashchange', draw)
addEventListener('resize', draw)
begin()
