// A step without messages has no latency, so at low load the chart needs wider steps.

/**
 * @typedef {{messages: number, send_buckets: number[]} | null} Point
 * @typedef {{step_seconds: number, send_bounds_seconds: number[], points: Point[]}} History
 */

/** The chart keeps at least so many steps. A longer pause stays a gap. */
const STEPS_MINIMUM = 6;

/**
 * Joins neighbouring points until no step between two messages is empty. Each point gets the
 * percentiles of its step, so the axis stays that of the other charts.
 * @param {History} history
 */
export function withWiderSteps(history) {
  const { points, send_bounds_seconds: bounds } = history;
  const busy = points.flatMap((point, index) => (point?.messages ? [index] : []));
  const widest = Math.ceil(points.length / STEPS_MINIMUM);
  const distances = busy.slice(1).map((index, place) => index - busy[place])
    .filter((distance) => distance <= widest);
  const width = distances.length ? Math.max(...distances) : widest;
  const widened = points.map((_, index) => {
    const start = index - (index % width);
    const step = points.slice(start, start + width).filter((point) => point !== null);
    const total = step.reduce((sum, point) => sum + point.messages, 0);
    const counts = bounds.map((_, at) => step.reduce((sum, one) => sum + one.send_buckets[at], 0));
    return total === 0 ? null : {
      send_p50_seconds: secondsAt(0.5 * total, counts, bounds),
      send_p99_seconds: secondsAt(0.99 * total, counts, bounds),
    };
  });
  return { ...history, points: widened };
}

/**
 * Interpolates between two bounds, as the nodes do for a single point.
 * @param {number} rank
 * @param {number[]} counts Of the sends within each bound.
 * @param {number[]} bounds
 */
function secondsAt(rank, counts, bounds) {
  const index = counts.findIndex((count) => count >= rank);
  if (index < 0) return bounds.at(-1);
  const [count, seconds] = index ? [counts[index - 1], bounds[index - 1]] : [0, 0];
  return seconds + (bounds[index] - seconds) * (rank - count) / (counts[index] - count);
}
