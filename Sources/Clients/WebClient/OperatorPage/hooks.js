// The table of hooks. Each node knows only the groups that it leads and the requests that it made.
import { clock, element, number, small } from "./formats.js";

/**
 * @typedef {{name: string, events: string[], state: string, waiting: number, error?: string,
 *     error_time?: number}} Hook
 */

/** The tones of the states that need attention, the worst first. */
const TROUBLES = [["parked", "critical"], ["failing", "warning"]];
const TITLES = ["hook", "state", "waiting", "events", "last error"];

/** @type {(nodes: {id: number, hooks?: Hook[]}[]) => HTMLElement[]} */
export function hookTable(nodes) {
  const all = nodes.flatMap(({ id, hooks = [] }) => hooks.map((hook) => ({ ...hook, node: id })));
  if (!all.length) return [element("tr", "notice", element("td", "", "No hooks are configured."))];
  const names = [...new Set(all.map(({ name }) => name))];
  const rows = names.map((name) => hookRow(all.filter((hook) => hook.name === name)));
  return [
    element("thead", "", element("tr", "", ...TITLES.map((title) => element("th", "", title)))),
    element("tbody", "", ...rows),
  ];
}

/** @param {(Hook & {node: number})[]} views One hook, as each node sees it. */
function hookRow(views) {
  const [state, tone] =
    TROUBLES.find(([trouble]) => views.some((view) => view.state === trouble)) ?? ["fine", ""];
  const waiting = views.reduce((sum, view) => sum + view.waiting, 0);
  const [last] = views.toSorted((left, right) => (right.error_time ?? 0) - (left.error_time ?? 0));
  const error = last.error
    ? element("span", "", last.error, " ", small(`${clock(last.error_time)} on n${last.node}`))
    : small("none since the nodes started");
  const cells = [state, number(waiting), last.events.join(", "), error];
  return element("tr", tone,
    element("th", "", last.name), ...cells.map((cell) => element("td", "", cell)));
}
