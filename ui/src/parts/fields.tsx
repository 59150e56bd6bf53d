// The inputs of an action's dialog.
import { useEffect, useState } from "preact/hooks";
import type { Loaded } from "../core/live";

/** The label of each value. */
export type Choices = Map<string, string>;

export interface Field {
  label: string;
  value: string;
  kind?: "number" | "lines" | "optional";
  choices?: Choices;
  moreChoices?: () => Promise<Choices>;
}

function Options({ field: { choices, moreChoices } }: { field: Field }) {
  const [more, setMore] = useState<Loaded<Choices>>({});
  useEffect(() => {
    moreChoices?.().then(
      (data) => setMore({ data }),
      (error) => setMore({ error }),
    );
  }, [moreChoices]);
  return (
    <>
      {[...(choices ?? []), ...(more.data ?? [])].map(([value, label]) => (
        <option key={value} value={value}>
          {label}
        </option>
      ))}
      {moreChoices && !more.data && <option disabled>{more.error?.message ?? "Loading…"}</option>}
    </>
  );
}

export function FieldInput({
  field,
  value,
  onInput,
}: {
  field: Field;
  value: string;
  onInput: (value: string) => void;
}) {
  const id = `field-${field.label.replaceAll(" ", "-")}`;
  return (
    <div class="field">
      <label for={id}>{field.label}</label>
      {field.choices ? (
        <select id={id} value={value} onChange={(event) => onInput(event.currentTarget.value)}>
          <Options field={field} />
        </select>
      ) : field.kind === "lines" ? (
        <textarea id={id} class="mono" rows={8} value={value} onInput={(event) => onInput(event.currentTarget.value)} />
      ) : (
        <input
          id={id}
          type="text"
          inputMode={field.kind === "number" ? "numeric" : "text"}
          pattern={field.kind === "number" ? "[0-9]+" : undefined}
          onFocus={(event) => event.currentTarget.select()}
          required={field.kind !== "optional"}
          value={value}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
      )}
    </div>
  );
}
