import { el, fetchJson, text } from './dom.js';

/** Waits until no removal of a kind is left, and shows the progress. The removal continues if its dialog is closed. */
export async function followRemoval(status, kind, doing, done) {
  while (status.isConnected) {
    const running = (await fetchJson('api/removals')).find(each => each.kind === kind);
    if (!running) return text(status, done);
    text(status, `${doing}: ${running.partitionsDone} of ${running.partitions} partitions are done. ${running.error ?? ''}`);
    await new Promise(resolve => setTimeout(resolve, 500));
  }
}

/** The box that lets a removal proceed past what would refuse it. */
export function forceChoice() {
  const force = el('input', { type: 'checkbox', 'aria-label': 'Force' });
  return { force, label: el('label.check', null, force, 'Force: pass stopped consumers and read models that cannot follow') };
}
