import type { Connector, ConnectorPatch } from "../../../client/rondo";
import type { Draft } from "../../data/draft";
import { wholeAddress } from "./providers";

export const formOf = ({ name, inbox, opens, settings }: Connector) => ({ name, inbox, opens, settings });

export type ConnectorForm = ReturnType<typeof formOf>;

export interface SetUpProps {
  connector: Connector;
  draft: Draft<ConnectorForm>;
  again: () => void;
}

/** Builds a patch of the edited fields. An empty setting is removed. */
export function patchOf(id: string, form: ConnectorForm, changed: Array<keyof ConnectorForm>): ConnectorPatch {
  const written = (name: string, text: string) => (name === "address" ? wholeAddress(text, id) : text.trim()) || null;
  const settings = Object.fromEntries(Object.entries(form.settings).map(([name, text]) => [name, written(name, text)]));
  return Object.fromEntries(changed.map((field) => [field, field === "settings" ? settings : form[field]]));
}
