// A small virtual DOM: each render describes the whole page, and only the differences are applied.
// Text only ever becomes a text node, so nothing needs escaping.

/** @typedef {{ node: any, props: Props }} Drawn */
/** @type {WeakMap<Node, Map<string, Drawn>>} */
const drawn = new WeakMap();
/** @type {() => Child} */
let page = () => null;
let isPlanned = false;

/**
 * Describes an element: `h('a.quiet', { href }, 'text')`. Besides attributes and `on…` handlers, props may have `key`
 * (its identity in a list), `style` (a mapping), `draft` (a value, applied only without focus) and `mounted` (called
 * with the new element).
 * @param {string} selector
 * @param {Props | Child} [first]
 * @param {Child[]} rest
 * @returns {Tree}
 */
export function h(selector, first, ...rest) {
  const hasProps = first && typeof first === 'object' && !Array.isArray(first) && !('selector' in first);
  return hasProps
    ? { selector, props: /** @type {Props} */ (first), children: rest }
    : { selector, props: {}, children: [/** @type {Child} */ (first), ...rest] };
}

/**
 * Sets `describe` as the root render function.
 * @param {() => Child} describe
 */
export function mount(describe) {
  page = describe;
  draw();
}

/** Brings the page up to date at once. */
export function draw() {
  isPlanned = false;
  const focused = document.activeElement;
  fill(document.body, [page()]);
  // A button may vanish by its own effect, and the keyboard should not have to start again from the menu.
  if (focused?.isConnected === false && document.activeElement === document.body)
    document.querySelector('main')?.focus({ preventScroll: true });
}

/** Schedules a render for the next frame. Hidden tabs get no frames, so they do no work. */
export function redraw() {
  if (!isPlanned) requestAnimationFrame(() => isPlanned && draw());
  isPlanned = true;
}

/**
 * @param {Child[]} children
 * @param {Map<string, Tree | string>} found Collects them, keyed by position.
 */
function flatten(children, found = new Map(), path = '') {
  children.forEach((child, index) => {
    if (child === null || child === undefined || child === false || child === '') return;
    if (Array.isArray(child)) flatten(child, found, `${path}${index}.`);
    else if (typeof child === 'object') found.set(`${path}${child.props.key ?? index} ${child.selector}`, child);
    else found.set(path + index, String(child));
  });
  return found;
}

/**
 * @param {Element} parent
 * @param {Child[]} children
 */
function fill(parent, children) {
  if (!children.length && !parent.firstChild) return;
  const present = drawn.get(parent) ?? new Map();
  const wanted = flatten(children);
  drawn.set(parent, present);
  for (const [key, { node }] of present) if (!wanted.has(key) && present.delete(key)) node.remove();
  let place = parent.firstChild;
  for (const [key, child] of wanted) {
    const item = present.get(key) ?? { node: create(child), props: {} };
    present.set(key, item);
    if (item.node === place) place = item.node.nextSibling;
    else parent.insertBefore(item.node, place);
    if (typeof child !== 'string') update(item, child);
    else if (item.node.data !== child) item.node.data = child;
  }
}

/** @param {Tree | string} child */
function create(child) {
  if (typeof child === 'string') return new Text();
  const [tag, ...classes] = child.selector.split('.');
  const node = ['svg', 'path'].includes(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag || 'div');
  if (classes.length) node.setAttribute('class', classes.join(' '));
  const { mounted } = child.props;
  if (mounted instanceof Function) queueMicrotask(() => mounted(node));
  return node;
}

/**
 * @param {Drawn} item
 * @param {Tree} tree
 */
function update(item, { props, children }) {
  const { node, props: old } = item;
  item.props = props;
  fill(node, children);
  for (const name in { ...old, ...props }) {
    const value = props[name];
    if (name.startsWith('on'))
      node[name] = value && ((/** @type {Event} */ event) => handle(node, /** @type {Function} */ (value), event));
    else if (name === 'style')
      for (const [property, text] of Object.entries(value ?? {})) node.style.setProperty(property, text);
    else if (name === 'checked') node.checked = value;
    else if (name === 'draft' && node !== document.activeElement) node.value = value;
    else if (value === old[name] || ['key', 'mounted', 'draft'].includes(name)) continue;
    else if (name === 'value') node.value = value ?? '';
    else if (value === false || value === null || value === undefined) node.removeAttribute(name);
    else node.setAttribute(name, String(value));
  }
}

/**
 * Calls a handler; until it is done, a second click does nothing.
 * @param {Element} node
 * @param {Function} handler
 * @param {Event} event
 */
async function handle(node, handler, event) {
  if (event.type === 'submit') event.preventDefault();
  const isCommand = ['click', 'submit'].includes(event.type);
  if (isCommand && node.ariaBusy) return;
  if (isCommand) node.ariaBusy = 'true';
  let isDrawn = false;
  try {
    const work = handler(event);
    draw();
    isDrawn = !(work instanceof Promise);
    await work;
  } finally {
    if (isCommand) node.ariaBusy = null;
    if (!isDrawn) redraw();
  }
}
