// The current user and route. All state that selects a view is in the URL fragment.

/** @type {Role[]} */
export const ROLES = ['reader', 'operator', 'editor', 'admin'];

export const place = {
  me: /** @type {Caller} */ ({}),
  view: '',
  name: '',
  query: new URLSearchParams(),
  /** Aborted when the user leaves the view, which stops its polling and listeners. */
  visit: new AbortController(),
};

export const tenant = () => place.query.get('tenant') ?? place.me.tenant;
/**
 * @param {Role | null} held
 * @param {Role} needed
 */
const suffices = (held, needed) => held !== null && ROLES.indexOf(held) >= ROLES.indexOf(needed);
/** The app to which the reader is limited in this tenant, if any. */
export const ownApp = () => (place.me.kind === 'user' ? place.me.apps?.[tenant()] : place.me.app);
/** @param {Role} role */
export const may = role => suffices(place.me.cluster_role, role) || suffices(place.me.roles[tenant()], role);
/**
 * For what all apps of the tenant share.
 * @param {Role} role
 */
export const mayOnTenant = role => !ownApp() && may(role);
/** @param {Role} role */
export const mayOnCluster = role => !ownApp() && suffices(place.me.cluster_role, role);

/**
 * A query string with its `?`, omitting empty values.
 * @param {Mapping} values
 */
export function queryText(values) {
  const text = String(new URLSearchParams(Object.entries(values).filter(([, value]) => (value ?? '') !== '')));
  return text && `?${text}`;
}

/**
 * The address of a view; it names the tenant, so that it can be sent to others.
 * @param {string} view
 * @param {Mapping} query
 */
export function address(view, name = '', query = {}) {
  const isPlain = tenant() === 'default' && place.me.tenant === 'default';
  return `#/${view}${name && `/${name}`}${queryText({ tenant: isPlain ? '' : tenant(), ...query })}`;
}

/** @param {Parameters<typeof address>} where */
export const go = (...where) => location.assign(address(...where));
/** @param {string} name */
export const choice = name => place.query.get(name) ?? '';

/**
 * Updates the URL's query without leaving the view.
 * @param {Record<string, string>} choices
 */
export function choose(choices) {
  place.query = new URLSearchParams(queryText({ ...Object.fromEntries(place.query), ...choices }));
  history.replaceState(null, '', address(place.view, place.name, Object.fromEntries(place.query)));
}

/** Leaves the last view, and reads the address. */
export function arrive() {
  const [, view = '', name = '', query = ''] = /^#\/([^/?]*)\/?([^?]*)\??(.*)/.exec(location.hash) ?? [];
  place.visit.abort();
  Object.assign(place, { view, name, query: new URLSearchParams(query), visit: new AbortController() });
}
