// Alert policies, with a simulation of what they would have sent.

import { get, getAll, problemOf, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { choice, may } from '../core/place.js';
import { t } from '../core/texts.js';
import described from '../editor/described-objects.js';
import { objectPage } from '../editor/object-editor.js';
import { policyTexts } from '../logic/alerting.js';
import { channelErrors } from '../parts/channel-errors.js';
import { card, heading, listCard, loaded, nameLink, namesText, primaryLink } from '../parts/elements.js';
import { icon } from '../parts/states.js';

/** @param {Mapping} spec */
function policyWords(spec = {}) {
  const fields = described.policy;
  const escalate = (spec.escalate ?? []).map((/** @type {Mapping} */ level) => ({
    after: fields['escalate.*.after'].standard,
    ...level,
  }));
  const { sentence, conditions } = policyTexts({ ...spec, escalate });
  return h('p', sentence, h('small', conditions), channelErrors([spec, ...escalate].map(({ channel }) => channel)));
}

/** @param {Live<API.Simulation | null>} simulation */
const simulationCard = simulation =>
  card(
    t`In the last seven days`,
    loaded(simulation, found => {
      if (!found) return h('p.quiet', t`Choose a channel to see what it would have received.`);
      const { runs, items, unheard = [], unheard_count: count = 0 } = found;
      return [
        items.map(({ channel, alerts, messages }) =>
          h(
            'p',
            messages === 1
              ? t`${channel} would have received 1 message`
              : t`${channel} would have received ${messages} messages`,
            alerts > messages && h('small', t`Grouped from ${alerts} alerts.`),
            channelErrors([channel]),
          ),
        ),
        !items.length && h('p', t`Nothing would have been sent.`),
        h('small', t`Recent runs evaluated: ${runs}`),
        count
          ? h('p.banner', t`No failure alerts for ${namesText(unheard.slice(0, 8), count)}`)
          : h('p.line', icon('succeeded'), t`Every job is covered by a failure policy.`),
      ];
    }),
  );

/** A simulation reads many runs. */
const SIMULATION_MS = 600_000;

/** @type {View} */
export function policies() {
  /** @type {Live<API.Policy[]>} */
  const list = new Live(() => getAll('policies'));
  const simulation = new Live(() => get('policies:simulate'), [], SIMULATION_MS);
  return () => [
    heading(t`Policies`, may('editor') && primaryLink(t`New policy`, 'policy')),
    h(
      '.columns',
      listCard(list, t`A policy defines who is notified of which problems.`, [
        [t`Name`, ({ name }) => nameLink('policy', name), '.fixed'],
        [t`Rule`, ({ spec }) => policyWords(spec)],
      ]),
      simulationCard(simulation),
    ),
  ];
}

/** @type {View} */
export const policy = name =>
  objectPage(name, {
    kind: 'policy',
    plural: 'policies',
    newTitle: t`New policy`,
    firstSpec: { when: ['failed', 'lost', 'not-started'], ...(choice('channel') && { channel: choice('channel') }) },
    beside(draft) {
      /** @type {Promise<unknown> | undefined} */
      let underWay;
      const simulation = new Live(
        async () => {
          const { spec } = draft;
          // Runs one simulation at a time, and skips drafts that have changed since.
          await underWay?.catch(problemOf);
          if (spec !== draft.spec || !spec.channel) return null;
          return (underWay = send('POST', 'policies:simulate', { name: name || undefined, spec }));
        },
        [],
        SIMULATION_MS,
      );
      draft.watchers.push(simulation);
      return () => [card(t`Rule`, policyWords(draft.spec)), simulationCard(simulation)];
    },
  });
