// The few helpers that every page needs. All text passes through them, and loses the chosen tenant's prefix here.
import { linkOf, tenantHeaders, withPlainKeys } from './tenant.js';

const plain = value => typeof value === 'string' ? withPlainKeys(value) : value;

/** Stored data, which is shown exactly as it is. */
export const verbatim = value => document.createTextNode(value);

/** Makes an element: el('p.soft', {id: 'x'}, 'text', child). Functions are listeners. */
export function el(kind, attributes, ...children) {
  const [tag, ...classes] = kind.split('.');
  const node = document.createElement(tag);
  if (classes.length) node.className = classes.join(' ');
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (typeof value === 'function') node.addEventListener(name, value);
    else if (value !== null && value !== undefined && value !== false) node.setAttribute(name, value === true ? '' : name === 'title' || name === 'aria-label' ? plain(value) : name === 'href' ? linkOf(value) : value);
  }
  node.append(...children.flat().filter(child => child !== null && child !== undefined && child !== false).map(plain));
  return node;
}

/** Sets a text only when it changes, so that a selection stays. */
export function text(node, value) {
  const shown = plain(value);
  if (node.textContent !== shown) node.textContent = shown;
}

/** Shows one child for each item, keeps those that there are, and changes them. */
export function each(parent, items, keyOf, make) {
  const known = new Map([...parent.children].map(child => [child.dataset.key, child]));
  let place = parent.firstElementChild;
  for (const item of items) {
    const key = String(keyOf(item));
    let child = known.get(key);
    if (!child) {
      child = make(item);
      child.dataset.key = key;
    }
    known.delete(key);
    if (child === place) place = place.nextElementSibling;
    else parent.insertBefore(child, place);
    child.update?.(item);
  }
  for (const gone of known.values()) gone.remove();
}

/** A table row whose cells show what the functions return; it is changed with each new item. */
export function row(columns, item) {
  const cells = columns.map(column => el(`td${column.class ? '.' + column.class : ''}`));
  const made = el('tr', null, cells);
  made.update = now => columns.forEach((column, i) => {
    const shown = column.show(now);
    if (shown instanceof Node) {
      if (cells[i].innerHTML !== shown.outerHTML) cells[i].replaceChildren(shown);
    } else text(cells[i], shown);
    cells[i].title = plain(column.title?.(now) ?? '');
  });
  made.update(item);
  return made;
}

export const headOf = columns => el('thead', null, el('tr', null, columns.map(column => el(`th${column.class ? '.' + column.class : ''}`, { scope: 'col' }, column.name))));

/** A table, and its body for the rows. */
export function tableOf(columns) {
  const body = el('tbody');
  return { body, table: el('table', null, headOf(columns), body) };
}

const whole = new Intl.NumberFormat('en'), short = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 });

export const number = value => value === null || value === undefined ? '–' : whole.format(Math.round(value));

/** A rate: small ones with a fraction. */
export const rate = value => value === null || value === undefined ? '–' : (value < 10 ? short : whole).format(value < 10 ? value : Math.round(value));

/** Milliseconds with a unit that fits. */
export function duration(ms) {
  if (ms === null || ms === undefined || !isFinite(ms)) return '–';
  if (ms < 1) return `${short.format(ms * 1000)} µs`;
  if (ms < 1000) return `${ms < 100 ? short.format(ms) : number(ms)} ms`;
  if (ms < 120_000) return `${short.format(ms / 1000)} s`;
  if (ms < 7_200_000) return `${number(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${number(ms / 3_600_000)} h` : `${number(ms / 86_400_000)} days`;
}

const moment = new Intl.DateTimeFormat('en-GB', {
  day: 'numeric', month: 'short', year: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', timeZoneName: 'longOffset',
});

/** The name of the reader's time zone. */
export const localZone = moment.resolvedOptions().timeZone;

/** A time on the reader's clock, with the offset that applied then. No other code formats a time. */
export const when = time => moment.format(new Date(time)).replace(/GMT(\+00:00)?/, 'UTC');

/** How long ago it was. */
export function ago(time) {
  const seconds = Math.max(0, (Date.now() - new Date(time)) / 1000);
  const [count, unit] = seconds < 60 ? [seconds, 's'] : seconds < 3600 ? [seconds / 60, 'min'] : seconds < 172_800 ? [seconds / 3600, 'h'] : [seconds / 86_400, 'days'];
  return seconds < 2 ? 'just now' : `${Math.floor(count)} ${unit} ago`;
}

/** How long ago it was, as an element that the dashboard keeps up to date. */
export const agoNode = (time, kind = 'time') => el(kind, { datetime: time, title: when(time), 'data-relative': true }, ago(time));

/** JSON without its line breaks; those in texts are escaped. */
export const oneLine = json => json.replace(/\n\s*/g, ' ');

/** The page of the command that led to an event. */
export const eventPath = event => `#/commands/${event.commandId}/${event.position}`;

export const plural = (count, one, many = one + 's') => `${number(count)} ${count === 1 ? one : many}`;

/** The server has asked for a login instead of responding. */
export class SignedOut extends Error {
  message = 'Your sign-in has expired. Reload the page to sign in again.';
}

/** Data of this server. The message of a problem is that of the error. */
export async function fetchJson(address, options) {
  const answer = await fetch(address, { ...options, redirect: 'manual', headers: { Accept: 'application/json', ...tenantHeaders, ...options?.headers } });
  if (answer.status === 204) return null;
  const refusal = `The server returned HTTP ${answer.status}.`;
  const isJson = answer.headers.get('content-type')?.includes('json');
  if (answer.type === 'opaqueredirect' || answer.status === 401 || (answer.ok && !isJson)) throw new SignedOut();
  if (!isJson) throw new Error(refusal);
  const body = await answer.json();
  if (!answer.ok) throw new Error(body.detail ?? body.title ?? refusal);
  return body;
}
