// The dialog in which a steward confirms an action.

import { set } from '../console/draw.js'
import { onSubmit } from '../pages/api.js'

const $ = id => document.getElementById(id)

/** Carries out the action that the dialog asks about. It gets the note for the analyst. */
let intended = null

export function ask({ question, consequence, verb, takesNote = false }, act) {
  intended = act
  $('decide').reset()
  set($('decide').querySelector('.wrong'), { text: '' })
  set($('question'), { text: question })
  set($('consequence'), { text: consequence })
  set($('note-field'), { hidden: !takesNote })
  set($('yes'), { text: `Yes, ${verb}` })
  $('confirm').showModal()
}

export function listenToConfirmations(refresh) {
  $('cancel').addEventListener('click', () => $('confirm').close())
  onSubmit($('decide'), async () => {
    await intended($('note').value.trim()).finally(refresh)
    $('confirm').close()
    $('title').focus()
  })
}
