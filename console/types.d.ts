// What the API answers, as far as the console reads it, and what a page is made of.

type Mapping = Record<string, any>;
type Role = 'reader' | 'operator' | 'editor' | 'admin';

interface Tree {
  selector: string;
  props: Props;
  children: Child[];
}
type Child = Tree | string | number | false | null | undefined | Child[];
interface Props {
  [name: string]: unknown;
  [event: `on${string}`]: (event: any) => unknown;
}
/** Sets a view up, and returns what draws it. */
type View = (name: string) => () => Child;

/** What the master's tables say of a field of a job. */
interface Described {
  /** The control that `editor/form.js` draws; a `group` has none but those of its fields. */
  form: string;
  /** The field that a group is, where it is written as one value. */
  short?: string;
  isTask?: boolean;
  isTenantDefault?: boolean;
  words?: string[];
  /** What leaving it out comes to. */
  standard?: unknown;
  example?: unknown;
  help: string;
}

interface Page<Item> {
  items: Item[];
  next: string | null;
  total?: number;
}
interface Caller {
  name: string;
  kind: string;
  tenant: string;
  roles: Record<string, Role>;
  cluster_role: Role | null;
  session: string;
  language?: string;
  zone?: string;
  mail?: string;
}
interface BriefRun {
  id: string;
  state: string;
  claimed: string;
  duration_ms: number | null;
}
interface Run extends BriefRun {
  job: string;
  instant: string;
  finished: string | null;
  attempt: number;
  shard: string;
  node: string;
  reason: string;
  cause: string;
  cause_detail: string;
  exit: { kind: string; value: number } | null;
  kill: { by: string; at: string } | null;
  unconfirmed?: { cause: string; detail: string } | null;
  progress?: { percent: number; text: string };
  results?: Record<string, string>;
}
interface Pause {
  reason: string;
  until: string | null;
}
interface Job {
  name: string;
  uid: string;
  version: number;
  spec: Mapping;
  unreadable?: string;
  status: {
    words: string;
    next: string | null;
    paused: (Pause & { parts?: Pause[] }) | null;
    open_runs: number;
    last: Run | null;
    runs: BriefRun[];
    warnings?: string[];
  };
}
interface Member {
  name: string;
  role: string;
  state: string;
  draining: boolean;
  deadline: string | null;
  address: string;
  version: string;
  tags: Record<string, string>;
  open_runs: number;
  clock_offset_ms: number | null;
  load: { slots: number } | null;
  troubles: string[];
}
interface Trouble {
  kind: string;
  job: string;
  what: string;
  name?: string;
  run?: string;
  last?: Run;
  count?: number;
  said?: string;
  obstacle?: string;
}
interface LogLine {
  o: number;
  t: string;
  s: string;
  l: string;
}
interface FeedEvent {
  kind: string;
  object: Mapping;
}

declare namespace Intl {
  function supportedValuesOf(key: string): string[];
}
