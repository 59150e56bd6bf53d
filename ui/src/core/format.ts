import type { Slot } from "./types";

export function size(bytes: number): string {
  const step = Math.min(4, Math.max(0, Math.floor(Math.log2(bytes || 1) / 10)));
  const value = bytes / 1024 ** step;
  return `${value.toFixed(step > 0 && value < 10 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][step]}`;
}

export function duration(seconds: number): string {
  if (seconds < 120) return `${Math.max(0, Math.floor(seconds))}s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)}h` : `${Math.floor(seconds / 86_400)}d`;
}

export function relativeTime(time: string): string {
  const seconds = (Date.now() - Date.parse(time)) / 1000;
  if (Number.isNaN(seconds)) return "";
  return seconds < -2 ? `in ${duration(-seconds)}` : `${duration(seconds)} ago`;
}

export const clockTime = (time: string | Date): string => new Date(time).toTimeString().slice(0, 8);

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

export const shortImage = (image: string): string => image.replace(/@sha256:.*/, "");

export const projectOf = (job: string): string => (job.includes("/") ? (job.split("/")[0] ?? "") : "");

export const replicaName = ({ job, index, of, canary }: Slot): string =>
  `${job}${of ? `@${of}` : `.${index}`}${canary ? "-canary" : ""}`;

/** The context with which `shoal ui` was started, if any. */
export const contextName = (): string => sessionStorage.getItem("cluster") ?? "";

export const matches = (filter: string, ...texts: string[]): boolean =>
  texts.join(" ").toLowerCase().includes(filter.toLowerCase());

export const byName = new Intl.Collator("en", { numeric: true }).compare;

/** A command for a POSIX shell, in which each word stays one word. */
export function command(...words: (string | number)[]): string {
  const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  const context = contextName() ? ["--context", contextName()] : [];
  return ["shoal", ...context, ...words].map((word) => quoted(String(word))).join(" ");
}

export function groupBy<T>(items: T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group) group.push(item);
    else groups.set(keyOf(item), [item]);
  }
  return groups;
}
