// Modal dialogs, one at a time, and toast notices.

import { Problem, problemOf } from '../core/api.js';
import { draw, h, redraw } from '../core/dom.js';
import { refresh } from '../core/feed.js';
import { t } from '../core/texts.js';
import { button, refusal } from './elements.js';

/** @typedef {(values: Record<string, string>) => unknown} Answer */
/**
 * @type {{ key: number, title: string, content: () => Child, verb?: string, answer?: Answer, problem?: Problem } |
 *   undefined}
 */
let question;
/** @type {Set<{ key: number, content: Child, undo?: () => unknown }>} */
const notices = new Set();
let count = 0;

/**
 * Opens a dialog. `answer` gets the values of its form; if the master refuses them, the dialog says why and stays.
 * @param {string} title
 * @param {() => Child} content
 * @param {string} [verb]
 * @param {Answer} [answer]
 */
export function ask(title, content, verb, answer) {
  dismiss();
  question = { key: ++count, title, content, verb, answer };
  draw();
}

/** Closes the dialog, which gives the focus back. */
export function dismiss() {
  document.querySelector('dialog')?.close();
  question = undefined;
}

/**
 * Replaces the current notice. One with an undo action does not time out.
 * @param {Child} content
 * @param {() => unknown} [undo]
 */
export function notify(content, undo) {
  const notice = { key: ++count, content, undo };
  notices.clear();
  notices.add(notice);
  if (!undo) setTimeout(() => notices.delete(notice), 10_000);
  redraw();
}

/** Runs the current notice's undo action. */
export function undoLast() {
  const [notice] = notices;
  notices.clear();
  return notice?.undo?.();
}

/**
 * Shows a secret that the master returns only once.
 * @param {string} title
 * @param {string} secret
 * @param {Child} [note]
 */
export function reveal(title, secret, note) {
  ask(
    title,
    () => [h('p', t`Copy this now. It will not be shown again.`), h('pre', secret), note],
    t`Copy`,
    () => navigator.clipboard.writeText(secret),
  );
}

/** @param {NonNullable<typeof question>} asked */
function dialog(asked) {
  const close = () => question === asked && dismiss();
  const onsubmit = async (/** @type {any} */ event) => {
    try {
      await asked.answer?.(/** @type {Mapping} */ (Object.fromEntries(new FormData(event.target))));
      close();
      refresh();
    } catch (error) {
      asked.problem = problemOf(error);
    }
  };
  return h(
    'dialog',
    {
      key: asked.key,
      'aria-label': asked.title,
      mounted: (/** @type {any} */ node) => node.showModal(),
      onclose: close,
    },
    h(
      'form.stack',
      { onsubmit },
      h('h2', asked.title),
      asked.content(),
      asked.problem && refusal(asked.problem),
      h(
        '.row',
        asked.verb && h('button.primary', asked.verb),
        button(asked.verb && asked.verb !== t`Copy` ? t`Cancel` : t`Close`, close),
      ),
    ),
  );
}

export const overlays = () => [
  question && dialog(question),
  h(
    '.notices',
    { role: 'status' },
    [...notices].map(({ key, content, undo }) =>
      h(
        '.row',
        { key },
        h('span', content),
        undo && button(t`Undo`, undoLast),
        button('×', () => notices.clear(), '.plain', { 'aria-label': t`Close` }),
      ),
    ),
  ),
];

// Shows API errors that no view handled.
addEventListener('unhandledrejection', event => {
  if (!(event.reason instanceof Problem)) return;
  event.preventDefault();
  notify(refusal(event.reason));
});
