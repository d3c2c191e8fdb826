// A job while it is edited: one manifest, which the form and the YAML both show. It survives a reload.

import { path, send } from '../core/api.js';
import { tenant } from '../core/place.js';
import { expanded, isMapping, randomUUID, withPingUUID } from './spec.js';

export class Draft {
  /**
   * What is typed, while YAML is shown.
   * @type {string | undefined}
   */
  yaml;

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

  /** Has the master read the YAML, if that is what is typed. */
  async read() {
    const { yaml } = this;
    if (yaml === undefined) return;
    const { name = '', spec } = await send('POST', 'manifests:convert', yaml);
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
   * Saves it, or with `dry_run` answers what would be saved.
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
