import { askToAccept, askToRebuild, askToResume, possibleActions } from './actions.js';
import { chart } from './chart.js';
import { duration, each, el, fetchJson, number, plural, rate, row, tableOf, text } from './dom.js';
import { partitionList } from './partitions.js';
import { parts } from './parts.js';

const states = { CatchingUp: 'catching up' };
const stateOf = state => states[state] ?? state.toLowerCase();
const isHalted = state => state === 'Parked' || state === 'Stopped';

/** When a projection has caught up, at its present speed. */
function etaOf(projection, recorded) {
  const gained = (projection.applied ?? 0) - (recorded ?? 0);
  if (projection.lag < 1000 || projection.applied === null || isHalted(projection.state)) return '';
  return gained > 0 ? `, ${duration(1000 * projection.lag / gained)} left` : ', falls behind';
}

const buildOf = p => [p.kind === 'reaction' ? 'reaction' : `v${p.version}`, p.build > 1 ? `build ${p.build}` : '', p.isCurrent ? '' : 'not shown yet'];

const projectionColumns = (recorded, may, refresh) => [
  { name: 'Name', show: p => el('span', null, p.name, el('small', null, buildOf(p).filter(Boolean).join(', '))) },
  { name: 'State', show: p => el(isHalted(p.state) ? 'span.bad' : 'span', null, stateOf(p.state), p.skipped ? `, ${plural(p.skipped, 'event')} skipped` : '',
    may('rebuild') && p.kind === 'projection' && p.isCurrent ? el('button.quiet', { type: 'button', 'aria-label': `Rebuild ${p.name}`, click: () => askToRebuild(p, refresh) }, 'Rebuild') : null) },
  { name: 'Behind', class: 'n', show: p => `${number(p.lag)}${etaOf(p, recorded())}` },
  { name: 'Applied /s', class: 'n wide', show: p => rate(p.applied) },
];

const commandColumns = [
  { name: 'Command', show: c => c.name },
  { name: 'Per second', class: 'n', show: c => rate(c.rate) },
  { name: 'Refused', class: 'n wide', show: c => c.refused ? rate(c.refused) : '' },
  { name: 'Failed', class: 'n wide', show: c => c.failed ? el('span.bad', null, rate(c.failed)) : '' },
  { name: 'Median', class: 'n', show: c => duration(c.median) },
  { name: '99 %', class: 'n', show: c => duration(c.p99) },
];

const processColumns = [
  { name: 'Process', show: p => p.name, title: p => p.name },
  { name: 'Partitions', class: 'n', show: p => number(p.partitions) },
  { name: 'Records /s', class: 'n', show: p => rate(p.recorded) },
];

const linkTo = halt => el('a.mono', { href: `#/streams/${encodeURIComponent(halt.stream)}/${halt.version}` }, `${halt.stream} · ${halt.version}`);

function haltRow(halt, may, refresh) {
  return el('li', null,
    el('b', null, `${halt.title} `), `is ${halt.isIncomplete ? 'incomplete' : stateOf(halt.state)} on partition ${halt.partition}`,
    halt.stream ? el('p.event', null, 'at ', linkTo(halt), el('span.mono.soft', null, `  ${halt.type}`)) : null,
    halt.error ? el('p.why', { title: halt.error }, halt.error) : null,
    may('resume') && halt.isIncomplete ? el('div.acts', null,
      el('button.danger', { type: 'button', click: () => askToAccept(halt, refresh) }, 'Accept')) : null,
    may('resume') && (halt.state === 'Parked' || halt.offset !== null) ? el('div.acts', null,
      halt.state === 'Parked' ? el('button', { type: 'button', click: () => askToResume(halt, false, refresh) }, 'Retry') : null,
      halt.offset === null ? null : el('button.danger', { type: 'button', click: () => askToResume(halt, true, refresh) }, 'Skip')) : null);
}

const lettersRow = reaction => el('li', null,
  el('b', null, `${reaction.name} `), 'has ', el('a', { href: '#/dead-letters' }, plural(reaction.deadLetters, 'dead letter')));

const section = (title, note, ...content) => el('section', { 'aria-label': title }, el('div.head', null, el('h2', null, title), note), ...content);

export function overview(main) {
  let recorded = null, actions = null;
  const may = action => actions.has(action), columns = projectionColumns(() => recorded, may, refresh);
  const title = el('h1', { 'aria-live': 'polite' }, 'Looking …'), lead = el('p.lead'), halts = el('ul.troubles', { 'aria-label': 'What needs attention' });
  const perSecond = el('span.big', null, '–'), refused = el('span.also'), median = el('span.big', null, '–'), p99 = el('span.also');
  const commandsChart = chart('Commands in each second of the last three minutes', rate, ['area', 'main', 'wrong']);
  const latencyChart = chart('Median and 99th percentile of the latency in each second of the last three minutes', duration, ['main', 'second']);
  const projections = tableOf(columns), commands = tableOf(commandColumns), processes = tableOf(processColumns), partitions = partitionList(), others = parts();
  const none = el('p.empty', null, 'The book has no projections.');
  const commandNote = el('p.soft'), partitionNote = el('p'), owners = section('Processes', null, processes.table);
  main.replaceChildren(
    title, lead, halts,
    el('section.charts', { 'aria-label': 'Commands' },
      el('div', null, el('div.figure', null, el('h2', null, 'Commands'), perSecond, refused), commandsChart),
      el('div', null, el('div.figure', null, el('h2', null, 'Latency'), median, p99), latencyChart)),
    el('div.under', null, commands.table, commandNote),
    section('Projections and reactions', null, projections.table, none),
    owners,
    section('Partitions', partitionNote, partitions.node),
    others.node);

  return refresh;

  async function refresh() {
    const [possible, now] = await Promise.all([possibleActions(), fetchJson('api/overview')]);
    actions = possible;
    recorded = now.partitions.recorded;
    showTroubles(now, title, lead, halts, halt => haltRow(halt, may, refresh));
    showCommands(now, perSecond, refused, median, p99, commandsChart, latencyChart);
    each(projections.body, now.projections, p => `${p.name}/${p.version}/${p.build}`, p => row(columns, p));
    projections.table.hidden = !(none.hidden = now.projections.length > 0);
    each(commands.body, now.commands, c => c.name, c => row(commandColumns, c));
    commands.table.hidden = now.commands.length === 0;
    text(commandNote, `${now.commands.length ? 'What' : 'Nothing'} was sent through ${now.process} in the last ten seconds.`);
    owners.hidden = now.processes.length < 2;
    each(processes.body, now.processes, p => p.name, p => row(processColumns, p));
    text(partitionNote, `${plural(now.partitions.count, 'partition')}, ${number(now.partitions.records)} records`);
    await Promise.all([partitions.refresh(now.partitions.count), others.refresh()]);
  }
}

/** Who owns the book, and what is slow there. */
function leadOf({ processes, partitions: all }) {
  const owners = processes.length === 1 ? `${processes[0].name.replace(/^process/, 'Process')} owns` : plural(processes.length, 'process owns', 'processes own');
  const owned = all.owned === all.count ? plural(all.count, 'partition') : `${number(all.owned)} of ${plural(all.count, 'partition')}`;
  return `${owners} ${owned}${(all.recorded ?? null) === null ? '' : `, with ${rate(all.recorded)} new records a second`}.`
    + (all.inDoubt < 1 ? '' : ` A transaction has been in doubt for ${duration(1000 * all.inDoubt)}.`)
    + (all.lockWaits === 0 ? '' : ` ${plural(all.lockWaits, 'request waits', 'requests wait')} for an aggregate that another one holds.`)
    + (all.stalled < 1 ? '' : ` A ledger has not answered for ${duration(1000 * all.stalled)}.`);
}

function showTroubles(now, title, lead, halts, makeHalt) {
  const lettered = now.projections.filter(p => p.deadLetters > 0).map(({ name, deadLetters }) => ({ name, deadLetters }));
  const count = now.troubleCount + lettered.length, keyOf = item => item.what ? `${item.what}: ${item.why}` : JSON.stringify({ ...item, attempts: 0 });
  const others = now.troubles.filter(trouble => !now.halted.some(halt => trouble.what === `${halt.projection} on partition ${halt.partition}`));
  const items = [...now.halted, ...others, ...lettered];
  text(title, count === 0 ? 'All is well' : `${plural(count, 'thing needs', 'things need')} attention`);
  title.className = count === 0 ? '' : 'bad';
  document.title = count === 0 ? 'Daybook' : `(${count}) Daybook`;
  text(lead, leadOf(now));
  each(halts, items, keyOf, item => item.what ? el('li', null, el('b', null, item.what), ` ${item.why}`) : item.deadLetters ? lettersRow(item) : makeHalt(item));
  halts.hidden = items.length === 0;
}

function showCommands(now, perSecond, refused, median, p99, commandsChart, latencyChart) {
  const last = now.seconds.slice(-5), average = i => last.reduce((sum, second) => sum + second[i], 0) / last.length;
  const wrong = average(1) + average(2), timed = last.filter(second => second[3] > 0);
  const middle = i => timed.length ? timed.map(second => second[i]).sort((a, b) => a - b)[timed.length >> 1] : null;
  perSecond.replaceChildren(rate(last.length ? average(0) + wrong : null), el('small', null, 'a second'));
  text(refused, wrong > 0 ? `${rate(wrong)} refused or failed` : '');
  median.replaceChildren(duration(middle(3)), el('small', null, 'median'));
  p99.replaceChildren(duration(middle(4)), el('small', null, '99 %'));
  const all = now.seconds.map(second => second[0] + second[1] + second[2]);
  commandsChart.draw([all, all, now.seconds.map(second => second[1] + second[2] || null)]);
  latencyChart.draw([3, 4].map(i => now.seconds.map(second => second[i] || null)));
}
