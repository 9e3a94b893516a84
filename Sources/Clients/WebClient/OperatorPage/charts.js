// The four charts: the present figure, its history, and when the first problem began.
import { clock, element, latency, nodeNames, number, plural, small } from "./formats.js";
import { withWiderSteps } from "./latencies.js";

const POINTS_MINIMUM = 20;

export function charts({ survey, problems }, history) {
  const now = survey.figures;
  // The time before the nodes started takes no room.
  const first = Math.min(history.points.findIndex(Boolean), history.points.length - POINTS_MINIMUM);
  history = { ...history, points: history.points.slice(Math.max(0, first)) };
  const codes = new Set(survey.reports.flatMap((report) => report.health?.refusals ?? []));
  const cards = [
    {
      title: "Accepted messages", solid: "messages", unit: "a second",
      note: `${number(now.pushes)} pushes a second`,
    },
    {
      title: "From send to answer", solid: "send_p50_seconds", dashed: "send_p99_seconds",
      history: withWiderSteps(history),
      format: latency, unit: now.messages ? "median" : "no messages",
      note: `dashed: 99%${now.messages ? `, now ${latency(now.send_p99_seconds)}` : ""}`,
    },
    {
      title: "Users online", solid: "users", unit: `with ${plural(now.sessions, "session")}`,
      note: `${plural(now.reconnects, "reconnect")} a second`,
    },
    {
      title: "Refused or failed", solid: "refused", unit: "a second",
      note: [...codes].join(", ") || "none in the last 10 seconds",
    },
  ].map((chart) => card(chart, now, chart.history ?? history, problems));
  if (history.missing.length) {
    cards.push(small(`The charts lack the share of ${nodeNames(history.missing)}.`));
  }
  return cards;
}

function card({ title, solid, dashed, unit, note, format = number }, now, history, problems) {
  const values = (key) => history.points.map((point) => point?.[key] ?? null);
  const peak = Math.max(...values(solid), ...values(dashed));
  const span = history.points.length * history.step_seconds * 1000;
  const start = history.time - span;
  const onset = problems.find((problem) => problem.since > start);
  const runs = (key) => runsOf(values(key), peak);
  const svg = shape("svg", {
    viewBox: "0 0 100 100", preserveAspectRatio: "none", role: "img",
    "aria-label": `${title} since ${clock(start, "short")}, at most ${format(peak)}`,
  });
  const paths = {
    area: runs(solid).map((run) => `M${run[0][0]},100 ${run.join(" ")}V100Z`),
    dashed: runs(dashed).map(line),
    solid: runs(solid).map(line),
    onset: onset ? [`M${Math.min(99.5, ((onset.since - start) / span) * 100)},0V100`] : [],
  };
  for (const [name, parts] of Object.entries(paths)) {
    svg.append(shape("path", { class: name, d: parts.join("") }));
  }
  const times = [clock(start, "short"), clock(start + span / 2, "short"), "now"];
  return element("article", "card",
    element("h2", "", title),
    element("p", "", element("strong", "", format(now[solid])), " ", small(unit)),
    element("p", "axis",
      element("span", "", format(peak)), element("span", "critical", onset?.code ?? "")),
    svg,
    element("p", "axis", ...times.map((time) => element("span", "", time))),
    small(note));
}

/** The coordinates of each stretch that has values. */
function runsOf(values, peak) {
  const runs = [[]];
  values.forEach((value, index) => {
    if (value === null) runs.push([]);
    else runs.at(-1).push([(index / (values.length - 1)) * 100, 99 - (value / (peak || 1)) * 96]);
  });
  return runs.filter((run) => run.length);
}

// The last segment makes a single value a dot.
const line = (run) => `M${run.join(" ")}h0`;

function shape(tag, attributes) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const name in attributes) made.setAttribute(name, attributes[name]);
  return made;
}
