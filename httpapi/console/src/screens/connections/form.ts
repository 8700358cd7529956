import type { Connector, ConnectorPatch } from "../../../client/rondo";
import type { Draft } from "../../data/draft";
import { completeDeliveryUrl } from "./providers";

export const toForm = ({ name, inbox, opens, settings }: Connector) => ({ name, inbox, opens, settings });

export type ConnectorForm = ReturnType<typeof toForm>;

export interface SetupProps {
  connector: Connector;
  draft: Draft<ConnectorForm>;
  reload: () => void;
}

/** Builds a patch of the edited fields. An empty setting is removed. */
export function toPatch(id: string, form: ConnectorForm, changed: Array<keyof ConnectorForm>): ConnectorPatch {
  const toSettingValue = (name: string, text: string) => (name === "address" ? completeDeliveryUrl(text, id) : text.trim()) || null;
  const settings = Object.fromEntries(Object.entries(form.settings).map(([name, text]) => [name, toSettingValue(name, text)]));
  return Object.fromEntries(changed.map((field) => [field, field === "settings" ? settings : form[field]]));
}
