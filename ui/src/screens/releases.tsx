import { useState } from "preact/hooks";
import { can, path } from "../core/api";
import { useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { Release } from "../core/types";
import { ActionButton } from "../parts/action";
import { ChangeList, rollBack } from "../parts/actions";
import { Await, Empty, Panel, State, Time } from "../parts/basics";
import { Table } from "../parts/table";

function Differences({ subject, release }: { subject: string; release: string }) {
  const [showsValues, setShowsValues] = useState(false);
  const diff = useApi(path("/v1/diffs/{name}?to={}&show_values={}", subject, release, showsValues), false);
  const toggle = (
    <button type="button" aria-pressed={showsValues} onClick={() => setShowsValues(!showsValues)}>
      Show values
    </button>
  );
  return (
    <Panel title={`Changes in release ${release}`} tools={toggle}>
      <Await value={diff}>{(changes) => <ChangeList changes={changes} />}</Await>
    </Panel>
  );
}

/** `subject` is a job, or a project with a final slash. */
export function Releases({ subject }: { subject: string }) {
  const [chosen, choose] = useFilter("release");
  const changed = (release: Release) => [...new Set(release.jobs.flatMap((job) => job.changed))].join(", ");
  return (
    <Await value={useApi(path("/v1/releases/{name}", subject))}>
      {(releases) => {
        const shown = chosen || (releases.length > 1 && releases[0]?.release);
        return (
          <>
            <Panel>
              <Table
                rows={releases}
                keyOf={(one) => one.release}
                empty={<Empty text="There are no releases." />}
                columns={[
                  { title: "Release", kind: "number", cell: (one) => one.release },
                  { title: "State", cell: (one) => <State is={one.state} /> },
                  { title: "Time", kind: "wide", cell: (one) => <Time at={one.at} /> },
                  { title: "By", kind: "wide", cell: (one) => one.user },
                  {
                    title: "Description",
                    kind: "wide text",
                    cell: (one) => (
                      <>
                        {one.message} <span class="faint">{changed(one)}</span>
                      </>
                    ),
                  },
                  can("deploy") && {
                    title: "Actions",
                    kind: "actions",
                    cell: (one) => (
                      <>
                        {one !== releases[0] && <ActionButton action={rollBack(subject, one.release)} />}
                        <button
                          type="button"
                          disabled={one === releases.at(-1)}
                          aria-pressed={one.release === shown}
                          onClick={() => choose(one.release)}
                        >
                          Changes
                        </button>
                      </>
                    ),
                  },
                ]}
              />
            </Panel>
            {shown && can("deploy") && <Differences key={shown} subject={subject} release={shown} />}
          </>
        );
      }}
    </Await>
  );
}
