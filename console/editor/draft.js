// A job while it is edited: one manifest, which the form and the YAML both show. It survives a reload.

import { path, Problem, send } from '../core/api.js';
import { tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import { expanded, inexactNumber, isMapping, randomUUID, withPingUUID } from './spec.js';

const AS_TEXT = { accept: 'application/json' };

/**
 * Parses a job, and refuses one with a number that saving it from here would change.
 * @param {string} json
 */
function parseExactly(json) {
  const number = inexactNumber(json);
  if (!number) return JSON.parse(json);
  throw new Problem({ status: 422, detail: t`The browser would round ${number}. Save this job from the command line.` });
}

/**
 * Refuses to edit or copy a stored job whose payload has such a number.
 * @param {Job} job
 */
export async function demandExactPayload({ name, spec }) {
  if (spec.worker?.payload !== undefined) parseExactly(await send('GET', path`jobs/${name}`, undefined, AS_TEXT));
}

export class Draft {
  /**
   * What is typed, while YAML is shown.
   * @type {string | undefined}
   */
  yaml;

  /** The channel that is to get a policy for this job when it is saved. */
  channel = '';

  /**
   * @param {Job | undefined} base The version that is edited.
   * @param {Mapping} spec
   * @param {string} subject Keeps it apart from other drafts of this tab.
   */
  constructor(base, spec, subject = base?.name ?? '') {
    this.base = base;
    this.name = base?.name ?? '';
    this.spec = expanded(spec);
    this.uuid = randomUUID();
    this.key = `draft ${tenant()} ${subject}`;
    Object.assign(this, JSON.parse(sessionStorage.getItem(this.key) ?? '{}'));
  }

  /** The spec as it is saved. */
  get complete() {
    return withPingUUID(this.spec, this.base?.spec, this.uuid);
  }

  keep() {
    sessionStorage.setItem(this.key, JSON.stringify(this));
  }

  discard() {
    sessionStorage.removeItem(this.key);
  }

  /** In YAML mode, asks the master to parse the text. */
  async read() {
    const { yaml } = this;
    if (yaml === undefined) return;
    const { name = '', spec } = parseExactly(await send('POST', 'manifests:convert', yaml, AS_TEXT));
    if (yaml === this.yaml)
      [this.name, this.spec] = [this.base?.name ?? String(name), isMapping(spec) ? expanded(spec) : {}];
  }

  /** @param {string} view `form` or `yaml`. */
  async show(view) {
    await this.read();
    const manifest = { ...(!this.base && { name: this.name }), spec: this.spec };
    this.yaml =
      view === 'yaml' ? await send('POST', 'manifests:convert', manifest, { accept: 'application/yaml' }) : undefined;
  }

  /**
   * Saves the draft, or with `dry_run` returns what would be saved.
   * @param {Mapping} [query]
   * @returns {Promise<Job>}
   */
  save(query) {
    const { base, name, complete: spec } = this;
    return base
      ? send('PUT', path`jobs/${name}`, { spec }, { query, version: base.version })
      : send('POST', 'jobs', { name, spec }, { query });
  }
}
