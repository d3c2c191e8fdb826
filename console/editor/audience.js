// Who is alerted about a job that is being edited, and a policy for one that nobody would hear of.

import { get, path, problemOf, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { ownApp } from '../core/place.js';
import { t } from '../core/texts.js';
import { audienceLine } from '../parts/audience.js';
import { field, link, refusal, select } from '../parts/elements.js';
import { notify } from '../parts/overlays.js';

/** @typedef {import('./draft.js').Draft} Draft */

/**
 * Returns the answer that follows the draft, and a renderer for it.
 * @param {Draft} draft
 * @param {(fields: Partial<Draft>) => void} change
 */
export function audienceOf(draft, change) {
  /** @type {Live<API.Audience>} */
  const audience = new Live(async () => {
    if (ownApp()) return { items: [] };
    const { owner, labels } = draft.spec;
    const query = { draft: 1, owner, labels: labels && [labels].flat().join(',') };
    return get(path`jobs/${draft.name || 'unnamed'}/audience`, query);
  }, ['policy']);
  /** @type {Live<Page<{ name: string }>>} */
  const channels = new Live(() => get('channels', { limit: 1000 }), ['channel']);
  const label = t`Who is alerted`;
  const line = (/** @type {Child[]} */ ...content) => h('.field', h('span', label), h('div', content));
  const draw = () => {
    if (ownApp()) return null;
    const problem = audience.problem ?? channels.problem;
    if (problem) return line(refusal(problem));
    if (!audience.value || !channels.value) return line('…');
    const after = Number(draft.spec.alerts?.after) || 1;
    const items = audience.value.items.map(item => ({ ...item, failures: Math.max(item.failures, after) }));
    if (items.length && !draft.channel) return line(audienceLine({ items }));
    if (!channels.value.items.length) return line(t`No one.`, ' ', link(t`Add a channel`, 'channel'));
    const options = [['', t`No one`], ...channels.value.items.map(({ name }) => [name])];
    /** @type {Props} */
    const props = { name: 'channel', draft: draft.channel, oninput: e => change({ channel: e.target.value }) };
    return field(label, select(props, options));
  };
  return { audience, draw };
}

/**
 * Adds the policy for the channel that was chosen. The job is saved by then, so a failure is only shown.
 * @param {Draft} draft
 */
export async function saveAudience({ name, channel }) {
  if (!channel) return;
  const spec = { channel, jobs: [name], when: ['failed', 'lost', 'not-started', 'no-node'] };
  try {
    await send('POST', 'apply', { items: [{ kind: 'policy', name: `${name}.${channel}`, version: 0, spec }] });
  } catch (error) {
    notify([t`The job was saved, but no one is alerted yet.`, refusal(problemOf(error))]);
  }
}
