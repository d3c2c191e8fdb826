// A virtualised log viewer. Only visible lines are in the DOM, and searches run on the master.

import { get, path, problemOf, url } from '../core/api.js';
import { draw, h } from '../core/dom.js';
import { address, place } from '../core/place.js';
import { t } from '../core/texts.js';
import { wall } from '../core/time.js';
import { button, card, empty, refusal } from './elements.js';
import { groupTitle, pieces, unfolded } from './log-text.js';
import { LogWindow } from './log-window.js';

/** As in the style sheet. */
const LINE_PX = 22;
const [DRAWN_LINES, MARGIN_LINES, POLL_MS] = [70, 400, 300];

export class Log {
  /** @type {HTMLElement} */
  #box = document.createElement('div');
  /** @type {LogLine[]} */
  #rows = [];
  #top = 0;
  #folded = new Set();
  #search = { text: '', hits: /** @type {LogLine[]} */ ([]), count: 0, index: -1 };
  /** @type {import('../core/api.js').Problem | undefined} */
  #problem;
  #work = Promise.resolve();
  #waiting = 0;

  /**
   * @param {string} run
   * @param {boolean} follows Whether to stay at the end.
   * @param {number} [marked] The offset of a line to show.
   */
  constructor(run, follows, marked) {
    this.held = new LogWindow(run);
    this.follows = follows;
    this.marked = marked;
  }

  /** A short log is drawn whole on a narrow screen, so that its lines can wrap. */
  get #wraps() {
    return innerWidth < 700 && this.#rows.length <= MARGIN_LINES && !this.held.start && this.held.next >= this.held.end;
  }

  /**
   * The scroll position of a wrapped log, when following it or jumping to the marked line.
   * @param {boolean} hasTarget
   */
  #wrappedTop(hasTarget) {
    /** @type {HTMLElement | null} */
    const marked = this.#box.querySelector('[aria-current]');
    return this.follows ? this.#box.scrollHeight : hasTarget ? (marked?.offsetTop ?? 0) : this.#box.scrollTop;
  }

  /** @param {HTMLElement} box */
  async #open(box) {
    this.#box = box;
    await (this.marked === undefined && this.follows ? this.#toEnd() : this.#show(this.marked ?? 0));
    // Polls, since streaming would occupy one of the browser's six connections.
    for (const { signal } = place.visit; box.isConnected && !signal.aborted && this.#problem?.status !== 404; ) {
      if (!document.hidden) this.#extend(true);
      await new Promise(resolve => setTimeout(resolve, this.#problem ? 10 * POLL_MS : POLL_MS));
    }
  }

  /**
   * Applies changes to the loaded lines one at a time, keeping the top line in place.
   * @param {() => unknown} change
   * @param {number} [target]
   */
  #change(change, target) {
    this.#waiting++;
    return (this.#work = this.#work
      .then(change)
      .then(() => undefined, problemOf)
      .then(problem => {
        this.#waiting--;
        // The scroll event of the last line that was followed may have come in between.
        if (target !== undefined) this.follows = false;
        const { scrollTop } = this.#box;
        const anchor = target ?? this.#rows[Math.floor(scrollTop / LINE_PX)]?.o ?? 0;
        [this.#problem, this.#rows] = [problem, unfolded(this.held.lines, this.#folded)];
        const index = this.follows ? this.#rows.length : this.#rows.findIndex(line => line.o >= anchor);
        draw();
        const wanted = this.#wraps
          ? target === 0
            ? 0
            : this.#wrappedTop(target !== undefined)
          : index * LINE_PX + (target === undefined ? scrollTop % LINE_PX : -3 * LINE_PX);
        if (wanted !== scrollTop) this.#box.scrollTop = wanted;
        this.#top = Math.floor(this.#box.scrollTop / LINE_PX);
        draw();
      }));
  }

  /** @param {number} offset */
  #show(offset) {
    this.follows = false;
    this.#folded.clear();
    const isHeld = offset >= this.held.start && offset < this.held.next;
    return this.#change(() => isHeld || this.held.jump(Math.max(0, offset - 500)), offset);
  }

  #toEnd() {
    this.follows = true;
    return this.#change(() => this.held.jump());
  }

  /** Reads more where the reader comes near an edge. */
  #extend(looksForNew = false) {
    const { held } = this;
    if (this.#waiting) return;
    const hasMore = held.next < held.end || (looksForNew && !held.isComplete);
    if (hasMore && this.#top > this.#rows.length - MARGIN_LINES)
      this.#change(() => (this.follows ? held.follow() : held.readOn()));
    if (!this.follows && held.start > 0 && this.#top < MARGIN_LINES) this.#change(() => held.readBack());
  }

  #scrolled() {
    const { scrollTop, scrollHeight, clientHeight } = this.#box;
    this.#top = Math.floor(scrollTop / LINE_PX);
    this.follows =
      scrollHeight - scrollTop - clientHeight < LINE_PX && (this.follows || this.held.next >= this.held.end);
    this.#extend();
  }

  /**
   * @param {string} text
   * @param {number} step
   */
  async #find(text, step) {
    if (text !== this.#search.text || !this.#search.count) {
      const found =
        text && (await get(path`runs/${this.held.run}/log:search`, { q: text, letters: 'any', limit: 1000 }));
      this.#search = { hits: [], count: 0, ...found, text, index: -1 };
    }
    const search = this.#search;
    if (!search.count) return;
    search.index = (search.index + step + search.hits.length) % search.hits.length;
    await this.#show((this.marked = search.hits[search.index].o));
  }

  /** @param {LogLine} line */
  #line(line) {
    const [title, href] = [groupTitle(line), address('run', this.held.run, { line: line.o })];
    const fold = () => this.#change(() => this.#folded.delete(line.o) || this.#folded.add(line.o));
    const [gap, gapEnd] = this.held.missing;
    return h(
      `.${line.s}`,
      { key: line.o, 'aria-current': line.o === this.marked, 'data-gap': gap < gapEnd && line.o === gapEnd },
      h('a', { href, title: t`Link to this line`, tabindex: line.o === this.marked ? 0 : -1 }, wall(line.t).slice(11)),
      title
        ? button(title, fold, '.plain', { 'aria-expanded': String(!this.#folded.has(line.o)) })
        : pieces(line.l).map(({ text, look }) => h(`span${look}`, text)),
    );
  }

  draw() {
    const [{ held }, search, first] = [this, this.#search, Math.max(0, this.#top - 10)];
    const [gap, gapEnd] = held.missing;
    const onkeydown = (/** @type {any} */ event) => {
      if (event.key !== 'Enter') return;
      event.preventDefault();
      return this.#find(event.target.value, event.shiftKey ? -1 : 1);
    };
    return card(
      t`Log`,
      [
        this.#problem && refusal(this.#problem),
        gap < gapEnd &&
          h('p.held', t`${gapEnd - gap} bytes in the middle were dropped: the log is longer than keep.log allows.`),
        h(
          '.log',
          {
            tabindex: 0,
            role: 'group',
            'aria-label': t`Log`,
            mounted: this.#open.bind(this),
            onscroll: () => this.#scrolled(),
          },
          this.#wraps
            ? h(
                '.lines.wrapped',
                this.#rows.map(line => this.#line(line)),
              )
            : h(
                '.lines',
                { style: { height: `${this.#rows.length * LINE_PX}px`, 'padding-top': `${first * LINE_PX}px` } },
                this.#rows.slice(first, first + DRAWN_LINES).map(line => this.#line(line)),
              ),
          !held.end &&
            !this.#problem &&
            empty(held.isComplete ? t`No output.` : t`No output yet.`),
        ),
        (held.start > 0 || held.next < held.end) &&
          h('input', {
            type: 'range',
            'aria-label': t`Position in the log`,
            step: 'any',
            draft: (100 * (this.#rows[this.#top]?.o ?? 0)) / held.end,
            onchange: ({ target }) =>
              target.value < 100 ? this.#show(Math.floor((target.value * held.end) / 100)) : this.#toEnd(),
          }),
      ],
      h('span.quiet', { role: 'status' }, search.text && t`${search.index + 1} of ${search.count}`),
      h('input', { type: 'search', 'aria-label': t`Find in the log`, placeholder: t`Find in the log`, onkeydown }),
      button(t`Beginning`, () => this.#show(0)),
      button(held.isComplete ? t`End` : t`Follow`, () => this.#toEnd()),
      h('a.button', { href: url(path`runs/${held.run}/log`), download: `${held.run}.log` }, t`Download`),
    );
  }
}
