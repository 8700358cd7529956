import { useEffect, useState } from "preact/hooks";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { t } from "../../texts";
import { EmailRequirements } from "../agents/Invitations";

/** The switch for password resets by email. */
export function PasswordReset({ isStoredOn }: { isStoredOn: boolean }) {
  const [isOn, setOn] = useState(isStoredOn);
  useEffect(() => setOn(isStoredOn), [isStoredOn]);
  const mayChange = hasPermission("access.write");
  const save = async (password_reset: boolean) => {
    setOn(password_reset);
    const saved = await runAction("PUT /v1/access/settings", { body: { password_reset } }, { successMessage: t.invitations.saved });
    if (!saved) setOn(!password_reset);
  };
  return (
    <section class="part">
      <label class="row">
        <input type="checkbox" checked={isOn} disabled={!mayChange} onChange={(event) => save(event.currentTarget.checked)} />
        {t.invitations.passwordReset}
      </label>
      {isOn && mayChange && <EmailRequirements />}
    </section>
  );
}
