import { asOfPath } from './asof.js';
import { deleteButton, deletionOf } from './deletion.js';
import { changes } from './diff.js';
import { ago, agoNode, each, el, eventPath, fetchJson, number, oneLine, plural, text, verbatim } from './dom.js';
import { eventWindow } from './events.js';
import { jumpForm, versionOf } from './jump.js';
import { tenantChoice } from './notice.js';
import { redactButton } from './redact.js';
import { search } from './search.js';
import { addressIn, storedName, tenant, tenantIn } from './tenant.js';
import { timersOfStream } from './timers.js';

/** The list of streams with a text to search for, or one stream at a version or date. */
export function streams(main, [name, place]) {
  if (!name) return search(main, place);
  const stored = storedName(name), owner = tenantIn(stored);
  return tenant && owner !== tenant ? foreignStream(main, stored, owner) : stream(main, stored, place);
}

function foreignStream(main, name, owner) {
  main.replaceChildren(el('h1', null, name),
    el('p.lead', null, `This stream belongs to ${owner ? `tenant ${owner}` : 'no tenant'}, but the dashboard is limited to tenant ${tenant}.`),
    el('p', null, el('a', { href: addressIn(owner) }, owner ? `Switch to tenant ${owner}` : 'Switch to all tenants')));
  return null;
}

/** The metadata below the body of an event. */
const notesOf = event => [
  `record ${event.position}`, event.tenant && `tenant ${event.tenant}`, event.correlationId && `correlation id ${event.correlationId}`,
  ...Object.entries(event.headers ?? {}).map(([key, value]) => `${key}: ${value}`),
].filter(Boolean).map(note => ` · ${note}`);

const eventRow = (name, event, choose) => el('li', null,
  el('button.pick', { type: 'button', click: () => choose(event.version), 'aria-label': `Version ${event.version}: ${event.type}` },
    el('span.n.soft', null, number(event.version)),
    el('span', null, event.type, el('span.mono.soft.wide', null, verbatim(oneLine(event.body)))),
    agoNode(event.time, 'time.soft')),
  el('div.detail', null, el('pre', null, verbatim(event.body)), el('p.soft', null, el('a', { href: eventPath(event) }, 'Show command'), notesOf(event)),
    redactButton(name, event)));

/** The state of an aggregate at a version, with a slider through its history. */
function statePanel(name, slide) {
  const slider = el('input', { type: 'range', min: 1, 'aria-label': 'Version', input: () => slide(Number(slider.value)) });
  const title = el('h2'), note = el('p.soft'), state = el('pre.state', { tabindex: 0, 'aria-label': 'State' });
  const node = el('section.past', { 'aria-label': 'State', hidden: true }, el('div.head', null, title, note), slider, state,
    el('p', null, el('a', { href: asOfPath(name) }, 'State as of a time')));
  let turn = 0, shown = 0, last = 0;
  const showPlace = () => text(note, !shown ? '' : shown === last ? 'current' : `of ${number(last)}`);
  return { node, grow, show };

  function grow(events) {
    slider.max = last = events.last;
    node.hidden = !events.isAggregate || last === 0;
    showPlace();
  }

  async function show(version) {
    const now = ++turn;
    slider.value = version;
    if (node.hidden) return;
    const at = await fetchJson(`api/state?stream=${encodeURIComponent(name)}&version=${version}`).catch(error => ({ error }));
    if (now !== turn) return;
    shown = version;
    text(title, `State at version ${number(version)}`);
    showPlace();
    if (at.error) return text(state, at.error.message);
    state.replaceChildren(...changes(at.stateBefore ?? '', at.state ?? '').map(([kind, line]) => el(`span${kind ? '.' + kind : ''}`, null, verbatim(line + '\n'))));
  }
}

function stream(main, name, place) {
  const [category, ...key] = name.split('/'), events = eventWindow(name);
  const lead = el('p.lead'), list = el('ol.events', { 'aria-label': 'Events, newest first' }), timers = timersOfStream(), hint = el('div');
  const earlier = el('button', { type: 'button', hidden: true, click: () => attempt(events.earlier) }, 'Earlier events');
  const later = el('button.later', { type: 'button', hidden: true, click: () => attempt(events.later) });
  const cut = el('p.soft', { hidden: true }, 'Earlier events were truncated or have expired.'), remark = el('p.bad', { 'aria-live': 'polite' });
  const jump = jumpForm(wanted => attempt(() => go(wanted)), () => events.last), deletion = deleteButton(name);
  const panel = statePanel(name, version => attempt(() => reach(version)));
  let chosen = 0, looks = 0, absence = null;
  main.replaceChildren(el('p.path', null, el('a', { href: '#/streams' }, 'Streams'), ` / ${category}`), el('h1', null, key.join('/') || name), lead, hint, timers,
    el('p.soft', null, el('a', { href: `#/rejections/${encodeURIComponent(name)}` }, 'Rejections'), deletion), jump, remark,
    el('div.stream', null, el('section', { 'aria-label': 'Events' }, later, list, earlier, cut), panel.node));
  return refresh;

  async function refresh() {
    if (looks % 3) return void looks++;
    const before = events.last, follows = chosen === before;
    await events.update(() => chosen === before);
    if (!events.last) absence ??= await whyEmpty();
    looks++;
    show();
    if (!events.last || events.last === before) return;
    if (!before && place) await attempt(() => go(place));
    if (!chosen || (follows && chosen === before)) await choose(events.last);
  }

  async function whyEmpty() {
    const why = await deletionOf(name) ?? (events.isTruncated ? 'All events of this stream were truncated or have expired.' : null);
    if (!why && !tenantIn(name)) hint.replaceChildren(await tenantChoice());
    return why ?? 'This stream has no events.';
  }

  function show() {
    each(list, events.shown, event => event.version, event => eventRow(name, event, choose));
    timers.show(events.laterCount ? events.newest : events.shown);
    for (const item of list.children) {
      const isChosen = Number(item.dataset.key) === chosen;
      item.classList.toggle('chosen', isChosen);
      item.firstChild.setAttribute('aria-expanded', isChosen);
    }
    text(lead, events.last ? `${plural(events.last, 'event')}, the last one ${ago(events.newest[0].time)}` : absence);
    text(later, plural(events.laterCount, 'later event'));
    panel.grow(events);
    hint.hidden = events.last > 0;
    deletion.hidden = jump.hidden = events.last === 0;
    later.hidden = events.laterCount === 0;
    cut.hidden = events.last === 0 || !events.isTruncated;
    earlier.hidden = events.last === 0 || events.shown.at(-1).version === 1 || events.isTruncated;
  }

  async function attempt(work) {
    text(remark, '');
    await work().catch(error => text(remark, error.message));
    show();
  }

  function choose(version) {
    chosen = version;
    if (list.isConnected) history.replaceState(null, '', `#/streams/${encodeURIComponent(name)}/${version}`);
    show();
    return panel.show(version);
  }

  /** The slider sends many versions, and only the last one is loaded. */
  async function reach(version) {
    await Promise.all([choose(version), events.include(version, () => chosen === version)]);
  }

  async function go(wanted) {
    const { version, note = '' } = await versionOf(name, wanted, events.last);
    await reach(version);
    text(remark, note);
    show();
    list.querySelector('.chosen')?.scrollIntoView({ block: 'nearest' });
  }
}
