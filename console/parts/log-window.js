// The part of a log that the browser holds. Places are offsets in bytes, which never change.

import { path, send } from '../core/api.js';

const [PAGE_BYTES, KEPT_LINES] = [32_768, 40_000];

export class LogWindow {
  /** @type {LogLine[]} */
  lines = [];
  /** The offset after the last loaded line. */
  next = 0;
  /** The length of the whole log, so far. */
  end = 0;
  isComplete = false;
  /**
   * The byte range dropped from the middle by the job's log limit.
   * @type {number[]}
   */
  missing = [];

  /** @param {string} run */
  constructor(run) {
    this.run = run;
  }

  get start() {
    return this.lines[0]?.o ?? 0;
  }

  /** Loads the lines from `offset`, or by default the last lines. */
  async jump(offset = -PAGE_BYTES) {
    ({ lines: this.lines, next: this.next } = await this.#read(offset, offset < 0 ? 4 * PAGE_BYTES : PAGE_BYTES));
  }

  async readOn() {
    const page = await this.#read(this.next, PAGE_BYTES);
    [this.lines, this.next] = [[...this.lines, ...page.lines].slice(-KEPT_LINES), page.next];
  }

  async readBack() {
    const [gap = 0, gapEnd = 0] = this.missing;
    const until = this.start > gap && this.start <= gapEnd ? gap : this.start;
    /** @type {LogLine[]} */
    let before = [];
    for (let offset = Math.max(0, until - PAGE_BYTES); offset < until; ) {
      const page = await this.#read(offset, PAGE_BYTES);
      before = before.concat(page.lines.filter(line => line.o < this.start));
      offset = page.next > offset ? page.next : until;
    }
    const all = [...before, ...this.lines];
    [this.lines, this.next] = [all.slice(0, KEPT_LINES), all[KEPT_LINES]?.o ?? this.next];
  }

  /** Catches up with a task that may print faster than anybody reads. */
  follow() {
    return this.end - this.next > 2 * PAGE_BYTES ? this.jump() : this.readOn();
  }

  /**
   * @param {number} offset
   * @param {number} limit
   * @returns {Promise<{ lines: LogLine[], next: number }>}
   */
  async #read(offset, limit) {
    const text = await send('GET', path`runs/${this.run}/log`, undefined, {
      query: { offset, limit },
      accept: 'application/x-ndjson',
    });
    const lines = JSON.parse(`[${text.trimEnd().replaceAll('\n', ',')}]`);
    const { next, end, complete, missing = [] } = lines.pop();
    [this.end, this.isComplete, this.missing] = [end, complete, missing];
    return { lines, next };
  }
}
