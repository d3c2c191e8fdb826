// Types for rendering. API types are in types.d.ts.

type Mapping = Record<string, any>;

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
/** Sets a view up, and returns a renderer for it. */
type View = (name: string) => () => Child;

/** The generated description of a field of a job or another object. */
interface Described {
  /** The control that `editor/form.js` draws; a `group` has none but those of its fields. */
  form: string;
  /** The field that is set when the group is written as a single value. */
  short?: string;
  isTask?: boolean;
  isTenantDefault?: boolean;
  words?: string[];
  /** Whether only the values in `words` are allowed. */
  isChoice?: boolean;
  /** The types of channel that have it, if not all do, and those that need it. */
  types?: string[];
  neededBy?: string[];
  /** The default value. */
  standard?: unknown;
  example?: unknown;
  help: string;
}

type Role = NonNullable<API.Caller['role']>;
/** As the console asks for it: whole, and with its newest runs. */
type Job = API.Job & { spec: API.JobSpec; status: { runs: BriefRun[] } };
type Run = API.Run;
type BriefRun = API.JobBriefRun;
type LogLine = API.LogLine;
type Member = API.Member;
type Trouble = API.Attention;
type Caller = API.Caller;

interface Page<Item> {
  items: Item[];
  next: string | null;
  total?: number;
}

interface FeedEvent {
  kind: string;
  object: Mapping;
}

declare namespace Intl {
  function supportedValuesOf(key: string): string[];
}
type Coded = import('./core/reasons.js').Coded;
