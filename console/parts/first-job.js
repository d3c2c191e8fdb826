// Buttons and the empty state for creating jobs.

import { h } from '../core/dom.js';
import { may } from '../core/place.js';
import { t } from '../core/texts.js';
import { empty, linkButton, primaryLink } from './elements.js';

export const adders = () =>
  may('editor') && [linkButton(t`Import a crontab`, 'import'), primaryLink(t`New job`, 'edit')];

export const firstSteps = () => h('.card', empty(h('h2', t`There are no jobs yet.`), h('.row', adders())));
