// What is the console's own about a job's fields: their labels and places. `described.js` has all else.

import { t } from '../core/texts.js';
import { zoneNames } from '../core/time.js';

/**
 * @typedef {[path: string, label: string, own?: Own]} Placed
 * @typedef {object} Own For the few fields whose control is more than their table can say.
 * @property {string} [form]
 * @property {string[]} [words]
 * @property {(word: string) => string} [wordText]
 * @property {string} [hint]
 * @property {string} [names] The route of the things that it names.
 */

/**
 * @param {string} prefix Where a template stands, with its dot.
 * @returns {Placed[]}
 */
export const templateParts = (prefix, worded = (/** @type {string} */ label) => label) => [
  [`${prefix}title`, worded(t`Title`)],
  [`${prefix}text`, worded(t`Text`), { form: 'code' }],
  [`${prefix}code`, worded(t`Code`), { form: 'code' }],
  [`${prefix}fields`, worded(t`Labelled values`)],
  [`${prefix}links`, worded(t`Links`)],
  [`${prefix}people`, worded(t`People to call`)],
];

/**
 * @param {string} task
 * @returns {Placed[]}
 */
const limits = task => [
  [`${task}.limits.memory`, t`Memory limit`],
  [`${task}.limits.cpu`, t`Processor time limit`],
  [`${task}.limits.processes`, t`Process limit`],
  [`${task}.limits.files`, t`Open file limit`],
  [`${task}.limits.file_size`, t`File size limit`],
];

/**
 * The kinds of task; the first `main` fields are always seen.
 * @returns {Record<string, { label: string, main: number, fields: Placed[] }>}
 */
export const tasks = () => ({
  shell: {
    label: t`Command`,
    main: 1,
    fields: [
      ['shell.command', t`Command`],
      ['shell.script', t`Or a script, with its #! line`],
      ['shell.files', t`Files that it brings`],
      ['shell.user', t`User`],
      ['shell.directory', t`Folder`],
      ['shell.environment', t`Environment`],
      ['shell.argv', t`Or a program and its arguments, one a line`],
      ['shell.input', t`Input`],
      ['shell.shell', t`Shell`],
      ['shell.success', t`Exit codes of success`],
      ['shell.leftovers', t`Processes left behind`],
      ['shell.skip', t`Nothing to do on`],
      ['shell.umask', t`File mode mask`],
      ['shell.nice', t`Niceness`],
      ...limits('shell'),
    ],
  },
  container: {
    label: t`Container`,
    main: 2,
    fields: [
      ['container.image', t`Image`],
      ['container.argv', t`Command and arguments, one a line`],
      ['container.entrypoint', t`Entry point, one word a line`],
      ['container.environment', t`Environment`],
      ['container.mounts', t`Mounts`, { form: 'lines' }],
      ['container.input', t`Input`],
      ['container.network', t`Network`],
      ['container.pull', t`When to pull`],
      ['container.pull_timeout', t`Time to pull`],
      ['container.user', t`User`],
      ['container.directory', t`Folder`],
      ['container.success', t`Exit codes of success`],
      ['container.skip', t`Nothing to do on`],
      ...limits('container'),
    ],
  },
  pod: {
    label: t`Pod`,
    main: 3,
    fields: [
      ['pod.cluster', t`Kubernetes cluster`],
      ['pod.namespace', t`Namespace`],
      ['pod.spec', t`Spec of the Pod`],
      ['pod.container', t`Container`],
      ['pod.start_within', t`Time to start`],
      ['pod.environment', t`Environment`],
      ['pod.labels', t`Labels of the Pod`],
      ['pod.annotations', t`Annotations`],
      ['pod.success', t`Exit codes of success`],
      ['pod.skip', t`Nothing to do on`],
    ],
  },
  http: {
    label: 'HTTP',
    main: 2,
    fields: [
      ['http.url', t`Address`],
      ['http.method', t`Method`],
      ['http.headers', t`Headers`],
      ['http.body', t`Body`],
      ['http.expect', t`Statuses of success`],
      ['http.expect_body', t`Pattern in the answer`],
      ['http.credentials.user', t`User`],
      ['http.credentials.password', t`Password`],
      ['http.credentials.token', t`Token`],
      ['http.tls.authorities', t`File of authorities`],
      ['http.tls.certificate', t`Certificate file`],
      ['http.tls.key', t`Key file`],
      ['http.skip', t`Nothing to do on`],
      ['http.fallbacks', t`Other addresses`],
      ['http.redirects', t`Redirects`],
      ['http.connect_timeout', t`Time to connect`],
      ['http.async', t`Ends by a callback`],
    ],
  },
  message: {
    label: t`Message`,
    main: 5,
    fields: [
      ['message.channel', t`Channel`, { names: 'channels' }],
      ['message.to', t`Recipients`],
      ...templateParts('message.template.').slice(0, 2),
      ['message.template', t`Or a template by name`, { names: 'templates' }],
      ['message.attach', t`Attach the rows as`],
      ['message.key', t`Once for each`],
      ['message.private', t`Keep the text out of the log`],
      ...templateParts('message.template.').slice(2),
      ...templateParts('message.template.languages.en.', label => t`${label}, in English`),
      ...templateParts('message.template.languages.zh.', label => t`${label}, in Chinese`),
    ],
  },
  sql: {
    label: 'SQL',
    main: 2,
    fields: [
      ['sql.connection', t`Connection`, { form: 'code' }],
      ['sql.statement', t`Statement`],
      ['sql.parameters', t`Parameters, one a line`],
      ['sql.password', t`Password`, { form: 'text' }],
      ['sql.row_limit', t`Rows to print`],
      ['sql.skip', t`Nothing to do on`],
      ['sql.once', t`Exactly once`],
      ['sql.transaction', t`In one transaction`],
    ],
  },
  worker: {
    label: 'Worker',
    main: 2,
    fields: [
      ['worker.app', t`Application`],
      ['worker.handler', t`Handler`],
      ['worker.payload', t`Payload`],
      ['worker.build', t`From build`],
      ['worker.deaf', t`If it ignores a kill`],
    ],
  },
  executor: {
    label: 'XXL-JOB',
    main: 3,
    fields: [
      ['executor.app', t`Application`],
      ['executor.handler', t`Handler`],
      ['executor.param', t`Parameter`],
      ['executor.pick', t`Which executor`],
      ['executor.id', t`Job number`],
    ],
  },
  ping: {
    label: 'Ping',
    main: 3,
    fields: [
      ['ping.period', t`Expect a ping every`],
      ['ping.schedule', t`Or by cron text`],
      ['ping.grace', t`Down after a further`],
      ['ping.uuid', t`UUID of its address`],
    ],
  },
  approval: {
    label: t`Approval`,
    main: 3,
    fields: [
      ['approval.by', t`Who may answer`],
      ['approval.deadline', t`Time limit`],
      ['approval.otherwise', t`Without an answer`],
    ],
  },
});

/** @returns {Placed[]} */
export const timing = () => [
  ['schedule', t`Schedule`, { form: 'schedule', hint: t`weekdays at 9:30, or cron text` }],
  ['time_zone', t`Time zone`, { words: zoneNames() }],
];

/** @returns {[title: string, fields: Placed[]][]} */
export const sections = () => [
  [
    t`Other jobs, parts and parameters`,
    [
      ['after', t`After`, { form: 'after', hint: 'load, rates=ended', names: 'jobs' }],
      ['within', t`Wait for them up to`],
      ['serial', t`One due time in its chain at a time`],
      ['shards', t`Parts: a number, or nodes`],
      ['pool', t`Pool`, { names: 'pools' }],
      ['priority', t`Priority`],
      ['fill_names', t`Fill names in all values`],
      ['parameters', t`Parameters`],
      ['parameters.*.type', t`Type`],
      ['parameters.*.description', t`Description`],
      ['parameters.*.default', t`Default`],
      ['parameters.*.choices', t`Choices`, { form: 'list' }],
      ['parameters.*.pattern', t`Pattern`],
      ['parameters.*.min', t`Least`],
      ['parameters.*.max', t`Greatest`],
    ],
  ],
  [
    t`Timers and webhook`,
    [
      ['timers.keep', t`Keep ended timers for`],
      ['timers.deadline', t`Timers expire after`],
      ['hook.verify', t`Signature of the webhook`],
      ['hook.secret', t`Its secret`, { names: 'secrets' }],
      ['hook.header', t`Header with the token`],
      ['hook.key', t`What names a delivery`],
      ['hook.only', t`Only requests with`],
      ['hook.parameters', t`Parameters from the request`],
      ['hook.payload', t`The task gets the body`],
    ],
  ],
  [
    t`Calendars and clock changes`,
    [
      ['first_day', t`First day`],
      ['last_day', t`Last day`],
      ['anchor', t`Count intervals from`],
      ['calendar.only', t`Only on days of calendar`, { names: 'calendars' }],
      ['calendar.except', t`Except on days of calendars`, { names: 'calendars' }],
      ['calendar.shift', t`Move other days`],
      ['jitter', t`Jitter`],
      ['dst.gap', t`When clocks skip its time`],
      ['dst.overlap', t`When clocks repeat its time`],
    ],
  ],
  [
    t`When it fails or takes long`,
    [
      ['timeout', t`Time limit`],
      ['kill_grace', t`Grace before KILL`],
      ['retries.limit', t`Retries`],
      ['retries.backoff', t`First delay`],
      ['retries.backoff_limit', t`Longest delay`],
      ['overlap', t`When the last run still goes on`],
      ['cooldown', t`Wait after the last end`],
      ['misfire', t`When starts were missed`],
      ['start_deadline', t`Missed after`],
      ['catch_up_window', t`Catch up within`],
      ['node_loss', t`When its node dies`],
      ['store_loss', t`When the store is away`],
      ['outage_grace', t`Keep running without the store for`],
    ],
  ],
  [
    t`Nodes and secrets`,
    [
      ['where.nodes', t`Nodes`, { names: 'nodes' }],
      ['route', t`Who goes first`],
      ['where.tags', t`Tags of nodes`],
      ['secrets', t`Secrets`, { names: 'secrets' }],
    ],
  ],
  [
    t`Notes and history`,
    [
      ['description', t`Description`, { form: 'code' }],
      ['owner', t`Owner`],
      ['mailto', t`Mail output to`],
      ['labels', t`Labels`],
      ['keep.runs', t`Runs to keep`],
      ['keep.age', t`Keep them for`],
      ['keep.log', t`Log size`],
    ],
  ],
];
