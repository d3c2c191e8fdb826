// Idempotency keys for retried requests; pure.

/** Shorter than the time for which a master remembers a key. */
const TERM_MS = 10 * 60_000;

/** Reuses the `Idempotency-Key` of an identical earlier request whose outcome is unknown. */
export class RequestKeys {
  /** @type {Map<string, { key: string, since: number }>} */
  #unsettled = new Map();

  /**
   * @param {string} request Identifies the request.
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
   * Forgets the key, except after a 5xx: the change may have been committed before the failure.
   * @param {string} request
   * @param {number} status
   */
  answered(request, status) {
    if (status < 500) this.#unsettled.delete(request);
  }
}
