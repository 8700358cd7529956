import type { Team } from "../../../client/rondo";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { IneffectiveSettings } from "../../components/IneffectiveSettings";
import { LeaveCalendar } from "../../components/leave/LeaveCalendar";
import { Ring } from "../../components/Ring";
import { SaveBar } from "../../components/SaveBar";
import { ChangeHistory } from "../../components/settingsPage/ChangeHistory";
import { PageActions, Subpage } from "../../components/settingsPage/PageParts";
import { Sections } from "../../components/settingsPage/Sections";
import { TeamRing } from "../../components/TeamRing";
import { SimulateButton, toSimulatedChanges } from "../../components/whatif/SimulateButton";
import { api, isUpgradedTo } from "../../data/api";
import { agentName, rings } from "../../data/directory";
import { useDraft } from "../../data/draft";
import { useOffers } from "../../data/offers";
import { canAdminister, canSuperviseTeam } from "../../data/roles";
import { teamLabels, teamLayout } from "../../data/settingsLayout";
import { writeRequest } from "../../data/writeRequest";
import { route, routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { ApplyPreset } from "./ApplyPreset";
import { fieldMergers, type TeamForm, toForm, toPatch } from "./form";
import { describeTeamChanges, formatFieldValue, teamHistory } from "./history";
import { summarizeTeam } from "./summaries";
import { TurnAdjustments } from "./TurnAdjustments";
import { teamControls } from "./teamControls";

/** The settings of a team: members and assignment. */
export function TeamSettings({ team }: { team: Team }) {
  const path = { id: team.id };
  const draft = useDraft({
    subject: `teams/${team.id}`,
    row: team,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/teams/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/teams/{id}", { path, body: toPatch(form, changed, team) }),
  });
  const canEdit = canSuperviseTeam(team);
  const labels = teamLabels() as Record<keyof TeamForm, string>; // the plain settings have no static type
  const [, , requested, member] = route.value;
  const subpage =
    (requested === "history" && <ChangeHistory model={teamHistory} id={team.id} draft={draft} canEdit={canEdit} />) ||
    (requested === "turns" && canEdit && <TurnAdjustments key={member} team={team} member={member} />) ||
    (requested === "calendar" && canEdit && <LeaveCalendar key={team.id} kind="teams" id={team.id} />) ||
    (requested === "presets" && canAdminister() && <ApplyPreset team={team} />);
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["teams", t.teams.title]}
          name={draft.form.name}
          onChange={canEdit ? (name) => draft.set({ name }) : undefined}
        />
        {!canEdit && <p class="soft">{t.teams.readOnly}</p>}
        <PageActions historyUrl={routeUrl("teams", team.id, "history")}>
          {canEdit && ((close) => <TeamActions team={team} close={close} />)}
        </PageActions>
      </header>
      <IneffectiveSettings kind="team" row={team} canEdit={canEdit} />
      <div class="form">
        <div>
          {subpage ? (
            <Subpage backUrl={routeUrl("teams", team.id)}>{subpage}</Subpage>
          ) : (
            <Sections
              layout={teamLayout}
              titles={t.settingsPage.team.sections}
              summaries={summarizeTeam(draft.form)}
              controls={teamControls(draft, team)}
              labels={labels}
              values={[draft.form, draft.saved]}
              opens="members"
              disabled={!canEdit}
              searchable="members"
              fieldErrors={draft.fieldErrors}
            />
          )}
          {!subpage && canEdit && isUpgradedTo(16) && (
            <a class="button below-list" href={routeUrl("teams", team.id, "calendar")}>
              {t.leave.title}
            </a>
          )}
          <SaveBar
            draft={draft}
            names={labels}
            formatValue={formatFieldValue}
            describeChanges={describeTeamChanges}
            simulateButton={<SimulateButton changes={() => toSimulatedChanges(draft.change())} team={team.id} />}
            savesOnEnter={!subpage}
          />
        </div>
        <RotationPreview team={team} unsaved={draft.changed.length > 0} />
      </div>
    </>
  );
}

function TeamActions({ team, close }: { team: Team; close: () => void }) {
  const link = (subpage: string, name: string) => (
    <a href={routeUrl("teams", team.id, subpage)} onClick={close}>
      {name}
    </a>
  );
  return (
    <>
      {link("turns", t.quotas.adjust.title)}
      {canAdminister() && link("presets", t.teams.applyPreset)}
      {canAdminister() && (
        <DeleteButton
          name={t.teams.remove}
          question={interpolate(t.teams.confirmDelete, { team: team.name })}
          operation="DELETE /v1/teams/{id}"
          args={{ path: { id: team.id } }}
          successMessage={interpolate(t.setup.removed, { name: team.name })}
          subject={`teams/${team.id}`}
          redirectTo={routeUrl("teams")}
        />
      )}
    </>
  );
}

function RotationPreview({ team, unsaved }: { team: Team; unsaved: boolean }) {
  const ring = rings.value.get(team.id);
  const offers = useOffers().filter((offer) => offer.team === team.id);
  return (
    <aside class="side">
      <h2>{t.teams.ring}</h2>
      {ring?.members.length ? (
        <TeamRing ring={ring}>
          {(own) => (
            <>
              <Ring ring={own} offers={offers} />
              <p class="unseen">{own.next[0] && interpolate(t.overview.nextIs, { agent: agentName(own.next[0]) })}</p>
            </>
          )}
        </TeamRing>
      ) : (
        <p class="soft">{t.teams.empty}</p>
      )}
      <p class="soft">{unsaved ? t.teams.notYet : t.teams.joining}</p>
    </aside>
  );
}
