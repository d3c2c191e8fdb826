// Secrets: set and replaced here, and never shown.

import { getAll } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { mayOnTenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { button, distance, field, heading, input, listCard } from '../parts/elements.js';
import { applyObject, deleteObject } from '../parts/objects.js';
import { ask, notify } from '../parts/overlays.js';

/** @param {API.Secret} [secret] */
const setSecret = secret =>
  ask(
    secret ? t`Replace ${secret.name}` : t`New secret`,
    () => [
      !secret && input(t`Name`, 'name', { required: true }),
      // A password input would drop the line breaks in a key.
      field(
        t`Value`,
        h('textarea.masked', { name: 'value', required: true, spellcheck: 'false', autocomplete: 'off' }),
        h('small', t`The value cannot be viewed after saving. New runs will use it.`),
      ),
      input(t`Description`, 'description', { value: secret?.spec?.description }),
    ],
    t`Save`,
    async ({ name = secret?.name ?? '', value, description }) => {
      await applyObject('secret', name, { value, description: description || undefined }, secret);
      notify(t`Saved ${name}`);
    },
  );

/** @type {View} */
export function secrets() {
  /** @type {Live<API.Secret[]>} */
  const list = new Live(() => getAll('secrets'));
  return () => [
    heading(t`Secrets`, mayOnTenant('editor') && button(t`New secret`, () => setSecret(), '.primary')),
    listCard(list, t`A secret keeps a password out of the jobs and channels that use it.`, [
      [
        t`Name`,
        ({ name, spec, status }) => [
          h('b', name),
          h('small', spec?.description),
          Boolean(status?.missing_secrets?.length) && h('small.bad', t`No value set.`),
        ],
      ],
      [t`Changed`, ({ updated, updated_by }) => [distance(updated), h('small', updated_by)], '.wide'],
      mayOnTenant('editor') && [
        '',
        secret =>
          h(
            '.row.end',
            button(t`Replace`, () => setSecret(secret)),
            button(t`Delete`, () => deleteObject('secrets', secret.name), '.destructive'),
          ),
        '.fixed',
      ],
    ]),
  ];
}
