// The changes that the page can make.
import { ApiError, path, request } from "../core/api";
import { command } from "../core/format";
import type { Changes, ClusterNode, JobDetails, Route } from "../core/types";
import type { Action } from "./action";
import { Empty } from "./basics";

type JobVerb = "Start" | "Stop" | "Restart" | "Pause" | "Resume" | "Promote" | "Run";

function jobAction(job: string, label: JobVerb | `${JobVerb} now`, effect: string, isDangerous = false): Action {
  const verb = label.split(" ")[0]?.toLowerCase() as Lowercase<JobVerb>;
  const words = verb === "run" ? ["job", "run"] : [verb];
  return {
    label,
    subject: job,
    role: "deploy",
    effect,
    isDangerous,
    plan: () => ({ path: path(`/v1/jobs/{name}/${verb}`, job), body: {}, command: command(...words, job) }),
  };
}

export const runNow = (job: string): Action =>
  jobAction(job, "Run now", "This starts one run, beside those of the schedule.");

function scale({ name, replicas }: JobDetails): Action {
  return {
    label: "Scale",
    subject: name,
    role: "deploy",
    effect: "Surplus replicas are stopped, and their volumes are kept.",
    fields: [{ label: "Replicas", value: String(replicas), kind: "number" }],
    plan: (count = "") => ({
      path: path("/v1/jobs/{name}/scale", name),
      body: { replicas: Number(count) },
      command: command("scale", `${name}=${count}`),
    }),
  };
}

function promote({ name, release }: JobDetails): Action {
  const check = async () => {
    const { release: now } = await request({ path: path("/v1/jobs/{name}", name) });
    if (now?.number !== release?.number) throw new ApiError(`The canaries now run release ${now?.number}.`, 409);
  };
  return { ...jobAction(name, "Promote", `Release ${release?.number} replaces all replicas.`), check };
}

export function jobActions(job: JobDetails): Action[] {
  const { name, trigger, release, before } = job;
  if (job.suspended || "shoal.stopped" in job.labels)
    return [jobAction(name, "Start", "The job runs again as it did before it was stopped.")];
  const state = release?.state ?? "";
  const restarted =
    state === "canary" ? "Only the canaries are replaced." : "All replicas are replaced in a rolling update.";
  const stopped = trigger
    ? "No further run starts. A run in progress is stopped, and counts as failed."
    : "All replicas stop, and their volumes are kept.";
  return [
    state === "canary" && promote(job),
    state === "rolling" && jobAction(name, "Pause", "No further replica is replaced until you resume the release."),
    ["paused", "failed"].includes(state) && jobAction(name, "Resume", "The release continues, or is tried again."),
    !!before?.release &&
      ["canary", "rolling", "paused", "failed"].includes(state) &&
      rollBack(name, String(before.release)),
    !!trigger && job.manual !== "forbidden" && runNow(name),
    !trigger && job.mode !== "global" && scale(job),
    !trigger && jobAction(name, "Restart", restarted),
    job.mode !== "global" && jobAction(name, "Stop", stopped, true),
  ].filter((action) => action !== false);
}

export function ChangeList({ changes: { jobs, removed = [], secrets = [] } }: { changes: Changes }) {
  if (jobs.length + removed.length + secrets.length === 0) return <Empty text="There are no differences." />;
  return (
    <dl class="changes">
      {jobs.map((job) => (
        <div key={job.name}>
          <dt>
            <span class="mono">{job.name}</span> <span class="faint">{job.action}</span>
          </dt>
          {job.reason && <dd class={job.reason.startsWith("warning") ? "problem" : "faint"}>{job.reason}</dd>}
          {job.changes.map(({ text }) => (
            <dd key={text} class="mono">
              {text}
            </dd>
          ))}
        </div>
      ))}
      {removed.map((name) => (
        <div key={name}>
          <dt class="mono">{name}</dt>
          <dd class="faint">It was removed, and is not restored.</dd>
        </div>
      ))}
      {secrets.map((name) => (
        <div key={name}>
          <dt>
            <span class="mono">{name}</span> <span class="faint">restore secret</span>
          </dt>
          <dd class="faint">The stored secret gets its earlier value.</dd>
        </div>
      ))}
    </dl>
  );
}

export function rollBack(subject: string, to: string): Action {
  const name = subject.replace(/\/$/, "");
  const effect = <p>This makes a new release with the settings of release {to}. Data is not restored.</p>;
  const choices = new Map([
    ["", "Keep their values"],
    ["restore", `Restore the values of release ${to}`],
  ]);
  const plan = (secrets = "") => ({
    path: path("/v1/rollbacks/{name}", subject),
    body: { to, secrets: !!secrets },
    command: command("rollback", name, "--to", to, ...(secrets ? ["--secrets"] : [])),
  });
  return {
    label: "Roll back",
    subject: name,
    role: "deploy",
    isDangerous: true,
    effect,
    fields: [{ label: "Secrets", value: "", choices }],
    plan,
    preview: async (secrets) => {
      const changes = await request({
        path: path("/v1/rollbacks/{name}?to={}&secrets={}", subject, to, !!secrets),
      });
      return {
        plan: plan(secrets),
        effect: (
          <>
            {effect}
            <ChangeList changes={changes} />
          </>
        ),
      };
    },
  };
}

export function nodeActions({ name, mode }: ClusterNode): Action[] {
  const action = (label: "Cordon" | "Uncordon" | "Drain", effect: string): Action => ({
    label,
    effect,
    subject: name,
    role: "admin",
    isDangerous: label === "Drain",
    plan: () => ({
      path: path(`/v1/nodes/{name}/${label.toLowerCase() as Lowercase<typeof label>}`, name),
      body: {},
      command: command("node", label.toLowerCase(), name),
    }),
  });
  return [
    mode === "open"
      ? action("Cordon", "The node gets no new replicas.")
      : action("Uncordon", "The node takes replicas again."),
    ...(mode === "drained"
      ? []
      : [
          action(
            "Drain",
            "Its replicas move to other nodes, and it gets no new ones. A replica whose volume is only on this node stays, unless you add --volumes to the command.",
          ),
        ]),
  ];
}

export function maintenance({ host, maintenance: isOn }: Route): Action {
  return {
    label: isOn ? "End maintenance" : "Begin maintenance",
    subject: host,
    role: "deploy",
    isDangerous: !isOn,
    effect: isOn ? "The host is served again." : "All routes of the host respond with 503 and a maintenance page.",
    plan: () => ({
      method: isOn ? "DELETE" : "PUT",
      path: path("/v1/routes/{host}/maintenance", host),
      body: isOn ? undefined : {},
      command: command("route", "maintenance", host, isOn ? "off" : "on"),
    }),
  };
}

export const block: Action = {
  label: "Block",
  subject: "",
  role: "admin",
  isDangerous: true,
  effect: "All gateways respond to these clients with 403. That includes this page, if it comes through a gateway.",
  fields: [
    { label: "Address or range", value: "" },
    { label: "Duration, or empty for ever", value: "1h", kind: "optional" },
  ],
  plan: (range = "", time = "") => ({
    method: "PUT",
    path: path("/v1/blocks/{range}", range),
    body: time ? { for_ms: time } : {},
    command: command("block", range, ...(time ? ["--for", time] : [])),
  }),
};

export function unblock(range: string): Action {
  return {
    label: "Unblock",
    subject: range,
    role: "admin",
    effect: "The gateways serve these clients again.",
    plan: () => ({ method: "DELETE", path: path("/v1/blocks/{range}", range), command: command("unblock", range) }),
  };
}

/** The write fails if somebody else has changed the value since this generation. */
export function changeValue(key: string, value: string, generation: number): Action {
  return {
    label: "Change",
    subject: key,
    role: "deploy",
    effect: "Programs that watch the key get the new value at once.",
    fields: [{ label: "Value", value, kind: "lines" }],
    plan: (edited = "") => {
      // A browser's text field turns every line ending into a line feed.
      const text = value.includes("\r\n") ? edited.replace(/\r?\n/g, "\r\n") : edited;
      return {
        method: "PUT",
        path: path("/v1/kv/{key}?if_generation={}", key, generation),
        body: { value: text },
        command: `${text === "-" ? "printf - | " : ""}${command("kv", "put", "--", key, text)}`,
      };
    },
  };
}
