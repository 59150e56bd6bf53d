// The progress of a project's release, and its abort.
import { path } from "../core/api";
import { command, duration, projectOf } from "../core/format";
import { href } from "../core/location";
import { isUnderWay, useRollout } from "../core/rollout";
import type { Job, Rollout, RolloutJob } from "../core/types";
import { type Action, ActionButton } from "../parts/action";
import { Name, Panel, Problem, State } from "../parts/basics";
import { Table } from "../parts/table";

const endsJob = ({ action }: RolloutJob): boolean => action === "remove" || action === "stop";

function abort(project: string, { id, number, rollback, jobs }: Rollout, existing: Job[]): Action {
  const spared = jobs
    .filter(endsJob)
    .map((job) => job.name)
    .filter((name) => existing.some((job) => job.name === name));
  const effects = [
    rollback
      ? `Release ${number} fails and is rolled back. Changed services return to their earlier versions, and new ones are removed, or stopped if they have volumes. Data is not restored.`
      : `Release ${number} fails, but is not rolled back as a whole. Each unfinished update follows its failure action, and a new service stays unless it must give way to the one that it has displaced. To undo the rest, roll back afterwards.`,
    spared.length > 0 && `The project keeps ${spared.join(", ")}.`,
  ];
  return {
    label: "Abort",
    subject: `release ${number} of ${project}`,
    role: "deploy",
    isDangerous: true,
    effect: effects.filter(Boolean).join(" "),
    // The ID keeps an outdated dialog from aborting a later release.
    plan: () => ({
      path: path("/v1/releases/{name}/abort?id={}", `${project}/`, id),
      body: {},
      command: command("abort", project),
    }),
  };
}

function outlook(rollout: Rollout): string {
  const { state, rollback, deadline_ms } = rollout;
  if (state === "superseded") return "Another command has changed its services.";
  if (!isUnderWay(rollout)) return "";
  return [
    state === "held" && "It waits until you promote or resume the services that are held.",
    deadline_ms > 0 && `It fails after ${duration(deadline_ms / 1000)} without progress.`,
    rollback && "If it fails, the whole project is rolled back.",
  ]
    .filter(Boolean)
    .join(" ");
}

/** The API calls a removal ready as soon as the release need not wait for it, so the job tells what has happened. */
function Progress({ rollout, member, job }: { rollout: Rollout; member: RolloutJob; job?: Job }) {
  if (!endsJob(member) || member.state === "running") {
    const isCutShort = member.state === "rolling" && !isUnderWay(rollout);
    return <State is={isCutShort ? "not ready" : member.state} />;
  }
  if (!job) return <State is="removed" tone="idle" />;
  if (member.action === "stop" && job.state === "stopped") return <State is="stopped" />;
  return isUnderWay(rollout) ? <State is="after success" /> : <State is="kept" tone="idle" />;
}

export function RolloutPanel({ project }: { project: string }) {
  const { data: rollout, error, jobs } = useRollout(project);
  if (!rollout) return error ? <Problem error={error} /> : null;
  const jobOf = (member: RolloutJob) => jobs.find((job) => job.name === member.name);
  const note = rollout.failure?.reason ?? outlook(rollout);
  const tools = (
    <>
      <State is={rollout.state} />
      {isUnderWay(rollout) && <ActionButton action={abort(project, rollout, jobs)} />}
    </>
  );
  return (
    <Panel title={`Release ${rollout.number}`} tools={tools}>
      {note && <p class={rollout.failure ? "problem" : "empty"}>{note}</p>}
      <Table
        rows={rollout.jobs}
        keyOf={(member) => member.name}
        empty={null}
        columns={[
          {
            title: "Service",
            cell: (member) => {
              const name = member.name.slice(project.length + 1);
              return jobOf(member) ? (
                <Name screen="services" name={member.name}>
                  {name}
                </Name>
              ) : (
                <span class="mono">{name}</span>
              );
            },
          },
          { title: "Action", cell: (member) => member.action },
          { title: "Progress", cell: (member) => <Progress rollout={rollout} member={member} job={jobOf(member)} /> },
          {
            title: "Ready",
            kind: "number",
            cell: ({ state, ready, wanted }) => wanted > 0 && state !== "rolled-back" && `${ready} of ${wanted}`,
          },
        ]}
      />
    </Panel>
  );
}

/** Leads from a service to the release that it is part of. */
export function RolloutLink({ job }: { job: string }) {
  const project = projectOf(job);
  const rollout = useRollout(project).data;
  const member = rollout?.jobs.find(({ name }) => name === job);
  if (!rollout || !member || rollout.state === "succeeded") return null;
  return (
    <p class="list">
      <a href={href("projects", project)}>
        Release {rollout.number} of {project}
      </a>
      <State is={rollout.state} />
      {isUnderWay(rollout) && endsJob(member) && <span>If it succeeds, it will {member.action} this service.</span>}
    </p>
  );
}
