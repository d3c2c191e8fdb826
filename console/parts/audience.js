// Who is notified if a job fails.

import { h } from '../core/dom.js';
import { address } from '../core/place.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';
import { addressText } from '../logic/alerting.js';
import { link } from './elements.js';

/** @param {API.Audience} audience */
export function audienceLine({ items }) {
  const told = (/** @type {API.AudienceItem} */ { policy, channel, to, after_ms: delay, failures }) => {
    const who = addressText(channel, to);
    const when = delay ? t`${who} after ${lengthText(delay)}` : failures > 1 ? who : t`${who} immediately`;
    return link(failures > 1 ? t`${when}, on ${failures} or more failures in a row` : when, 'policy', policy);
  };
  return items.length
    ? items.map((item, index) => [index > 0 && ' · ', told(item)])
    : h('a.held', { href: address('channels') }, t`No one is notified`);
}
