// Signing up, in and out.

import { html, set } from '../console/draw.js'
import { call, onSubmit, Refusal, tell } from './api.js'
import { discard } from './datasets.js'

const $ = id => document.getElementById(id)

/** Runs a WebAuthn registration or authentication with options from the server. */
async function passkey(prepare, how, finish) {
  const options = await call('POST', prepare)
  let credential
  try {
    credential = how === 'create'
      ? await navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) })
      : await navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) })
  } catch {
    throw new Refusal('The browser gave no passkey.', 0)
  }
  await call('POST', finish, { credential: JSON.stringify(credential) })
}

export async function drawPeople() {
  const people = await call('GET', 'api/people')
  $('people').replaceChildren(...people.map(({ id, name, isYou }) => {
    const remove = html('button', { type: 'button', text: 'Remove', 'aria-label': `Remove ${name}`, hidden: isYou })
    remove.addEventListener('click', () => tell($('people-form'), () => call('DELETE', `api/people/${id}`).then(drawPeople)))
    return html('li', { class: 'head' }, isYou ? `${name} (you)` : name, remove)
  }))
}

/** @param begin Called after a successful sign-in. */
export function listen(begin) {
  onSubmit($('sign-up-form'), async () => {
    await call('POST', 'api/people', { name: $('new-name').value, password: $('new-password').value, code: $('code').value })
    history.replaceState(null, '', '#/')
    await begin()
  })
  onSubmit($('sign-in-form'), async form => {
    await call('POST', 'api/session', { name: $('name').value, password: $('password').value })
    form.reset()
    await begin()
  })
  $('use-passkey').addEventListener('click', () => tell($('sign-in-form'), async () => {
    await passkey('api/session/passkey/options', 'get', 'api/session/passkey')
    await begin()
  }))
  $('add-passkey').addEventListener('click', async () => {
    try {
      await passkey('api/passkeys/options', 'create', 'api/passkeys')
      set($('profile-said'), { text: 'The next time, choose “Use a passkey”.' })
    } catch (refusal) {
      set($('profile-said'), { text: refusal.message })
    }
  })
  $('sign-out').addEventListener('click', async () => {
    try {
      // Deleting an upload needs the session.
      await discard()
      await call('DELETE', 'api/session')
      location.reload()
    } catch (refusal) {
      set($('profile-said'), { text: `You are still signed in. ${refusal.message}` })
    }
  })
  onSubmit($('people-form'), async form => {
    await call('POST', 'api/people', { name: $('colleague').value, password: $('colleague-password').value, code: null })
    set($('profile-said'), { text: `${$('colleague').value} can sign in now.` })
    form.reset()
    await drawPeople()
  })
  onSubmit($('password-form'), async form => {
    set($('password-said'), { text: '' })
    await call('PUT', 'api/session/password', { current: $('current-password').value, password: $('next-password').value })
    set($('password-said'), { text: 'Your password is changed, and your other sessions are signed out.' })
    form.reset()
  })
}
