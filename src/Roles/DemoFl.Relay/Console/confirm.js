// The dialog that asks before a change.

import { set } from './draw.js'

const $ = id => document.getElementById(id)

/** Calls `proceed` only if the user agrees. "No" comes first in the dialog, so it has the focus. */
export function askFirst(question, proceed) {
  set($('question'), { text: question })
  $('no').onclick = () => $('sure').close()
  $('yes').onclick = () => {
    $('sure').close()
    proceed()
  }
  $('sure').showModal()
}
