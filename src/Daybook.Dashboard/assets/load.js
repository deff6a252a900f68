import { duration, rate } from './dom.js';

const isKnown = value => value !== null && value !== undefined;
const percent = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

/** A share from 0 to 1. */
export const share = value => isKnown(value) ? `${percent.format(100 * value)} %` : '–';

/** A multiple of the mean. */
export const times = value => isKnown(value) ? `${value.toFixed(1)} ×` : '–';

/** The placement rule, the skew and the crossing share of a book. */
export function distributionOf({ placement, load, busiest, seconds }) {
  const rule = `Placement: ${placement}.`, period = `in the last ${duration(1000 * seconds)}`;
  if (!load) return rule;
  if (!isKnown(load.skew)) return `${rule} No commands ${period}.`;
  return `${rule} Skew: partition ${busiest} had ${times(load.skew)} the mean number of commands ${period}. `
    + `${share(load.crossing)} of commands crossed partitions.`;
}

/** The recent commands of one partition. */
export function loadOf(load) {
  if (!load) return '';
  if (load.commands === 0) return ' It has had no commands recently.';
  return ` It gets ${rate(load.commands)} commands per second, ${times(load.skew)} the mean, `
    + `and ${share(load.crossing)} of them cross partitions.`;
}
