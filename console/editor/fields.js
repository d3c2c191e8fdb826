// Every field of a manifest: its path, its label, its form, and its default or an example.

import { t } from '../core/texts.js';

/**
 * @typedef {[path: string, label: string, form?: string | string[], example?: string]} Field A list as form offers its
 *   words.
 */

/**
 * The kinds of task; the first `main` fields are always seen.
 * @returns {Record<string, { label: string, main: number, fields: Field[] }>}
 */
export const tasks = () => ({
  shell: {
    label: t`Command`,
    main: 1,
    fields: [
      ['shell.command', t`Command`, 'code', '/opt/backup.sh --full'],
      ['shell.user', t`User`],
      ['shell.directory', t`Folder`],
      ['shell.environment', t`Environment`, 'map', 'LEVEL=3'],
      ['shell.argv', t`Or a program and its arguments, one a line`, 'lines'],
      ['shell.input', t`Input`, 'code'],
      ['shell.shell', t`Shell`, 'text', '/bin/sh'],
      ['shell.success', t`Exit codes of success`, 'numbers', '0'],
      ['shell.leftovers', t`Processes left behind`, ['end', 'wait', 'leave']],
      ['shell.skip', t`Nothing to do on`, 'numbers'],
      ['shell.umask', 'umask'],
      ['shell.nice', 'nice', 'number'],
      ['shell.limits.memory', t`Memory limit`, 'text', '512MiB'],
      ['shell.limits.cpu', t`Processor time limit`, 'text', '30s'],
      ['shell.limits.processes', t`Process limit`, 'number'],
      ['shell.limits.files', t`Open file limit`, 'number'],
      ['shell.limits.file_size', t`File size limit`, 'text', '1GiB'],
    ],
  },
  http: {
    label: 'HTTP',
    main: 2,
    fields: [
      ['http.url', t`Address`, 'text', 'https://'],
      ['http.method', t`Method`, ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']],
      ['http.headers', t`Headers`, 'map', 'X-Source=rota'],
      ['http.body', t`Body`, 'code'],
      ['http.expect', t`Statuses of success`, 'numbers', '200-299'],
      ['http.expect_body', t`Pattern in the answer`],
      ['http.credentials.user', t`User`],
      ['http.credentials.password', t`Password`, 'text', '{{secret.NAME}}'],
      ['http.credentials.token', t`Token`, 'text', '{{secret.NAME}}'],
      ['http.tls.authorities', t`File of authorities`],
      ['http.tls.certificate', t`Certificate file`],
      ['http.tls.key', t`Key file`],
      ['http.skip', t`Nothing to do on`, 'numbers'],
      ['http.redirects', t`Redirects`, 'number'],
      ['http.connect_timeout', t`Time to connect`, 'text', '10s'],
      ['http.async', t`Ends by a callback`, 'flag'],
    ],
  },
  message: {
    label: t`Message`,
    main: 4,
    fields: [
      ['message.channel', t`Channel`],
      ['message.to', t`Recipients`, 'list'],
      ['message.template.title', t`Title`],
      ['message.template.text', t`Body`, 'code'],
      ['message.attach', t`Attach the rows as`, 'text', 'report.xlsx'],
      ['message.key', t`Once for each`],
      ['message.private', t`Keep the text out of the log`, 'flag'],
    ],
  },
  sql: {
    label: 'SQL',
    main: 2,
    fields: [
      ['sql.connection', t`Connection`, 'code', 'Driver=PostgreSQL Unicode;Server=db1;Database=shop'],
      ['sql.statement', t`Statement`, 'code'],
      ['sql.parameters', t`Parameters, one a line`, 'lines'],
      ['sql.password', t`Password`, 'text', '{{secret.NAME}}'],
      ['sql.row_limit', t`Rows to print`, 'number', '1000'],
      ['sql.skip', t`Nothing to do on`, ['no-rows'], ''],
      ['sql.once', t`Exactly once`, 'flag'],
      ['sql.transaction', t`In one transaction`, 'flag'],
    ],
  },
  worker: {
    label: 'Worker',
    main: 2,
    fields: [
      ['worker.app', t`Application`],
      ['worker.handler', t`Handler`],
      ['worker.payload', t`Payload`, 'yaml'],
      ['worker.build', t`From build`, 'number', '0'],
      ['worker.deaf', t`If it ignores a kill`, ['wait', 'exit']],
    ],
  },
  executor: {
    label: 'XXL-JOB',
    main: 3,
    fields: [
      ['executor.app', t`Application`],
      ['executor.handler', t`Handler`],
      ['executor.param', t`Parameter`, 'code'],
      ['executor.pick', t`Which executor`, ['first', 'last', 'round', 'hash', 'idle']],
    ],
  },
  ping: {
    label: 'Ping',
    main: 3,
    fields: [
      ['ping.period', t`Expect a ping every`, 'text', '1d'],
      ['ping.schedule', t`Or by cron text`],
      ['ping.grace', t`Down after a further`, 'text', '1h'],
      ['ping.uuid', 'UUID'],
    ],
  },
  approval: {
    label: t`Approval`,
    main: 3,
    fields: [
      ['approval.by', t`Who may answer`, 'list'],
      ['approval.deadline', t`Time limit`, 'text', '1d'],
      ['approval.otherwise', t`Without an answer`, ['refuse', 'approve', 'skip']],
    ],
  },
});

/** @returns {Field[]} */
export const timing = () => [
  ['schedule', t`Schedule`, 'schedule', t`weekdays at 9:30, or cron text`],
  ['time_zone', t`Time zone`, ['UTC', ...Intl.supportedValuesOf('timeZone')]],
];

/** @returns {[title: string, fields: Field[]][]} */
export const sections = () => [
  [
    t`Other jobs, parts and parameters`,
    [
      ['after', t`After`, 'after', 'load, rates=ended'],
      ['within', t`Wait for them up to`, 'text', '1h'],
      ['shards', t`Parts: a number, or nodes`, 'number'],
      ['pool', t`Pool`],
      ['priority', t`Priority`, 'number', '0'],
      ['parameters', t`Parameters`, 'yaml'],
    ],
  ],
  [
    t`Calendars and clock changes`,
    [
      ['calendar.only', t`Only on days of calendar`],
      ['calendar.except', t`Except on days of calendars`, 'list'],
      ['calendar.shift', t`Move other days`, ['next', 'previous'], ''],
      ['jitter', t`Jitter`, 'text', '0s'],
      ['dst.gap', t`When clocks skip its time`, ['next', 'skip']],
      ['dst.overlap', t`When clocks repeat its time`, ['first', 'last', 'both']],
    ],
  ],
  [
    t`When it fails or takes long`,
    [
      ['timeout', t`Time limit`],
      ['kill_grace', t`Grace before KILL`, 'text', '10s'],
      ['retries.limit', t`Retries`, 'number', '0'],
      ['retries.backoff', t`First delay`, 'text', '1s'],
      ['retries.backoff_limit', t`Longest delay`, 'text', '5m'],
      ['overlap', t`When the last run still goes on`, ['forbid', 'queue', 'replace', 'allow', 'allow(3)']],
      ['misfire', t`When starts were missed`, ['latest', 'skip', 'all(100)']],
      ['start_deadline', t`Missed after`, 'text', '1m'],
      ['catch_up_window', t`Catch up within`, 'text', '1d'],
      ['node_loss', t`When its node dies`, ['lost', 'retry(1)']],
      ['store_loss', t`When the store is away`, ['hold', 'skip']],
    ],
  ],
  [
    t`Nodes and secrets`,
    [
      ['where.nodes', t`Nodes`, 'list'],
      ['route', t`Who goes first`, ['spread', 'least-loaded', 'sticky', 'round-robin']],
      ['where.tags', t`Tags of nodes`, 'map', 'zone=eu'],
      ['secrets', t`Secrets`, 'map', 'NAME=file:/etc/rota/secrets/name'],
    ],
  ],
  [
    t`Notes and history`,
    [
      ['description', t`Description`, 'code'],
      ['owner', t`Owner`],
      ['mailto', t`Mail output to`, 'list'],
      ['labels', t`Labels`, 'list'],
      ['keep.runs', t`Runs to keep`, 'number', '100'],
      ['keep.age', t`Keep them for`, 'text', '30d'],
      ['keep.log', t`Log size`, 'text', '1MiB'],
    ],
  ],
];

/** @returns {Field[]} */
export const allFields = () => [
  ...Object.values(tasks()).flatMap(task => task.fields),
  ...timing(),
  ...sections().flatMap(([, fields]) => fields),
];
