// Helpers for the status that members and workers report; pure.

/**
 * The host of a worker such as `web3/2117/8f3c`, or of an executor's address.
 * @param {string} name
 */
export const hostOf = name => /\/\/(\[.*\]|[^:/]+)/.exec(name)?.[1] ?? name.split('/')[0];

/**
 * The tags that people gave a member, without those that Rota sets for itself.
 * @param {Record<string, string>} tags
 */
export const ownTags = tags => Object.entries(tags).filter(([name]) => !/^(app|gone|rota)\./.test(name));

/**
 * Where a member serves HTTP.
 * @param {Member} member
 * @param {string} protocol That of this page; the members of a cluster all speak the same.
 */
export const memberURL = ({ address }, protocol) => `${protocol}//${address}`;

/**
 * Merges identical findings, and lists the members that reported each.
 * @param {API.Finding[]} findings
 */
export function sharedFindings(findings) {
  /** @type {Map<string, API.Finding & { members: string[] }>} */
  const shared = new Map();
  for (const finding of findings) {
    const key = JSON.stringify({ ...finding, member: '' });
    shared.set(key, { ...finding, members: [...(shared.get(key)?.members ?? []), finding.member] });
  }
  return [...shared.values()];
}
