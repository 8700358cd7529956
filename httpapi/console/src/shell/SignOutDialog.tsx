import { useState } from "preact/hooks";
import type { Agent } from "../../client/rondo";
import { FormDialog } from "../components/FormDialog";
import { api, currentAgentId, hasPermission, sessionEnded, signOut } from "../data/api";
import { teams } from "../data/directory";
import { t } from "../texts";

/** Signing out ends a presence lease. An available agent without one would keep getting conversations. */
export function staysAvailable({ presence, teams: memberships }: Agent): boolean {
  const hasLease = presence.lease_seconds || memberships.some((id) => teams.value.get(id)?.automatic_away);
  return presence.status === "available" && !hasLease && hasPermission("agents.presence") && !sessionEnded.value;
}

/** Offers to leave the rotation on signing out. Agents who work in another application can stay in it. */
export function SignOutDialog({ onClose }: { onClose: () => void }) {
  const [leaves, setLeaves] = useState(true);
  const submit = async () => {
    if (leaves) await api.call("PUT /v1/agents/{id}/presence", { path: { id: currentAgentId() }, body: { status: "unavailable" } });
    await signOut();
  };
  return (
    <FormDialog title={t.shell.signOut} submitLabel={t.shell.signOut} onSubmit={submit} onClose={onClose}>
      <p class="soft">{t.workspace.signOut.warning}</p>
      <label class="checkbox">
        <input type="checkbox" checked={leaves} onChange={(event) => setLeaves(event.currentTarget.checked)} />
        {t.workspace.signOut.unavailable}
      </label>
    </FormDialog>
  );
}
