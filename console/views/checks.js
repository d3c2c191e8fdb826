// What `rota doctor` finds, and the invitation for another host.

import { get, send } from '../core/api.js';
import { h } from '../core/dom.js';
import { Live } from '../core/live.js';
import { mayOnCluster } from '../core/place.js';
import { said } from '../core/reasons.js';
import { t } from '../core/texts.js';
import { timeText } from '../core/time.js';
import { sharedFindings } from '../logic/fleet.js';
import { button, facts, field, heading, loaded, namesText, select, sentence, table } from '../parts/elements.js';
import { ask, reveal } from '../parts/overlays.js';
import { icon } from '../parts/states.js';

/** @returns {Record<API.Finding['check'], string>} */
const checkTexts = () => ({
  settings: t`Settings`,
  members: t`Members`,
  versions: t`Versions`,
  ports: t`Ports`,
  clock: t`Clock`,
  tzdata: t`Time zones`,
  store: t`Store`,
  replica: t`Job list replica`,
  certificate: t`Certificate`,
  session: t`Session`,
  runner: t`Runner`,
  background: t`Background work`,
  cgroups: t`Control groups`,
  disk: t`Disk`,
  traces: t`Traces`,
  proxy: t`Proxy`,
  logs: t`Log`,
  courier: t`Alert delivery`,
});

/** @param {API.Finding} finding */
const checkText = ({ check }) => checkTexts()[check] ?? check;

/** @param {API.Finding[]} findings */
const findingTable = findings =>
  table(sharedFindings(findings), [
    [
      t`Check`,
      finding => {
        const [shape, word] = {
          OK: ['succeeded', t`Passed`],
          WARN: ['warning', t`Warning`],
          FAIL: ['failed', t`Failed`],
        }[finding.status];
        return h(
          '.line',
          icon(shape, word),
          h('div', h('b.unbroken', checkText(finding)), h('small', namesText(finding.members))),
        );
      },
      '.fixed',
    ],
    [
      t`Finding`,
      ({ detail, detail_coded, mend, mend_coded }) => [
        h('p', { lang: (detail_coded?.code ?? 'relayed') === 'relayed' && 'en' }, sentence(detail_coded ?? detail)),
        h('code.quiet', said(mend_coded ?? mend)),
      ],
    ],
  ]);

const addHost = () =>
  ask(
    t`Add a host`,
    () => [
      field(
        t`Role`,
        select({ name: 'role' }, [
          ['node', t`Node`],
          ['master', t`Master`],
        ]),
      ),
      h('p.quiet', t`Anyone with the invitation can join the cluster until it expires.`),
    ],
    t`Invite`,
    async values => {
      /** @type {API.Invitation} */
      const { command, expires, one_host } = await send('POST', 'cluster/invitations', values);
      reveal(t`Run this on the new host`, command, [
        expires && h('p', t`Valid until ${timeText(expires)}.`),
        one_host &&
          h('p.banner', t`Other hosts cannot reach this cluster's store. Use PostgreSQL or etcd for multiple hosts.`),
      ]);
    },
  );

/** @type {View} */
export function checks() {
  /** @type {Live<API.FindingPage>} */
  const list = new Live(() => get('cluster/checks'), [], 120_000);
  return () => [
    heading(
      t`Checks`,
      button(t`Check again`, () => list.reload()),
      mayOnCluster('admin') && button(t`Add a host`, addHost, '.primary'),
    ),
    loaded(list, ({ items }) => {
      const [failed, warned, passed] = ['FAIL', 'WARN', 'OK'].map(status =>
        items.filter(item => item.status === status),
      );
      return h(
        '.card',
        passed.length < items.length
          ? findingTable([...failed, ...warned])
          : h('p.line', icon('succeeded'), t`All checks passed.`),
        h(
          'details',
          h('summary', t`Passed`, h('span.chip', passed.length)),
          facts(
            [...new Set(passed.map(checkText))].map(label => [
              label,
              namesText([
                ...new Set(passed.filter(item => checkText(item) === label).map(item => item.member || t`Fleet`)),
              ]),
            ]),
          ),
        ),
      );
    }),
  ];
}
