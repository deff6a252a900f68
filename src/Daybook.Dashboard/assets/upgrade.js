import { askToFinalize, possibleActions } from './actions.js';
import { el, fetchJson } from './dom.js';

const levelOf = status => status.isFinalized ? `The book is at level ${status.level}, the newest.`
  : status.isFinalizing ? `The book is being raised from level ${status.level} to ${status.newestLevel}.`
  : `The book is at level ${status.level}, so you can still roll Daybook back. Finalizing raises it to ${status.newestLevel}.`;

/** The level of the book and its unfinished upgrade steps, with a button to finalize. */
export function upgrade() {
  const content = el('div');
  const node = el('section', { 'aria-label': 'Level', hidden: true }, el('div.head', null, el('h2', null, 'Level')), content);
  let looks = 0, shown = null, isDone = false;

  async function show() {
    const [status, actions] = await Promise.all([fetchJson('api/upgrade'), possibleActions()]);
    const older = status.olderProcesses ?? [];
    isDone = status.isFinalized && !status.pendingSteps.length && !older.length;
    if (shown === (shown = JSON.stringify(status))) return;
    const finalize = () => askToFinalize(status, show);
    node.hidden = false;
    content.replaceChildren(
      el('p', null, levelOf(status)),
      ...older.length ? [el('p.bad', null, `Still running an older release: ${older.join(', ')}`)] : [],
      ...status.pendingSteps.map(step => el('p.soft', null, `${step.name}: ${step.done} of ${step.total} partitions done`)),
      ...!status.isFinalized && actions.has('finalize')
        ? [el('p', null, el('button', { type: 'button', disabled: older.length > 0, click: finalize }, 'Finalize'))] : []);
  }

  return {
    node,
    refresh() {
      if (!isDone && looks++ % 5 === 0) show().catch(() => {}); // a client of silos cannot read the level
    },
  };
}
