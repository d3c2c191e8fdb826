// All tabs share one feed, since a browser opens only six connections to a server. The tab that holds a lock reads it
// and broadcasts the events.

import { get, url } from './api.js';
import { redraw } from './dom.js';
import { place, tenant } from './place.js';
import { now } from './time.js';

/** The master sends an event or heartbeat every five seconds. */
const SILENCE_MS = 12_000;
const name = `rota-feed ${document.documentElement.dataset.prefix}`;
const tabs = new BroadcastChannel(name);
const listeners = new EventTarget();

/** `lostAt`: when the connection was lost, or 0 while connected. */
export const feed = { lostAt: 0 };

/**
 * Calls `listener` for this tenant's events of one kind. The kind `gap` says that anything may have changed.
 * @param {string} kind
 * @param {(object: any) => unknown} listener
 */
export function listen(kind, listener, signal = place.visit.signal) {
  listeners.addEventListener(kind, event => listener(/** @type {CustomEvent} */ (event).detail), { signal });
}

/** Reloads all data on the page. */
export const refresh = () => listeners.dispatchEvent(new Event('gap'));

/** @param {FeedEvent[] | null} events `null`: the connection is lost. */
function receive(events) {
  feed.lostAt = events ? 0 : feed.lostAt || now();
  for (const { kind, object } of events ?? []) {
    if (kind && (object.tenant ?? tenant()) === tenant())
      listeners.dispatchEvent(new CustomEvent(kind, { detail: object }));
  }
  redraw();
}

/** @param {FeedEvent[] | null} events */
function tell(events) {
  tabs.postMessage(events);
  receive(events);
}

/**
 * Reads the feed from now on, until it breaks.
 * @param {AbortController} connection
 */
async function read(connection) {
  const watch = () => setTimeout(() => connection.abort(), SILENCE_MS);
  let watchdog = watch();
  const { rev } = await get('jobs', { limit: 1, fields: 'name', tenant: '' });
  const open = (/** @type {string} */ topics) =>
    fetch(url('events', { topics, since: rev, tenant: '' }), { signal: connection.signal });
  let answer = await open('jobs,calendars,nodes,runs,skips');
  // Nodes of an old release publish no run events; views fall back on polling.
  if (answer.status === 409) answer = await open('jobs,calendars,nodes');
  if (!answer.ok || !answer.body) return;
  tell([{ kind: 'gap', object: {} }]);
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = '', chunk; !(chunk = await reader.read()).done; ) {
    clearTimeout(watchdog);
    watchdog = watch();
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop() ?? '';
    tell(lines.filter(Boolean).map(line => JSON.parse(line)));
  }
}

/** Takes part in the feed for as long as the page is open. */
export function connect() {
  tabs.onmessage = message => receive(message.data);
  document.addEventListener('visibilitychange', () => document.hidden || refresh());
  navigator.locks.request(name, async () => {
    for (;;) {
      const connection = new AbortController();
      await read(connection).catch(() => connection.abort());
      tell(null);
      await new Promise(resolve => setTimeout(resolve, 1000));
    }
  });
}
