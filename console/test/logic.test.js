// The decisions behind the inbox, chains, the agenda, alerts and the fleet.

import { deepEqual, equal, notEqual, ok } from 'node:assert/strict';
import { test } from 'node:test';
import { RequestKeys } from '../core/repeats.js';
import { DAY, clock, iso, wall } from '../core/time.js';
import objects from '../editor/described-objects.js';
import { copyOf, inexactNumber } from '../editor/spec.js';
import { completions, factText } from '../editor/typing.js';
import { byHour, filterOfNames, floorTime, isPausedAt, namedStretch, pauseReasons } from '../logic/agenda.js';
import { CHATS, chatType, kindText, policyTexts } from '../logic/alerting.js';
import { hostOf, ownTags, sharedFindings } from '../logic/fleet.js';
import { commonPrefix, edgePath, followersOf, stepSpans } from '../logic/graph.js';
import { foldedBriefs, foldedParts, lastAttempts, oneForEachInstant, retriedID } from '../logic/shards.js';
import { languageOf, tokens } from '../logic/highlight.js';
import { currentFailure, daysWithData, historyRows, onlyFailingNode, skipAt } from '../logic/history.js';
import { inboxRows } from '../logic/troubles.js';

test('the inbox has approvals, the cluster, jobs and what somebody has; equal last lines share a row', () => {
  const rows = inboxRows([
    { job: 'a', said: 'full', silence: {} },
    { job: 'e', said: 'full' },
    { job: 'd', said: null },
    { job: 'c', said: null },
    { job: 'b', said: 'full' },
    { job: '', cause_key: 'n2' },
    { job: 'f', cause_key: 'n2' },
    { job: 'z', troubles: ['failed', 'approval'] },
  ]);
  deepEqual(
    rows.map(row => row.map(({ job }) => job).join()),
    ['z', ',f', 'b,e', 'c', 'd', 'a'],
  );
});

test('parts share a row and attempts do not, but one retry serves both', () => {
  const runs = [
    { id: 1, job: 'a', instant: 'mon', parts: {} },
    { id: 2, job: 'b', instant: 'mon' },
    { id: 3, job: 'a', instant: 'mon', parts: {} },
    { id: 4, job: 'b', instant: 'mon' },
    { id: 5, job: 'a', instant: 'tue', parts: {} },
  ];
  equal(
    foldedParts(runs)
      .map(({ id }) => id)
      .join(),
    '1,2,4,5',
  );
  equal(
    oneForEachInstant(runs)
      .map(({ id }) => id)
      .join(),
    '1,2,5',
  );
});

test('a retry names the part that has failed', () => {
  equal(retriedID({ id: 'good', parts: { failed_run: 'bad' } }), 'bad');
  equal(retriedID({ id: 'whole' }), 'whole');
});

test('each part counts by its last attempt, and 10 comes after 2', () => {
  const runs = ['2/12', '10/12', '2/12', '1/1'].map((shard, fence) => ({ shard, fence }));
  equal(
    lastAttempts(runs)
      .map(({ fence }) => fence)
      .join(),
    '2,1',
  );
});

test('names lose only whole words that all of them begin with', () => {
  equal(commonPrefix(['dw/load-orders', 'dw/load-offers']), 'dw/load-');
  equal(commonPrefix(['dw/load-', 'dw/load-offers']), 'dw/');
  equal(commonPrefix(['dw/a', 'dwh/a']), '');
  equal(commonPrefix(['dw/alone']), '');
});

test('an edge that skips columns passes them between two rows', () => {
  ok(!edgePath({ column: 0, row: 0 }, { column: 1, row: 1 }).includes('H'));
  for (const row of [0, 1, 2]) {
    const [, x, y, end] = /(\d+) (\d+)H(\d+)/.exec(edgePath({ column: 0, row: 1 }, { column: 3, row })).map(Number);
    deepEqual([x, y % 100, end], [100, 0, 284]);
  }
});

test('a step waits from the last end before it, and lasts from its first part to its last', () => {
  const step = (name, after, ...runs) => ({
    name,
    after,
    runs: runs.map(([from, to, attempt = 2]) => ({ attempt, claimed: iso(from), finished: to && iso(to) })),
  });
  const steps = [
    step('a', {}, [1, 2]),
    step('b', { a: 1 }, [4, 7], [3, 5], [2, 3, 1]),
    step('c', { a: 1, b: 1 }, [9]),
    step('d', { c: 1 }),
  ];
  deepEqual(Object.fromEntries(stepSpans(steps, ({ runs }) => runs, 20)), {
    a: { ready: 1, start: 1, end: 2 },
    b: { ready: 2, start: 3, end: 7 },
    c: { ready: 7, start: 9, end: 20 },
  });
});

test('tonight and tomorrow go by the chosen clocks, also where those change', () => {
  clock.zone = 'Europe/Berlin';
  const stretch = (name, at) =>
    Object.values(namedStretch(name, Date.parse(`2026-10-${at}Z`)))
      .map(time => iso(time).slice(8, 16))
      .join(' ');
  equal(stretch('tonight', '24T10:00'), '24T16:00 25T07:00');
  equal(stretch('tonight', '24T23:30'), '24T23:30 25T07:00');
  equal(stretch('tomorrow', '24T10:00'), '24T22:00 25T23:00');
  clock.zone = 'Asia/Kolkata';
  equal(iso(floorTime(Date.parse('2026-10-24T10:10Z'))), '2026-10-24T09:30:00.000Z');
});

test('the agenda lists every start of a job, or folds the job', () => {
  clock.zone = 'UTC';
  const job = (name, minutes, starts = minutes.length) => ({
    job: name,
    starts,
    instants: minutes.map(minute => iso(minute * 60_000)),
  });
  const jobs = [job('a', [30, 130]), job('b', [10]), job('often', [1, 2, 3, 4, 5, 6, 7]), job('cut', [1], 2)];
  const { frequent, hours } = byHour(jobs, { from: 0, to: DAY });
  equal(frequent.map(({ job }) => job).join(), 'often,cut');
  deepEqual(
    hours.map(([hour, starts]) => `${hour / 3_600_000} ${starts.map(({ job }) => job)}`),
    ['0 b,a', '2 a'],
  );
});

test('the names of a window make a filter that finds its jobs', () => {
  equal(filterOfNames(['web', 'db/a']), 'name:web,db/a');
  equal(filterOfNames(Array.from({ length: 200 }, (_, number) => `db/${number}`)), 'name:db/');
});

test('a policy reads as a sentence', () => {
  const spec = {
    when: ['lost', 'failed'],
    channel: 'finance',
    jobs: 'billing/*',
    after: 2,
    escalate: [
      { after: '15m', channel: 'pager' },
      { after: '1h', to: 'ada' },
    ],
  };
  deepEqual(policyTexts(spec), {
    sentence: 'When a job fails or a run is lost, notify finance; 15 min later, pager; 1 h later, finance (ada)',
    conditions: 'Only billing/* · After 2 failures in a row',
  });
  for (const kind of objects.policy.when.words) notEqual(kindText(kind), kind);
});

test('a chat is known by its host alone', () => {
  equal(chatType(' https://Hooks.Slack.com/services/T1'), 'slack');
  equal(chatType('https://oapi.dingtalk.com/robot/send?access_token=1'), 'dingtalk');
  equal(chatType('https://notslack.com/slack.com'), undefined);
  for (const type of Object.keys(CHATS)) ok(objects.channel.type.words.includes(type), type);
});

test('workers and executors have hosts, and members show the tags that people gave', () => {
  deepEqual(['web3/2117/8f3c', 'http://web4:9999/', 'http://[::1]:9/'].map(hostOf), ['web3', 'web4', '[::1]']);
  deepEqual(ownTags({ app: 'x', 'gone.billing': '1', 'app.shop': '4' }), [['app', 'x']]);
});

test('a finding that members share is told once', () => {
  const findings = [
    ['n1', 'slow'],
    ['n2', 'fast'],
    ['n3', 'slow'],
  ].map(([member, detail]) => ({ member, detail }));
  deepEqual(
    sharedFindings(findings).map(({ members }) => members.join()),
    ['n1,n3', 'n2'],
  );
});

test('names are offered for the last word of a list', () => {
  deepEqual(completions('a, b', ['a', 'bb']), ['a, bb']);
  deepEqual(completions('a', ['a', 'bb']), ['a', 'bb']);
});

test('parameters and schedules are read without braces', () => {
  equal(
    factText({ day: { type: 'date' }, n: { choices: [1, 2], default: 1 } }),
    'day: type date\nn: choices 1, 2 · default 1',
  );
  equal(
    factText(['@daily', { cron: '@weekly', parameters: { full: true } }]),
    '@daily\ncron @weekly · parameters full true',
  );
});

test('the copy of a ping job does not have its address', () => {
  deepEqual(copyOf({ ping: { uuid: 'u' }, owner: 'ada' }), { ping: {}, owner: 'ada' });
});

test('a request keeps its key until it is answered, but not for ever', () => {
  const keys = new RequestKeys();
  deepEqual([keys.take('send', 0, 'a'), keys.take('other', 0, 'b'), keys.take('send', 1, 'c')], ['a', 'b', 'a']);
  keys.answered('send', 503);
  equal(keys.take('send', 2, 'd'), 'a');
  keys.answered('send', 202);
  deepEqual([keys.take('send', 3, 'e'), keys.take('other', DAY, 'f')], ['e', 'f']);
});

test('a job sets off those after it, up to one with a schedule', () => {
  const steps = [
    { name: 'a' },
    { name: 'b', after: { a: 'succeeded' } },
    { name: 'c', after: { b: 'succeeded' } },
    { name: 'd', after: { b: 'succeeded' }, schedule: '@daily' },
    { name: 'e', after: { d: 'succeeded' } },
  ];
  deepEqual([followersOf(steps, 'a'), followersOf(steps, 'c')], [['b', 'c'], []]);
});

test('a planned pause takes out its beginning, and not its end', () => {
  const days = status => [1, 2, 3, 4].filter(day => isPausedAt(status, iso(day * DAY)));
  deepEqual(days({ planned_pauses: [{ since: iso(2 * DAY), until: iso(4 * DAY) }] }), [2, 3]);
  deepEqual([days({ paused: { until: iso(DAY) } }), days({ paused: {} }).length, days({})], [[1], 4, []]);
});

test('remembered offsets give the times that Intl does, also around a change of the clocks', () => {
  for (const timeZone of ['Europe/Berlin', 'Australia/Lord_Howe', 'America/Santiago', 'Asia/Kathmandu']) {
    const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
    for (let time = Date.parse('2026-03-27'); time < Date.parse('2026-04-07'); time += 899_123)
      equal(wall(time, timeZone), format.format(time));
  }
  equal(wall('0002-01-01T06:00:00Z', 'UTC'), '0002-01-01 06:00:00');
});

test('the parts of an instant are one bar, which is green only if all are known to be', () => {
  const runs = ['e 9/9', 'd 2/2', 'd 1/2 failed', 'c 1/2', 'c 2/2', 'c 1/2 failed', 'plain', 'a 2/2'].map(id => {
    const [instant, shard, state = 'succeeded'] = id.split(' ');
    return { id, state, shard, instant: shard && instant };
  });
  const last = { instant: 'e', parts: { state: 'failed', failed_run: 'e 3/9' } };
  deepEqual(
    foldedBriefs({ runs, last }).map(({ id, state }) => `${id}: ${state}`),
    ['e 3/9: failed', 'd 1/2 failed: failed', 'c 1/2: succeeded', 'plain: succeeded'],
  );
});

test('a pause that has ended is no reason any more', () => {
  const parts = [
    { reason: 'disk', until: iso(DAY) },
    { reason: 'hold', until: null },
  ];
  deepEqual(
    [0, 2 * DAY].map(time => pauseReasons({ parts }, time)),
    ['disk; hold', 'hold'],
  );
  equal(pauseReasons({ reason: 'unread' }, 0), 'unread');
});

test('a number that the browser would round is found', () => {
  for (const number of ['9007199254740993', '-12345678901234567.89', '1e-999'])
    equal(inexactNumber(`{"a\\"":[1,${number}]}`), number);
  equal(inexactNumber('[0,100.0,1e-07,0.1,true,"9007199254740993"]'), undefined);
});

test('three or more equal entries of a history share a row, but the newest run has its own', () => {
  for (const [entries, sizes] of Object.entries({ 'a===': '13', 'a==': '111', 'ab==c=': '1311', '====': '13' })) {
    const rows = historyRows([...entries].map(letter => ({ continues: letter === '=', run: 'r' })));
    deepEqual(rows.map(row => row.length).join(''), sizes, entries);
  }
  equal(historyRows([{}, { continues: true }, { continues: true }]).length, 1);
});

test('a skipped time is found in the entry that covers it', () => {
  const at = second => `2026-01-01T00:00:0${second}Z`;
  const entries = [{ at: at(6), outcome: 'failed' }, { at: at(5), first: at(3), outcome: 'skipped' }, { at: at(1), outcome: 'missed' }];
  deepEqual([1, 2, 3, 4, 5, 6].map(second => entries.indexOf(skipAt(entries, at(second)))), [2, -1, 1, 1, 1, -1]);
});

test('a node is not blamed for a shard that fails', () => {
  const runs = shard => [1, 2].flatMap(() => [{ node: 'n1', state: 'failed', shard }, { node: 'n2', state: 'succeeded', shard }]);
  equal(onlyFailingNode(runs('1/1')), 'n1');
  equal(onlyFailingNode(runs('2/4')), undefined);
});

test('a chart begins with the first day that has a run, and needs two days', () => {
  for (const [days, shown] of Object.entries({ '000': '', '001': '', '0102': '102', 10: '10' })) {
    const found = daysWithData([...days].map(runs => ({ runs: Number(runs) })));
    deepEqual(found.map(day => day.runs).join(''), shown);
  }
});

test('the tokens of a script add up to the script', () => {
  const cases = [
    ['if a#b "#" $x \\" # done', 'keyword string variable comment'],
    ['cp /in/x "open', 'string'],
    ["#!/usr/bin/python3\nimport os; 'a\\'b'", 'comment keyword string'],
    ['#!/usr/bin/perl\nif', ''],
    ['SELECT $1 -- x', 'keyword variable comment', 'sql'],
  ];
  for (const [script, kinds, language = languageOf(script)] of cases) {
    const found = tokens(script, language);
    deepEqual(found.map(({ text }) => text).join(''), script);
    deepEqual(found.flatMap(({ kind }) => kind ?? []).join(' '), kinds);
  }
});

test('a failure is current until a success follows, or for as long as it recurs', () => {
  const meanings = { f: { outcome: 'failed' }, s: { outcome: 'succeeded' }, r: { outcome: 'running' }, e: { kind: 'edit' } };
  const cases = { ss: undefined, rfs: 1, efs: 1, sffs: undefined, sfsf: 1, sefsf: undefined };
  for (const [letters, run] of Object.entries(cases))
    deepEqual(currentFailure([...letters].map((letter, index) => ({ ...meanings[letter], run: index }))), run, letters);
});

test('a node is named only if its runs alone fail', () => {
  // Each letter is a run on that node, and a capital is a failure.
  for (const [letters, node] of Object.entries({ AbA: 'a', Ab: undefined, AA: undefined, AAab: undefined, ABc: undefined })) {
    const runs = [...letters].map(name => ({ node: name.toLowerCase(), state: name < 'a' ? 'failed' : 'succeeded' }));
    deepEqual(onlyFailingNode(runs), node, letters);
  }
});
