// Policies and channels in words; pure.

import { milliseconds } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { lengthText } from '../core/time.js';

/**
 * What each kind of incident is, to follow "when".
 * @returns {Record<API.Incident['kind'], string>}
 */
const kindTexts = () => ({
  failed: t`a job fails`,
  lost: t`a run is lost`,
  'not-started': t`a job does not start`,
  overdue: t`work is overdue`,
  refused: t`a webhook or ping is rejected`,
  leftovers: t`processes of a successful run are ended`,
  'unsent-mail': t`a run's output cannot be mailed`,
  'declaration-refused': t`a job declaration is rejected`,
  late: t`a start is late`,
  'too-long': t`a run takes too long`,
  'no-node': t`a job has no eligible node`,
  'no-worker': t`an app has no worker`,
  approval: t`an approval is pending`,
  timers: t`timers fail or are late`,
  unreadable: t`a job cannot be read`,
  succeeded: t`a job succeeds`,
  killed: t`a run is killed`,
  'node-down': t`a node is down`,
  'runner-silent': t`a runner is not responding`,
  'session-lost': t`a node loses its session`,
  'clock-off': t`a clock is wrong`,
  'list-diverged': t`a member's job list is out of sync`,
  'disk-full': t`a disk is full`,
  'ends-late': t`run results are not recorded`,
  'check-failed': t`a member fails a health check`,
  'store-trouble': t`the store fails`,
  'channel-trouble': t`a channel fails`,
  'member-trouble': t`a member is unhealthy`,
  'courier-trouble': t`alerts are delayed`,
  'value-missing': t`a secret has no value`,
  restore: t`a restore is unfinished`,
  'decided-ahead': t`a clock was ahead`,
  hold: t`the cluster is on hold`,
});

/** @param {string} kind */
export const kindText = kind => kindTexts()[/** @type {API.Incident['kind']} */ (kind)] ?? kind;

/**
 * A field that may be one value or a list, as a list.
 * @param {string | string[] | undefined} value
 */
export const asList = value => [value ?? []].flat();

/**
 * @param {string} channel
 * @param {string | string[]} [to]
 */
export const addressText = (channel, to) => (to?.length ? `${channel} (${asList(to).join(', ')})` : channel);

/**
 * A policy as one sentence, and its conditions.
 * @param {Mapping} spec With the defaults of its levels filled in.
 */
export function policyTexts({ when, channel = '…', to, escalate = [], jobs, owner, labels, after, quiet, repeat }) {
  const length = (/** @type {unknown} */ duration) => lengthText(milliseconds(String(duration)));
  const known = Object.keys(kindTexts());
  const kinds = asList(when)
    .sort((one, other) => known.indexOf(one) - known.indexOf(other))
    .map(kindText);
  const cause =
    kinds.length > 3
      ? t`${kinds[0]}, or in ${kinds.length - 1} other cases`
      : kinds.reduce((text, kind) => (text ? t`${text} or ${kind}` : kind), '');
  let sentence = t`When ${cause}, notify ${addressText(channel, to)}`;
  for (const level of escalate)
    sentence = t`${sentence}; ${length(level.after)} later, ${addressText(level.channel ?? channel, level.to)}`;
  const conditions = [
    jobs && t`Only ${asList(jobs).join(', ')}`,
    owner && t`Owned by ${owner}`,
    labels && t`Labelled ${asList(labels).join(', ')}`,
    after > 1 && t`After ${after} failures in a row`,
    quiet && t`Quiet hours ${quiet}`,
    repeat && t`Repeats every ${length(repeat)}`,
  ];
  return { sentence, conditions: conditions.filter(Boolean).join(' · ') };
}

/** The domains of each chat's incoming webhooks. */
export const CHATS = {
  slack: ['slack.com'],
  teams: ['webhook.office.com', 'logic.azure.com', 'api.powerplatform.com'],
  dingtalk: ['dingtalk.com'],
  wecom: ['weixin.qq.com'],
  feishu: ['feishu.cn', 'larksuite.com'],
};

/**
 * The type of channel that an address belongs to, if its host tells.
 * @param {string} address
 */
export function chatType(address) {
  const [, host = ''] = /^https?:\/\/([^/:?#]+)/.exec(address.trim().toLowerCase()) ?? [];
  return Object.entries(CHATS).find(([, domains]) => domains.some(domain => `.${host}`.endsWith(`.${domain}`)))?.[0];
}
