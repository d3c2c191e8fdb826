// Which requests are repetitions; pure.

/** Less than a master remembers a key. */
const TERM_MS = 10 * 60_000;

/** Gives a request the `Idempotency-Key` of the same one before it, if nobody knows what became of that. */
export class RequestKeys {
  /** @type {Map<string, { key: string, since: number }>} */
  #unsettled = new Map();

  /**
   * @param {string} request All that tells it from others.
   * @param {number} now
   * @param {string} fresh The key for one that is new.
   */
  take(request, now, fresh) {
    for (const [other, { since }] of this.#unsettled) if (now - since > TERM_MS) this.#unsettled.delete(other);
    const entry = this.#unsettled.get(request) ?? { key: fresh, since: now };
    this.#unsettled.set(request, entry);
    return entry.key;
  }

  /**
   * A failure of a master or a proxy may have come after the commit.
   * @param {string} request
   * @param {number} status
   */
  answered(request, status) {
    if (status < 500) this.#unsettled.delete(request);
  }
}
