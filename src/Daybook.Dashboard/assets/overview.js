import { askToAccept, askToAcceptOrder, askToRebuild, askToResume, possibleActions } from './actions.js';
import { chart } from './chart.js';
import { duration, each, el, fetchJson, number, plural, rate, row, tableOf, text } from './dom.js';
import { runsTimers, withoutHealthyEngineRows } from './engine.js';
import { stuckElsewhere } from './jobs.js';
import { distributionOf } from './load.js';
import { partitionList } from './partitions.js';
import { parts } from './parts.js';
import { askToPause, pauseList, pauseRow } from './pauses.js';
import { upgrade } from './upgrade.js';

const ChartSeconds = 180, RateSeconds = 10;
const states = { CatchingUp: 'catching up' };
const stateOf = state => states[state] ?? state.toLowerCase();
const isHalted = state => state === 'Parked' || state === 'Stopped';

/** When a projection has caught up, at its present speed. */
function etaOf(projection, recorded) {
  const gained = (projection.applied ?? 0) - (recorded ?? 0);
  if (projection.lag < 1000 || projection.applied === null || isHalted(projection.state)) return '';
  return gained > 0 ? `, ${duration(1000 * projection.lag / gained)} left` : ', falling behind';
}

const buildOf = p => [p.kind === 'reaction' ? 'reaction' : `v${p.version}`, p.build > 1 ? `build ${p.build}` : '', p.isCurrent ? '' : 'not active yet'];

const projectionColumns = (recorded, may, refresh) => [
  { name: 'Name', show: p => el('span', null, p.name, el('small', null, buildOf(p).filter(Boolean).join(', '))) },
  { name: 'State', show: p => el(isHalted(p.state) ? 'span.bad' : 'span', null, stateOf(p.state), p.skipped ? `, ${plural(p.skipped, 'event')} skipped` : '',
    may('rebuild') && p.kind === 'projection' && p.isCurrent ? el('button.quiet', { type: 'button', 'aria-label': `Rebuild ${p.name}`, click: () => askToRebuild(p, refresh) }, 'Rebuild') : null,
    may('pause-consumer') && p.isCurrent && p.state !== 'Paused' && !runsTimers(p) ? el('button.quiet', { type: 'button', 'aria-label': `Pause ${p.name}`, click: () => askToPause(p, refresh) }, 'Pause') : null) },
  { name: 'Order', class: 'wide', show: p => p.order ? el('span', null, p.order.replace('By', 'by ').toLowerCase(), el('small', null, p.orderReason)) : '' },
  { name: 'Lag', class: 'n', show: p => `${number(p.lag)}${etaOf(p, recorded())}` },
  { name: 'Applied /s', class: 'n wide', show: p => rate(p.applied) },
];

const commandColumns = [
  { name: 'Command', show: c => c.name },
  { name: 'Per second', class: 'n', show: c => rate(c.rate) },
  { name: 'Rejected', class: 'n wide', show: c => c.refused ? rate(c.refused) : '' },
  { name: 'Failed', class: 'n wide', show: c => c.failed ? el('span.bad', null, rate(c.failed)) : '' },
  { name: 'Median', class: 'n', show: c => duration(c.median) },
  { name: 'p99', class: 'n', show: c => duration(c.p99) },
];

const processColumns = [
  { name: 'Process', show: p => p.name, title: p => p.name },
  { name: 'Partitions', class: 'n', show: p => number(p.partitions) },
  { name: 'Records /s', class: 'n', show: p => rate(p.recorded) },
];

const linkTo = halt => el('a.mono', { href: `#/streams/${encodeURIComponent(halt.stream)}/${halt.version}` }, `${halt.stream} · ${halt.version}`);

const othersOf = item => item.otherPartitions ? ` and ${plural(item.otherPartitions, 'other')}` : '';

/** A failure that is about no single event is retried wherever it has parked the projection. */
const toRetry = halt => halt.otherPartitions && !halt.stream ? { ...halt, partition: null } : halt;

const troubleRow = trouble => el('li', null, el('b', null, trouble.what), trouble.otherPartitions ? ` (like ${plural(trouble.otherPartitions, 'other')})` : '', ` ${trouble.why}`);

function haltRow(halt, may, refresh) {
  return el('li', null,
    el('b', null, `${halt.title} `), `is ${halt.isIncomplete ? 'incomplete' : halt.isOutOfOrder ? 'out of order' : stateOf(halt.state)} on partition ${halt.partition}${othersOf(halt)}`,
    halt.stream ? el('p.event', null, 'at ', linkTo(halt), el('span.mono.soft', null, `  ${halt.type}`)) : null,
    halt.error ? el('p.why', { title: halt.error }, halt.error) : null,
    may('resume') && halt.isOutOfOrder ? el('div.acts', null,
      el('button.danger', { type: 'button', click: () => askToAcceptOrder(halt, refresh) }, 'Accept')) : null,
    may('resume') && halt.isIncomplete ? el('div.acts', null,
      el('button.danger', { type: 'button', click: () => askToAccept(halt, refresh) }, 'Accept')) : null,
    may('resume') && (halt.state === 'Parked' || halt.offset !== null) ? el('div.acts', null,
      halt.state === 'Parked' ? el('button', { type: 'button', click: () => askToResume(toRetry(halt), false, refresh) }, 'Retry') : null,
      halt.offset === null ? null : el('button.danger', { type: 'button', click: () => askToResume(halt, true, refresh) }, 'Skip')) : null);
}

const lettersRow = reaction => el('li', null,
  el('b', null, `${reaction.name} `), 'has ', el('a', { href: '#/dead-letters' }, plural(reaction.deadLetters, 'dead letter')));

const section = (title, note, ...content) => el('section', { 'aria-label': title }, el('div.head', null, el('h2', null, title), note), ...content);

export function overview(main) {
  let recorded = null, actions = null;
  const may = action => actions.has(action), columns = projectionColumns(() => recorded, may, refresh), pauses = pauseList(), elsewhere = stuckElsewhere();
  const title = el('h1', { 'aria-live': 'polite' }, 'Loading…'), lead = el('p.lead'), halts = el('ul.troubles', { 'aria-label': 'What needs attention' });
  const perSecond = el('span.big', null, '–'), refused = el('span.also'), median = el('span.big', null, '–'), p99 = el('span.also');
  const commandsChart = chart('Commands per second in the last three minutes', rate, ['area', 'main', 'wrong']);
  const latencyChart = chart('Median and 99th percentile latency in the last three minutes', duration, ['main', 'second']);
  const projections = tableOf(columns), commands = tableOf(commandColumns), processes = tableOf(processColumns), partitions = partitionList(), others = parts(), level = upgrade();
  const none = el('p.empty', null, 'The book has no projections.');
  const commandNote = el('p.soft'), partitionNote = el('p'), distribution = el('p.soft.distribution'), owners = section('Processes', null, processes.table);
  main.replaceChildren(
    title, lead, halts,
    el('section.charts', { 'aria-label': 'Commands' },
      el('div', null, el('div.figure', null, el('h2', null, 'Commands'), perSecond, refused), commandsChart),
      el('div', null, el('div.figure', null, el('h2', null, 'Latency'), median, p99), latencyChart)),
    el('div.under', null, commands.table, commandNote),
    section('Projections and reactions', null, projections.table, none),
    owners,
    section('Partitions', partitionNote, distribution, partitions.node),
    others.node, level.node);

  return refresh;

  async function refresh() {
    const [possible, now] = await Promise.all([possibleActions(), fetchJson('api/overview')]);
    const seconds = await withEarlierSeconds(now.seconds), shown = withoutHealthyEngineRows(now.projections);
    actions = possible;
    recorded = now.partitions.recorded;
    showTroubles(now, [...elsewhere(now), ...pauses(now.projections)], title, lead, halts, item => (item.since ? pauseRow : haltRow)(item, may, refresh));
    showCommands(seconds, perSecond, refused, median, p99, commandsChart, latencyChart);
    each(projections.body, shown, p => `${p.name}/${p.version}/${p.build}`, p => row(columns, p));
    projections.table.hidden = !(none.hidden = shown.length > 0);
    showCommandTypes(now, commands, commandNote);
    owners.hidden = now.processes.length < 2;
    each(processes.body, now.processes, p => p.name, p => row(processColumns, p));
    text(partitionNote, `${plural(now.partitions.count, 'partition')}, ${number(now.partitions.records)} records`);
    text(distribution, now.distribution ? distributionOf(now.distribution) : '');
    await Promise.all([partitions.refresh(now.partitions.count), others.refresh(), level.refresh()]);
  }
}

/** The overview is measured from the moment a page opens. The time before comes from the history, with null for its gaps. */
async function withEarlierSeconds(seconds) {
  if (seconds.length >= ChartSeconds) return seconds;
  const history = (await fetchJson('api/history')).seconds;
  return [...history.slice(0, Math.max(0, history.length - seconds.length)), ...seconds];
}

/** The server divides by ten seconds, even if it began to measure later: on average, half a second before its first whole one. */
function showCommandTypes({ commands, seconds, process }, { table, body }, note) {
  const isKnown = seconds.length >= 2, scale = RateSeconds / Math.min(RateSeconds, seconds.length + 0.5);
  const rows = commands.map(c => ({ ...c, rate: c.rate * scale, refused: c.refused * scale, failed: c.failed * scale }));
  each(body, rows, c => c.name, c => row(commandColumns, c));
  table.hidden = !isKnown || rows.length === 0;
  text(note, isKnown
    ? `${rows.length ? 'Commands sent' : 'No command was sent'} by ${process} in the last ${Math.min(RateSeconds, seconds.length)} seconds.`
    : 'Measuring commands by type…');
}

/** Who owns the book, and what is slow there. */
function leadOf({ processes, partitions: all }) {
  const owners = processes.length === 1 ? `${processes[0].name.replace(/^process/, 'Process')} owns` : plural(processes.length, 'process owns', 'processes own');
  const owned = all.owned === all.count ? plural(all.count, 'partition') : `${number(all.owned)} of ${plural(all.count, 'partition')}`;
  return `${owners} ${owned}${(all.recorded ?? null) === null ? '' : `, with ${rate(all.recorded)} new records per second`}.`
    + (all.inDoubt < 1 ? '' : ` A transaction has been in doubt for ${duration(1000 * all.inDoubt)}.`)
    + (all.lockWaits === 0 ? '' : ` ${plural(all.lockWaits, 'request is', 'requests are')} waiting for a locked aggregate.`)
    + (all.stalled < 1 ? '' : ` A ledger has not responded for ${duration(1000 * all.stalled)}.`);
}

function showTroubles(now, listed, title, lead, halts, makeHalt) {
  const lettered = now.projections.concat(now.otherLetters ?? []).filter(p => p.deadLetters > 0).map(({ name, deadLetters }) => ({ name, deadLetters }));
  const count = now.troubleCount + lettered.length + listed.length, keyOf = item => item.what ? `${item.what} ${item.otherPartitions}: ${item.why}` : JSON.stringify({ ...item, attempts: 0 });
  const items = [...now.halted, ...now.troubles, ...lettered, ...listed];
  text(title, count === 0 ? 'All is well' : `${plural(count, 'thing needs', 'things need')} attention`);
  title.className = count === 0 ? '' : 'bad';
  document.title = count === 0 ? 'Daybook' : `(${count}) Daybook`;
  text(lead, leadOf(now));
  each(halts, items, keyOf, item => item.what ? troubleRow(item) : item.deadLetters ? lettersRow(item) : makeHalt(item));
  halts.hidden = items.length === 0;
}

function showCommands(seconds, perSecond, refused, median, p99, commandsChart, latencyChart) {
  const last = seconds.slice(-5).filter(Boolean), average = i => last.reduce((sum, second) => sum + second[i], 0) / last.length;
  const wrong = average(1) + average(2), timed = last.filter(second => second[3] > 0);
  const middle = i => timed.length ? timed.map(second => second[i]).sort((a, b) => a - b)[timed.length >> 1] : null;
  perSecond.replaceChildren(...last.length ? [rate(average(0) + wrong), el('small', null, 'per second')] : ['measuring…']);
  text(refused, wrong > 0 ? `${rate(wrong)} rejected or failed` : '');
  median.replaceChildren(...timed.length ? [duration(middle(3)), el('small', null, 'median')] : [last.length ? 'idle' : 'measuring…']);
  p99.replaceChildren(...timed.length ? [duration(middle(4)), el('small', null, '99th percentile')] : []);
  const all = seconds.map(second => second && second[0] + second[1] + second[2]);
  commandsChart.draw([all, all, seconds.map(second => second && (second[1] + second[2] || null))]);
  latencyChart.draw([3, 4].map(i => seconds.map(second => second?.[i] || null)));
}
