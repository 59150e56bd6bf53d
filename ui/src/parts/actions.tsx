// The changes that the page can make.
import { path } from "../core/api";
import { command } from "../core/format";
import { useApi } from "../core/live";
import type { Changes, ClusterNode, JobDetails, Route } from "../core/types";
import type { Action } from "./action";
import { Await, Empty } from "./basics";

function jobAction(job: string, label: string, effect: string, isDangerous = false): Action {
  const verb = label.split(" ")[0]?.toLowerCase() ?? "";
  const words = verb === "run" ? ["job", "run"] : [verb];
  return {
    label,
    subject: job,
    role: "deploy",
    effect,
    isDangerous,
    plan: () => ({ path: path`/v1/jobs/${job}/${verb}`, body: {}, command: command(...words, job) }),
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
      path: path`/v1/jobs/${name}/scale`,
      body: { replicas: Number(count) },
      command: command("scale", `${name}=${count}`),
    }),
  };
}

export function jobActions(job: JobDetails): Action[] {
  const { name, trigger, release } = job;
  if (job.suspended || "shoal.stopped" in job.labels)
    return [jobAction(name, "Start", "The job runs again as it did before it was stopped.")];
  const state = release?.state ?? "";
  return [
    state === "canary" && jobAction(name, "Promote", "The version of the canaries replaces all replicas."),
    state === "rolling" && jobAction(name, "Pause", "No further replica is replaced until you resume the release."),
    ["paused", "failed"].includes(state) && jobAction(name, "Resume", "The release continues, or is tried again."),
    !!trigger && runNow(name),
    !trigger && job.mode !== "global" && scale(job),
    !trigger && jobAction(name, "Restart", "All replicas are replaced in a rolling update."),
    job.mode !== "global" &&
      jobAction(
        name,
        "Stop",
        trigger ? "No further run starts." : "All replicas stop, and their volumes are kept.",
        true,
      ),
  ].filter((action) => action !== false);
}

export function ChangeList({ source }: { source: string }) {
  return (
    <Await value={useApi<Changes>(source, false)}>
      {({ jobs }) =>
        jobs.length === 0 ? (
          <Empty text="There are no differences." />
        ) : (
          <dl class="changes">
            {jobs.map((job) => (
              <div key={job.name}>
                <dt>
                  <span class="mono">{job.name}</span> <span class="faint">{job.action}</span>
                </dt>
                {job.changes.map(({ text }) => (
                  <dd key={text} class="mono">
                    {text}
                  </dd>
                ))}
              </div>
            ))}
          </dl>
        )
      }
    </Await>
  );
}

export function rollBack(subject: string, to: string): Action {
  return {
    label: "Roll back",
    subject,
    role: "deploy",
    isDangerous: true,
    effect: (
      <>
        <p>This makes a new release with the settings of release {to}. Data is not restored.</p>
        <ChangeList source={path`/v1/rollbacks/${subject}?to=${to}`} />
      </>
    ),
    plan: () => ({
      path: path`/v1/rollbacks/${subject}`,
      body: { to },
      command: command("rollback", subject, "--to", to),
    }),
  };
}

export function nodeActions({ name, mode }: ClusterNode): Action[] {
  const action = (label: string, effect: string): Action => ({
    label,
    effect,
    subject: name,
    role: "admin",
    isDangerous: label === "Drain",
    plan: () => ({
      path: path`/v1/nodes/${name}/${label.toLowerCase()}`,
      body: {},
      command: command("node", label.toLowerCase(), name),
    }),
  });
  return [
    mode === "open"
      ? action("Cordon", "The node gets no new replicas.")
      : action("Uncordon", "The node takes replicas again."),
    ...(mode === "drained" ? [] : [action("Drain", "Its replicas move to other nodes, and it gets no new ones.")]),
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
      path: path`/v1/routes/${host}/maintenance`,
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
    path: path`/v1/blocks/${range}`,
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
    plan: () => ({ method: "DELETE", path: path`/v1/blocks/${range}`, command: command("unblock", range) }),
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
    plan: (text = "") => ({
      method: "PUT",
      path: path`/v1/kv/${key}?if_generation=${generation}`,
      body: { value: text },
      command: command("kv", "put", "--", key, text),
    }),
  };
}
