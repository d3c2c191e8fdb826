// The current error of a channel, for every view that names the channel.

import { get } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { address, place } from '../core/place.js';
import { sentence } from './elements.js';

/**
 * Loaded when a view first names a channel, and shared until the user leaves that view.
 * @type {Live<API.AttentionList> | undefined}
 */
let problems;

/**
 * A line for each of `channels` that is failing.
 * @param {string[]} channels
 */
export function channelErrors(channels) {
  if (!channels.length) return undefined;
  // The problems of channels are listed before those of jobs.
  if (problems?.signal !== place.visit.signal) problems = new Live(() => get('attention', { limit: 50 }));
  return problems.value?.items.map(
    ({ channel = '', what, what_coded, well_since }) =>
      !well_since &&
      channels.includes(channel) &&
      h('small.bad.said', h('a', { href: address('channel', channel) }, sentence(what_coded ?? what))),
  );
}
