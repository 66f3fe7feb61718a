// A form and its answer. The answer is shown only under its own question, and says when it is old.

import { h } from "./dom.js";
import { stamp } from "./store.js";

/** @typedef {Record<string, string>} Fields */
/**
 * Without data and without an error, it is still awaited.
 * @typedef {{question: string, isOld: () => boolean, data?: any, error?: any}} Answer
 */

/**
 * The forms by the address of their view, so that going back restores the question with its answer.
 * @type {Map<string, {typed: Fields, answer?: Answer}>}
 */
const forms = new Map();

/**
 * @param {(typed: Fields) => Fields} complete returns the question, given what the user has typed
 * @param {(fields: Fields) => Promise<unknown>} send
 * @param {() => void} redraw
 * @param {(fields: Fields) => void} [turn] puts the question into the address
 * @returns the values of the fields, their answer if there is one, and the form's props
 */
export function inquiry(complete, send, redraw, turn) {
  const form = forms.get(location.hash) ?? { typed: {} };
  const fields = complete(form.typed);
  forms.set(location.hash, form);

  // The form moves with the address, or the earlier address would show the later question.
  function publish() {
    forms.delete(location.hash);
    turn?.(complete(form.typed));
    forms.set(location.hash, form);
    redraw();
  }

  /** @param {{target: HTMLInputElement}} event */
  function oninput({ target }) {
    form.typed[target.name] = target.value;
    publish();
  }

  /** @param {Event} event */
  async function onsubmit(event) {
    const asked = complete(form.typed);
    /** @type {Answer} */
    const answer = { question: JSON.stringify(asked), isOld: stamp() };
    event.preventDefault();
    form.answer = answer;
    publish();
    try {
      answer.data = await send(asked);
    } catch (error) {
      answer.error = error;
    }
    redraw();
  }

  const answer = form.answer?.question === JSON.stringify(fields) ? form.answer : undefined;
  return { fields, answer, props: { oninput, onsubmit } };
}

/** @param {Answer} answer */
export const ageNote = (answer) =>
  answer.isOld() && h("span", { class: "old" }, "Old answer: the cluster may have changed since.");
