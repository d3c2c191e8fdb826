// An API response that refreshes itself while its view is open.

import { problemOf } from './api.js';
import { redraw } from './dom.js';
import { listen } from './feed.js';
import { place } from './place.js';

const BURST_MS = 30;

/** @template Value */
export class Live {
  /**
   * The last response, which is kept while the master is unreachable.
   * @type {Value | undefined}
   */
  value;
  /** @type {import('./api.js').Problem | undefined} */
  problem;
  #timer = 0;
  #turn = 0;
  #isAsking = false;
  /** Requests in flight, including superseded ones. */
  #requestCount = 0;
  #isOutdated = false;
  #restsUntil = 0;

  /**
   * @param {() => Promise<Value>} load
   * @param {string[]} kinds The events that trigger a reload.
   * @param {number} everyMs The polling interval.
   */
  constructor(load, kinds = [], everyMs = 30_000, signal = place.visit.signal) {
    this.load = load;
    this.everyMs = everyMs;
    this.signal = signal;
    for (const kind of [...kinds, 'gap']) listen(kind, () => this.#outdate(), signal);
    this.reload();
  }

  /** Reloads, and ignores any response still in flight. */
  reload(delayMs = 0) {
    clearTimeout(this.#timer);
    const turn = ++this.#turn;
    this.#isAsking = false;
    this.#timer = setTimeout(() => this.#ask(turn), delayMs);
  }

  /** Like `reload`, but sends the request before rendering, unless one is already in flight. */
  reloadAtOnce() {
    if (this.#requestCount) return this.reload(BURST_MS);
    clearTimeout(this.#timer);
    this.#ask(++this.#turn);
  }

  #outdate() {
    if (!this.#isAsking && !this.#isOutdated) this.reload(this.#restsUntil - performance.now());
    this.#isOutdated = true;
  }

  /** @param {number} turn */
  async #ask(turn) {
    this.#isOutdated = false;
    if (this.signal.aborted || (document.hidden && this.value)) return;
    const start = performance.now();
    this.#isAsking = true;
    this.#requestCount++;
    const outcome = await this.load().then(
      value => ({ value, problem: undefined }),
      error => ({ problem: problemOf(error) }),
    );
    this.#requestCount--;
    if (turn !== this.#turn) return;
    Object.assign(this, outcome);
    // However many events come, one page takes a fifth of a master's time at most.
    const rest = Math.min(10_000, Math.max(200, 4 * (performance.now() - start)));
    this.#restsUntil = performance.now() + rest;
    this.reload(this.#isOutdated ? rest : this.problem?.status === 503 ? 2000 : this.everyMs);
    redraw();
  }
}
