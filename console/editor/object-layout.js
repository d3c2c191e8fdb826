// The labels and places of the fields of channels, policies, templates and pools. `described-objects.js` has all else.

import { t } from '../core/texts.js';
import { zoneNames } from '../core/time.js';
import { kindText } from '../logic/alerting.js';
import described from './described-objects.js';
import { completed } from './fields.js';
import { templateParts } from './layout.js';

/** @typedef {import('./layout.js').Placed} Placed */
/** @typedef {{ main: Placed[], folds: [title: string, fields: Placed[]][] }} Layout */

/** @type {Record<string, () => Layout>} */
export const objectLayouts = {
  channel: () => ({
    main: [
      ['type', t`Type`],
      ['url', t`URL`],
      ['secret', t`Password or key`],
      ['to', t`Recipients`],
    ],
    folds: [
      [
        t`More`,
        [
          ['user', t`User`],
          ['from', t`Sender`],
          ['template_code', t`Provider template`],
          ['variables', t`Provider template variables`],
          ['description', t`Description`],
          ['language', t`Message language`],
          ['rate', t`Requests per minute`],
          ['keep', t`Keep messages for`],
          ['authorities', t`CA certificate file`],
          ['starttls', t`Encrypt the connection`],
          ['receipts', t`Delivery receipt URL`],
          ['replicas', t`Additional URLs`],
        ],
      ],
      [
        t`Request and response`,
        [
          ['method', t`Method`],
          ['encoding', t`Encoding`],
          ['headers', t`Headers`],
          ['body', t`Body`, { form: 'code' }],
          ['success', t`Success response`],
          ['later', t`Retryable response`],
          ['id', t`Message ID path in the response`],
        ],
      ],
    ],
  }),
  policy: () => ({
    main: [
      ['channel', t`Channel`, { names: 'channels' }],
      ['to', t`Recipients`],
      ['jobs', t`Jobs`, { names: 'jobs' }],
      ['after', t`Failures in a row`],
      ['escalate', t`Escalation`, { form: 'rows' }],
      ['escalate.*.after', t`Escalate after`],
      ['escalate.*.channel', t`Channel`, { names: 'channels' }],
      ['escalate.*.to', t`Recipients`],
    ],
    folds: [
      [
        t`When`,
        [
          ['when', t`Notify when`, { form: 'ticks', wordText: kindText }],
          ['longer_than', t`Long run threshold`],
          ['late_by', t`Late start threshold`],
          ['owner', t`Owner`],
          ['labels', t`Labels`],
        ],
      ],
      [
        t`Quiet hours and reminders`,
        [
          ['quiet', t`Quiet hours`],
          ['time_zone', t`Time zone`, { words: zoneNames() }],
          ['group', t`Group alerts for`],
          ['repeat', t`Remind every`],
        ],
      ],
      [
        t`Message content`,
        [
          ['description', t`Description`],
          ['output', t`Include last log lines`],
          ['template', t`Template`, { names: 'templates' }],
          ...templateParts('template.'),
        ],
      ],
      [t`In English`, templateParts('template.languages.en.')],
      [t`In Chinese`, templateParts('template.languages.zh.')],
    ],
  }),
  template: () => ({
    main: templateParts('').slice(0, 2),
    folds: [
      [t`More`, templateParts('').slice(2)],
      [t`In English`, templateParts('languages.en.')],
      [t`In Chinese`, templateParts('languages.zh.')],
    ],
  }),
  pool: () => ({
    main: [
      ['limit', t`Concurrent runs`],
      ['rate', t`Start rate limit`],
      ['description', t`Description`],
    ],
    folds: [],
  }),
};

/**
 * The form for `spec`. Fields that its type requires are always visible; unsupported ones are hidden unless set.
 * @param {string} kind
 * @param {Mapping} spec
 */
export function objectForm(kind, spec) {
  const fields = described[kind];
  const { main, folds } = objectLayouts[kind]();
  const applies = (/** @type {Placed} */ [name]) =>
    name in spec || (typeof spec[name.split('.')[0]] !== 'string' && (fields[name].types?.includes(spec.type) ?? true));
  const isNeeded = (/** @type {Placed} */ [name]) => Boolean(fields[name].neededBy?.includes(spec.type));
  const complete = (/** @type {Placed[]} */ list) => completed(list.filter(applies), fields);
  return {
    main: complete([...main, ...folds.flatMap(([, list]) => list.filter(isNeeded))]),
    folds: folds.map(([title, list]) => ({ title, fields: complete(list.filter(placed => !isNeeded(placed))) })),
  };
}
