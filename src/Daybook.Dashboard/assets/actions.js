import { el, fetchJson, plural, text } from './dom.js';

let known = null, denied = [];

/** The actions that get a button. Those that the stricter policy denies to this operator explain that when they are chosen. */
export async function possibleActions() {
  if (known) return known;
  const allowed = await fetchJson('api/actions');
  if (allowed.length) denied = await fetchJson('api/denied-actions').catch(() => []); // an older replica may respond
  return known = new Set([...allowed, ...denied]);
}

/** Opens the dialog of an action. A user who may not take it is told so instead. */
export function openDialog(action, dialog) {
  if (denied.includes(action)) {
    dialog.replaceChildren(dialog.querySelector('h2'),
      el('p.bad', { role: 'alert' }, 'You are not allowed to do this, because it cannot be undone. Ask an operator who satisfies the dashboard’s IrreversibleActionPolicy.'),
      el('div.acts', null, el('button', { type: 'button', click: () => dialog.close() }, 'Close')));
  }
  document.body.append(dialog);
  dialog.showModal();
}

/** Asks once, and then does it: posts what `body` returns. A note of the server stays to be read. */
export function ask({ name, route = name, title, about, button, isDanger, choice, body, refresh }) {
  const problem = el('p.bad', { role: 'alert' }), close = () => dialog.remove();
  const act = el(isDanger ? 'button.danger' : 'button.main', null, button), cancel = el('button', { type: 'button', click: close }, 'Cancel');
  const go = async event => {
    event.preventDefault();
    act.disabled = true;
    text(problem, '');
    try {
      const { note } = await fetchJson(`api/actions/${route}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body()) });
      refresh();
      if (!note) return close();
      problem.replaceWith(el('p', { role: 'status' }, note));
      addEventListener('daybook-removal', close, { once: true }); // the note may quote an error
      act.remove();
      text(cancel, 'Close');
    } catch (error) {
      text(problem, error.message);
      act.disabled = false;
    }
  };
  const dialog = el('dialog', { 'aria-label': title, close },
    el('h2', null, title), el('p', null, about, ' The action is recorded with your name.'), choice, problem, el('form.acts', { method: 'dialog', submit: go }, act, cancel));
  openDialog(name, dialog);
}

/** Sets a parked projection going, at its event or after it. */
export const askToResume = (halt, skips, refresh) => ask({
  name: skips ? 'skip' : 'resume', route: 'resume', isDanger: skips, button: skips ? 'Skip' : 'Retry', title: `${skips ? 'Skip' : 'Retry'} this event in ${halt.title}?`, refresh,
  about: skips
    ? `${halt.title} continues with the next event, and misses this one until it is rebuilt. The event stays in its stream.`
    : `${halt.title} continues if the cause is fixed. Otherwise it is parked again.`,
  body: () => ({ projection: halt.projection, partition: halt.partition, skip: skips ? halt.offset : null }),
});

export const askToAccept = (halt, refresh) => ask({
  name: 'accept', isDanger: true, button: 'Accept', title: `Accept that ${halt.title} is incomplete?`, refresh,
  about: 'This version continues without the deleted events on all partitions, and stops reporting them, even after a rebuild.',
  body: () => ({ projection: halt.projection }),
});

export const askToAcceptOrder = (halt, refresh) => ask({
  name: 'accept-order', isDanger: true, button: 'Accept', title: `Accept that ${halt.title} is out of order?`, refresh,
  about: 'This build is no longer reported. Rows that depend on the order of several streams stay wrong until you rebuild it.',
  body: () => ({ projection: halt.projection }),
});

export const askToRebuild = (projection, refresh) => ask({
  name: 'rebuild', button: 'Rebuild', title: `Rebuild ${projection.name}?`, refresh,
  about: 'A new build is filled from the journals, and becomes active once it has caught up. Until then, readers see the current one.',
  body: () => ({ projection: projection.name }),
});

export const askToTruncate = (partition, start, ledger, refresh) => ask({
  name: 'truncate', isDanger: true, button: 'Delete', title: `Delete ${plural(ledger.first - start, 'record')} of partition ${partition}?`, refresh,
  about: 'All records before this ledger are permanently deleted, including the events of every stream in them. States and read models are kept.',
  body: () => ({ partition: Number(partition), before: ledger.first }),
});

export const askToFinalize = (status, refresh) => ask({
  name: 'finalize', isDanger: true, button: 'Finalize', title: `Raise the book to level ${status.newestLevel}?`, refresh,
  about: `This cannot be undone: Daybook ${status.level} can no longer open the book. Commands continue meanwhile.`,
  body: () => ({}),
});

export function askToMove(partition, processes, refresh) {
  const select = el('select', { 'aria-label': 'Process' }, processes.map(name => el('option', null, name)));
  ask({
    name: 'move', button: 'Move', title: `Move partition ${partition} to another process?`, choice: el('p', null, select), refresh,
    about: 'Commands wait for the new owner, usually for less than a second. The partition stays there while that process runs.',
    body: () => ({ partition: Number(partition), process: select.value }),
  });
}
