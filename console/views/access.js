// Users and tokens.

import { getAll, path, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { ROLES, mayOnCluster, tenant } from '../core/place.js';
import { t } from '../core/texts.js';
import {
  button,
  card,
  checkbox,
  distance,
  empty,
  field,
  heading,
  input,
  loaded,
  select,
  table,
} from '../parts/elements.js';
import { ask, dismiss, reveal } from '../parts/overlays.js';

/** @param {string} role */
const roleText = role =>
  ({ reader: t`Reader`, operator: t`Operator`, editor: t`Editor`, admin: t`Admin`, worker: 'Worker' })[role] ?? '–';
/**
 * @param {string} label
 * @param {string} name
 * @param {string | null} value
 * @param {string[]} roles
 */
const roleField = (label, name, value, roles = ['', ...ROLES]) =>
  field(
    label,
    select(
      { name, value },
      roles.map(role => [role, roleText(role)]),
    ),
  );
/** @param {Record<string, string>} values */
const withNulls = values => Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value || null]));
/**
 * @param {string} name
 * @param {string} route
 */
const remove = (name, route) =>
  ask(
    t`Delete ${name}`,
    () => h('p', t`This cannot be undone.`),
    t`Delete`,
    () => send('DELETE', route),
  );

/**
 * @param {string} role
 * @param {string} where A tenant, or `*` for the cluster.
 */
const rightText = (role, where) =>
  where === '*' ? t`${roleText(role)} of the cluster` : t`${roleText(role)} in ${where}`;

/**
 * @param {string} title
 * @param {string[]} lines
 */
const listing = (title, lines) =>
  lines.length > 0 && [
    h('p', title),
    h(
      'ul',
      lines.map(line => h('li', line)),
    ),
  ];

/**
 * @param {string} name
 * @param {Mapping[]} tokens
 * @param {unknown} areRevoked
 */
const createdTokens = (name, tokens, areRevoked) =>
  listing(
    areRevoked ? t`These tokens created by ${name} were revoked:` : t`These tokens created by ${name} are still valid:`,
    tokens.map(token => `${token.name} · ${token.id} · ${rightText(token.role, token.tenant)}`),
  );

/**
 * @param {Mapping} user
 * @param {string} route
 */
function removeUser({ name, roles, cluster_role }, route) {
  const rights = Object.entries({ '*': cluster_role, ...roles }).filter(([, role]) => role);
  ask(
    t`Delete ${name}`,
    () => [
      listing(
        t`These roles will be removed:`,
        rights.map(([where, role]) => rightText(role, where)),
      ),
      h('p', t`This cannot be undone.`),
      checkbox(t`Also revoke tokens created by this user`, { name: 'revoke', value: '1' }),
    ],
    t`Delete`,
    async ({ revoke }) => {
      /** @type {{ tokens: Mapping[] }} */
      const { tokens } = await send('DELETE', route, undefined, { query: revoke ? { revoke_tokens: 1 } : {} });
      if (tokens?.length) ask(t`Deleted ${name}`, () => createdTokens(name, tokens, revoke));
    },
  );
}

/** @param {Mapping} [user] */
const roleFields = user => [
  roleField(t`Role in ${tenant()}`, 'role', user ? user.roles[tenant()] : 'reader'),
  input(t`Only for this app (optional)`, 'app', { value: user?.apps?.[tenant()] ?? '' }),
  mayOnCluster('admin') && roleField(t`Cluster role`, 'cluster_role', user?.cluster_role),
  h(
    'small',
    t`Readers can view. Operators also start, pause and kill. Editors also edit jobs. Admins also manage users.`,
  ),
];

/**
 * Masters of earlier releases refuse `app`, so it is sent only if there is or was one.
 * @param {Record<string, string>} values
 * @param {Mapping} [user]
 */
const roleChange = ({ app, ...values }, user) =>
  withNulls(app || user?.apps?.[tenant()] ? { ...values, app: values.role && app } : values);

const invite = () =>
  ask(
    t`Invite a user`,
    () => [input(t`Name`, 'name', { required: true }), input(t`Email`, 'mail', { type: 'email' }), roleFields()],
    t`Invite`,
    async values => reveal(t`Send this link to ${values.name}`, (await send('POST', 'users', roleChange(values))).link),
  );

/** @param {Mapping} user */
function editUser(user) {
  const route = path`users/${user.name}`;
  ask(
    t`Edit ${user.name}`,
    () => [
      roleFields(user),
      checkbox(t`Also revoke tokens created by this user`, { name: 'revoke', value: '1' }),
      h(
        '.row',
        button(t`New sign-in link`, async () =>
          reveal(t`Send this link to ${user.name}`, (await send('POST', `${route}:link`)).link),
        ),
        button(t`Sign out everywhere`, () => send('DELETE', `${route}/sessions`).then(dismiss)),
        button(t`Delete`, () => removeUser(user, route), '.destructive'),
      ),
    ],
    t`Save`,
    async ({ revoke, ...values }) => {
      const query = revoke ? { revoke_tokens: 1 } : {};
      const { link, tokens = [] } = await send('PATCH', route, roleChange(values, user), { query });
      const note = createdTokens(user.name, tokens, revoke);
      if (link) reveal(t`This role change requires a new password. Send this link to ${user.name}`, link, note);
      else if (note) ask(user.name, () => note);
    },
  );
}

const addToken = () =>
  ask(
    t`New token`,
    () => [
      input(t`Name`, 'name', { required: true }),
      roleField(t`Role`, 'role', 'reader', [...ROLES, 'worker', 'backup']),
      input(t`Expires after (optional)`, 'ttl', { placeholder: '90d' }),
      input(t`Only for this app (optional)`, 'app'),
      mayOnCluster('admin') && checkbox(t`All tenants`, { name: 'tenant', value: '*' }),
    ],
    t`Save`,
    async values => reveal(t`Token`, (await send('POST', 'tokens', withNulls(values))).token),
  );

/** @type {View} */
export function access() {
  const [users, tokens] = ['users', 'tokens'].map(route => new Live(() => getAll(route)));
  return () => [
    heading(t`Access`),
    card(
      t`Users`,
      loaded(users, items =>
        !items.length
          ? empty(t`Nothing to show.`)
          : table(items, [
              [t`Name`, user => [h('b', user.name), h('small', user.mail)]],
              [t`Role in ${tenant()}`, user => [roleText(user.roles[tenant()]), h('small', user.apps?.[tenant()])]],
              [t`Cluster role`, user => roleText(user.cluster_role), '.wide'],
              ['', user => button(t`Edit`, () => editUser(user)), '.tight'],
            ]),
      ),
      button(t`Invite a user`, invite),
    ),
    card(
      t`Tokens`,
      loaded(tokens, items =>
        !items.length
          ? empty(t`Nothing to show.`)
          : table(items, [
              [t`Name`, token => [h('b', token.name), h('small', token.id)]],
              [
                t`Role`,
                token => [
                  roleText(token.role),
                  h('small', token.tenant === '*' ? t`All tenants` : token.tenant, ' ', token.app),
                ],
              ],
              [
                t`Last used`,
                ({ last_used: use }) => (use ? [distance(use.at), h('small', use.address)] : '–'),
                '.wide',
              ],
              [t`Expires`, token => (token.expires ? distance(token.expires) : '–'), '.wide'],
              ['', token => button(t`Delete`, () => remove(token.name, path`tokens/${token.id}`), '.destructive'), '.tight'],
            ]),
      ),
      button(t`New token`, addToken),
    ),
  ];
}
