// Problems, groups, the ring, nodes and events, as elements.
import {
  bytes, clock, duration, element, latency, nodeNames, number, percent, plural, small,
} from "./formats.js";

const COLORS = ["#1f8573", "#4a7fb5", "#c28a2c", "#8b6bb1", "#b5626f", "#6f9440", "#6b7f8a"];

/** All nodes, ascending. One without a report has only an id, a state and a tone. */
export function nodesOf({ reports, silent, unreported }) {
  return [
    ...reports.map(({ node, health }) => ({
      ...node, ...health, id: node.node, tone: node.state === "ready" ? "" : "warning",
      state: node.fenced_again ? "fenced" : node.state,
    })),
    ...silent.map((id) => ({ id, state: "no answer", tone: "critical", isSilent: true })),
    ...unreported.map((id) => ({ id, state: "no report", tone: "notice" })),
  ].sort((left, right) => left.id - right.id);
}

export function problemCard({ code, severity, since, node, what, means, todo, command }, now) {
  const facts = [code && `${severity}: ${code}`, since && `for ${duration((now - since) / 1000)}`];
  const text = element("div", "",
    element("h2", "", what, " ", small(facts.filter(Boolean).join(", "))), element("p", "", means));
  if (todo) {
    const parts = todo.split("`").map((part, at) => (at % 2 ? element("code", "", part) : part));
    text.append(element("p", "", ...parts));
  }
  const card = element("article", `card problem ${severity}`, text);
  if (command) {
    const place = node && !command.startsWith("clusterctl") ? `On n${node}'s machine:` : "Run:";
    card.append(element("aside", "", small(place), element("code", "", command)));
  }
  return card;
}

/** @typedef {{node: number, host: string, zone: string}} Place */

/**
 * The nodes of a cluster that is well and has only one machine; otherwise none.
 * @returns {Place[]}
 */
export function healthyOnOneMachine({ problems, survey, roster }) {
  const places = roster?.nodes.filter(({ state }) => state !== "gone") ?? [];
  const isWell = !problems.length && nodesOf(survey).every(({ state }) => state === "ready");
  return isWell && new Set(places.map(({ host }) => host)).size === 1 ? places : [];
}

/**
 * Whether there are nodes, and this node, host or zone has them all.
 * @param {{kind: string, name: string}} domain
 * @param {Place[]} places
 */
export function hasAll({ kind, name }, places) {
  return places.length > 0
    && places.every((place) => (kind === "node" ? `n${place.node}` : place[kind]) === name);
}

/**
 * For a cluster on one machine, it has the words of the last line of `clusterctl status`.
 * @param {Place[]} together the result of `healthyOnOneMachine`
 */
export function fineCard(survey, nodes, together) {
  const ready = nodes.filter((node) => node.state === "ready").length;
  const replicas = survey.reports.flatMap((report) => report.groups);
  const led = new Set(replicas.filter(({ leader }) => leader).map(({ group }) => group)).size;
  const limit = together.length > 1
    ? "All nodes share one machine, so it stops if that machine fails."
    : "It has only one node, and stops if that fails.";
  const unreported = survey.unreported.length && `No report: ${nodeNames(survey.unreported)}.`;
  return problemCard({
    severity: "fine", what: together.length ? "The cluster is healthy" : "No problems",
    means: `${ready} of ${plural(nodes.length, "node")} ready, `
      + `${led} of ${plural(survey.planned.length, "replica group")} with a leader.`,
    todo: together.length ? limit : unreported,
  });
}

/**
 * The nodes, hosts and zones that the cluster cannot do without.
 * @param {{kind: string, name: string}[]} needed
 */
export function neededCard(needed) {
  const names = needed.map(({ kind, name }) => `${kind} ${name || "without a name"}`);
  return problemCard({
    severity: "notice", command: "clusterctl status",
    what: `Must not fail: ${names.join(", ")}`,
    means: `Without ${needed.length > 1 ? "any one of these" : "it"}, some users are not served.`,
  });
}

function row(tone, title, ...cells) {
  return element("tr", tone,
    element("th", "", ...[title].flat()), ...cells.map((cell) => element("td", "", cell)));
}

/** Nodes that are drained or leave, then what groups wait for. */
export function changeRows({ nodes = [], groups = [] } = {}) {
  const ofGroups = new Set(groups.flatMap((group) => group.waits_for));
  return [
    ...nodes.filter(({ state }) => state === "draining" || state === "leaving").flatMap((node) => [
      row("", `n${node.node}`, node.state, `has ${plural(node.arcs, "arc")} and `
        + `${plural(node.replicas.length, "replica")}, `
        + `leads ${plural(node.leads.length, "group")}`),
      ...node.waits_for.filter((text) => !ofGroups.has(text)).map((text) => row("", "", "", text)),
    ]),
    // Each sentence begins with the group and what it does, as in "g1 moves from n3 to n4".
    ...groups.flatMap(({ waits_for: left }) => left.map((text) => {
      const [group, verb, ...rest] = text.split(" ");
      return row("", group, verb, rest.join(" "));
    })),
  ];
}

export function groupTable(survey, nodes, isCompact) {
  const heads = nodes.map(({ id, tone, state, uptime_seconds: uptime }) => {
    const note = state === "ready" ? `up ${duration(uptime)}` : state;
    const head = element("th", tone, `n${id}`, isCompact ? "" : small(note));
    head.style.width = `${100 / nodes.length}%`;
    return head;
  });
  const replicas = survey.reports.flatMap((report) => report.groups);
  const leads = (replica) => replica?.role === "leader";
  const planned = [...survey.planned].sort((left, right) => left.group - right.group);
  const rows = planned.map(({ group, kind }) => {
    const [best] = replicas.filter((replica) => replica.group === group)
      .sort((left, right) => leads(right) - leads(left) || right.term - left.term);
    const isLed = leads(best) || survey.unreported.includes(best?.leader);
    const note = best?.accounts === undefined ? kind : `${kind}, ${number(best.accounts)} accounts`;
    const line = row(isLed ? "" : "critical", [`g${group} `, small(note)]);
    for (const node of nodes) {
      const [look, sign, text] = standing(node, best, isLed);
      const cell = line.appendChild(element("td", look, isCompact ? sign : text));
      if (text) cell.title = `g${group} on n${node.id}: ${text}`;
    }
    return line;
  });
  // In a long table, trouble must not hide below the visible rows.
  const isTroubled = (line) => line.matches(".critical, :has(.lags, .silent)");
  rows.sort((left, right) => isTroubled(right) - isTroubled(left));
  return [
    element("thead", "", element("tr", "", element("th", ""), ...heads)),
    element("tbody", "", ...rows),
  ];
}

function standing(node, group, isLed) {
  const member = group?.members.find((member) => member.node === node.id);
  if (!member) return ["", "", ""];
  if (node.isSilent) return ["silent", "?", "no answer"];
  if (!isLed) return ["lags", "!", "no leader"];
  if (group.leader === node.id) return ["leads", "L", "leads"];
  if (member.standing === "learner") return ["learns", "l", "learns"];
  if (member.in_step === false) return ["lags", "!", `${number(group.last - member.match)} behind`];
  return ["votes", "v", "votes"];
}

function swatch({ node, arcs }) {
  const made = element("i", "");
  Object.assign(made.style, { background: COLORS.at((node - 1) % COLORS.length), flexGrow: arcs });
  made.title = `n${node}: ${plural(arcs, "arc")}`;
  return made;
}

export const ringShares = (ring) => ring.nodes.filter((owner) => owner.arcs).map(swatch);

export function ringRows(ring, nodes) {
  return ring.nodes.map((owner) => {
    const node = nodes.find(({ id }) => id === owner.node);
    const place = [...new Set([owner.host, owner.zone, owner.draining && "draining"])];
    return row("", [swatch(owner), `n${owner.node}`], place.filter(Boolean).join(", "),
      percent(owner.share),
      node?.figures ? `${number(node.figures.users)} online` : node?.state ?? "");
  });
}

const NODE_COLUMNS = {
  version: (figures, node) => node.version,
  "messages a second": (figures) => number(figures.messages),
  "send, 99%": (figures) => latency(figures.send_p99_seconds),
  sync: (figures) => latency(figures.syncs ? figures.sync_seconds / figures.syncs : null),
  CPU: (figures) => percent(figures.cpu_seconds),
  memory: (figures) => bytes(figures.memory_bytes),
  "own files": (figures, node) => (node.files_bytes ? bytes(node.files_bytes) : "–"),
  "file system used": (figures) => bytes(figures.disk_used_bytes),
  "file system free": (figures) => bytes(figures.disk_free_bytes),
};

export function nodeTable(nodes) {
  const titles = ["node", "state", ...Object.keys(NODE_COLUMNS)];
  const rows = nodes.map((node) => row(node.tone, `n${node.id}`, node.state,
    ...Object.values(NODE_COLUMNS).map((read) => (node.figures ? read(node.figures, node) : ""))));
  return [
    element("thead", "", element("tr", "", ...titles.map((title) => element("th", "", title)))),
    element("tbody", "", ...rows),
  ];
}

/**
 * The sums of the groups that have a bucket.
 * @param {{address: string, leaving: boolean, cold_bytes: number, local_bytes: number,
 *     waiting_bytes: number, deletions: number}[]} groups
 */
export function bucketTable(groups) {
  const titles = ["bucket", "state", "in the bucket", "on the disks", "to move", "to delete"];
  const sum = (key) => groups.reduce((total, group) => total + group[key], 0);
  const state = groups.some((group) => group.leaving) ? "being turned off" : "on";
  const sizes = ["cold_bytes", "local_bytes", "waiting_bytes"].map((key) => bytes(sum(key)));
  const deletions = plural(sum("deletions"), "object");
  return [
    element("thead", "", element("tr", "", ...titles.map((title) => element("th", "", title)))),
    element("tbody", "", row("", groups[0].address, state, ...sizes, deletions)),
  ];
}

export function eventRows(events) {
  const line = (tone, ...cells) =>
    element("tr", tone, ...cells.map((cell) => element("td", "", cell)));
  if (!events.length) return [line("", "No such events since the nodes started.")];
  return events.map(({ level, time, node, text }) => line(level, clock(time), `n${node}`, text))
    .reverse();
}
