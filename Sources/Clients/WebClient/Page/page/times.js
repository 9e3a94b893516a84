import { pageLocale, t } from "./texts.js";

const DAY_MILLISECONDS = 86_400_000;

/**
 * The time to show with an entry. Its `time` stays ahead after a wrong clock is set right.
 *
 * @type {(entry: {time: number, written?: number}) => number}
 */
export function shownTime({ time, written }) {
  return written ?? time;
}

/**
 * Creating a format takes milliseconds, so each is created when it is first used. A format keeps
 * its time zone when the device travels. So all are in UTC, and `Date` supplies the offset.
 */
function timeFormat(options) {
  const formats = {};
  return (time = Date.now()) => {
    formats[pageLocale] ??= new Intl.DateTimeFormat(pageLocale, { ...options, timeZone: "UTC" });
    return formats[pageLocale].format(time - new Date(time).getTimezoneOffset() * 60_000);
  };
}

export const clockTime = timeFormat({ timeStyle: "short" });
const weekday = timeFormat({ weekday: "short" });
const shortDate = timeFormat({ day: "numeric", month: "short" });
const longDate = timeFormat({ day: "numeric", month: "long" });
const fullDate = timeFormat({ dateStyle: "medium" });
export const monthAndYear = timeFormat({ month: "long", year: "numeric" });
export const exactTime = timeFormat({ timeStyle: "medium" });
export const dateAndTime = timeFormat({ dateStyle: "medium", timeStyle: "short" });

/** "30 seconds" or "1 hour", in the largest unit that divides it. */
export function duration(seconds) {
  const units = Object.entries({ day: 86_400, hour: 3600, minute: 60, second: 1 });
  const [unit, size] = units.find(([, size]) => seconds % size === 0) ?? units.at(-1);
  return (seconds / size).toLocaleString(pageLocale, { style: "unit", unit, unitDisplay: "long" });
}

export function isSameDay(earlier, later) {
  const isNear = Math.abs(later - earlier) < 2 * DAY_MILLISECONDS;
  return isNear && new Date(earlier).getDate() === new Date(later).getDate();
}

export function daysAgo(time) {
  const midnight = (moment) => new Date(moment).setHours(0, 0, 0, 0);
  return Math.round((midnight(Date.now()) - midnight(time)) / DAY_MILLISECONDS);
}

export function calendarDate(time) {
  return daysAgo(time) > 300 ? fullDate(time) : longDate(time);
}

/** "Today", "Yesterday" or "12 May". */
export function dayName(time) {
  return [t("Today"), t("Yesterday")][daysAgo(time)] ?? calendarDate(time);
}

/** "14:05", "Yesterday", "Mon" or "5 Dec". */
export function briefTime(time) {
  const days = daysAgo(time);
  if (days < 1) return clockTime(time);
  if (days === 1) return t("Yesterday");
  if (days < 7) return weekday(time);
  return days > 300 ? fullDate(time) : shortDate(time);
}
