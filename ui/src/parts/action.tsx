// Each change is confirmed in one dialog, which also shows it as a command.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type ApiError, type Change, can, requestChange } from "../core/api";
import { contextName } from "../core/format";
import { type Loaded, refresh } from "../core/live";
import { type Goal, startOperation } from "../core/operations";
import { Store, useStore } from "../core/store";
import type { Role, Written } from "../core/types";
import { Problem } from "./basics";
import { type Field, FieldInput } from "./fields";

/** With a goal, the page follows the change to its outcome. */
type Plan = Change & { command: string; goal?: Goal };

interface Preview {
  effect: ComponentChildren;
  plan: Plan;
}

export interface Action {
  label: string;
  subject: string;
  role: Role;
  effect: ComponentChildren;
  fields?: Field[];
  isDangerous?: boolean;
  /** A risk that the user must tick. */
  consent?: string;
  /** It runs before the request, and fails if the dialog is out of date. */
  check?: () => Promise<void>;
  /** It gets the values of the fields. */
  plan: (...values: string[]) => Plan;
  /** A dry run, without which the action cannot be confirmed. Its result replaces the effect and the plan. */
  preview?: (...values: string[]) => Promise<Preview>;
}

const pending = new Store<Action | undefined>(undefined);
addEventListener("hashchange", () => pending.set(undefined));
const lastResult = new Store("");

export function ActionButton({ action }: { action: Action }) {
  return can(action.role) ? (
    <button type="button" onClick={() => pending.set(action)}>
      {action.label}
    </button>
  ) : null;
}

function usePreview({ preview }: Action, values: string[]): Loaded<Preview> {
  const [loaded, setLoaded] = useState<Loaded<Preview> & { values?: string[] }>({});
  useEffect(() => {
    let isCurrent = true;
    preview?.(...values).then(
      (data) => isCurrent && setLoaded({ data, values }),
      (error) => isCurrent && setLoaded({ error, values }),
    );
    return () => {
      isCurrent = false;
    };
  }, [preview, values]);
  return loaded.values === values ? loaded : {};
}

function Confirmation({ action }: { action: Action }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [values, setValues] = useState(action.fields?.map((field) => field.value) ?? []);
  const [progress, setProgress] = useState<"sending" | "copied" | ApiError>();
  useEffect(() => dialog.current?.showModal(), []);
  const preview = usePreview(action, values);
  const { effect, plan } = preview.data ?? { effect: action.effect, plan: action.plan(...values) };
  const submit = async (event: Event) => {
    event.preventDefault();
    setProgress("sending");
    try {
      await action.check?.();
      // The user may have cancelled during the check.
      if (!dialog.current?.open) return;
      if (plan.goal) {
        void startOperation(`${action.label} ${action.subject}`, plan, plan.goal);
        return dialog.current.close();
      }
      const { warnings = [], missing = [] } = await requestChange<Written & { warnings: string[] }>(plan);
      if (missing.length > 0) warnings.push(`${missing.join(", ")} may not have the change yet`);
      lastResult.set([`Accepted: ${plan.command}`, ...warnings].join("; "));
      refresh();
      dialog.current?.close();
    } catch (error) {
      setProgress(error as ApiError);
    }
  };
  // Without HTTPS there is no clipboard API, except on loopback.
  const copy = () => {
    getSelection()?.selectAllChildren(dialog.current?.querySelector(".command code") as Node);
    if (document.execCommand("copy")) setProgress("copied");
  };
  return (
    <dialog ref={dialog} aria-labelledby="action-title" onClose={() => pending.set(undefined)}>
      <form onSubmit={submit}>
        <h2 id="action-title">
          {action.label} <span class="mono">{action.subject}</span>
          {contextName() && ` in ${contextName()}`}
        </h2>
        <div class="effect" aria-live="polite">
          {preview.error ? <Problem error={preview.error} /> : effect}
        </div>
        {action.fields?.map((field, index) => (
          <FieldInput
            key={field.label}
            field={field}
            value={values[index] ?? ""}
            onInput={(value) => setValues(values.with(index, value))}
          />
        ))}
        {action.consent && (
          <label class="consent">
            <input type="checkbox" required />
            {action.consent}
          </label>
        )}
        <div class="command">
          <code>{plan.command}</code>
          <button type="button" onClick={copy}>
            {progress === "copied" ? "Copied" : "Copy as command"}
          </button>
        </div>
        {typeof progress === "object" && <Problem error={progress} />}
        <div class="tools">
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button
            type="submit"
            class={action.isDangerous ? "primary danger" : "primary"}
            disabled={progress === "sending" || (action.preview && !preview.data)}
          >
            {action.label}
          </button>
        </div>
      </form>
    </dialog>
  );
}

export function ActionDialog() {
  const action = useStore(pending);
  const result = useStore(lastResult);
  useEffect(() => {
    const timer = setTimeout(() => lastResult.set(""), result ? 8000 : 0);
    return () => clearTimeout(timer);
  }, [result]);
  return (
    <>
      {action && <Confirmation action={action} />}
      <output class="result mono">{result}</output>
    </>
  );
}
