import type { TeamMember } from "../../../client/rondo";
import { resetBlockers } from "../../components/entry/blockers";
import { Menu } from "../../components/Menu";
import { participantName } from "../../components/ParticipantPicker";
import { IconLabel } from "../../components/settingsPage/PageParts";
import type { Draft } from "../../data/draft";
import { maxWeight, withRelativeShare } from "../../data/shares";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import type { TeamForm } from "./form";

/** Says why a team cannot have shares, or returns "". */
function whyNoShares({ strategy, order, members }: TeamForm): string {
  const texts = t.settingsPage.shares;
  const { options } = t.teams;
  if (members.length < 2) return texts.alone;
  if (strategy !== "round_robin" && strategy !== "weighted") return interpolate(texts.otherMethod, { method: options.strategy[strategy] });
  return order === "least_recently_assigned" ? interpolate(texts.otherOrder, { order: options.order[order] }) : "";
}

/** Returns the members with a new share for one of them, or undefined if the weights cannot express it. */
function proposeShare({ strategy, members }: TeamForm, member: TeamMember, factor: 0.5 | 1 | 2): TeamMember[] | undefined {
  // Weights that are left over from an earlier method have no effect now, and must not gain one.
  const effective = strategy === "weighted" ? members : members.map((row) => ({ ...row, weight: 1 }));
  return withRelativeShare(effective, effective[members.indexOf(member)] ?? member, factor);
}

/** Changes a member's share in one step, and leads to their credits and debits. */
export function MemberMenu({ team, member, draft: { form, set } }: { team: string; member: TeamMember; draft: Draft<TeamForm> }) {
  const texts = t.settingsPage.shares;
  const name = interpolate(texts.actionsOf, { agent: participantName(member) });
  const renderEntries = (close: () => void) => {
    const obstacle = whyNoShares(form);
    const factors = form.strategy === "weighted" ? ([0.5, 1, 2] as const) : ([0.5, 2] as const);
    const proposals = factors.map((factor) => ({ factor, members: obstacle ? undefined : proposeShare(form, member, factor) }));
    const reason = obstacle || (proposals.some(({ members }) => !members) && interpolate(texts.tooFine, { max: String(maxWeight) }));
    const apply = (members: TeamMember[]) => {
      const areEqual = members.every(({ weight }) => weight === members[0]?.weight);
      set(
        areEqual ? { strategy: "round_robin", members: members.map((row) => ({ ...row, weight: 1 })) } : { strategy: "weighted", members },
      );
      resetBlockers(document.querySelector(".members")); // such as a typed weight of 0.5
      close();
    };
    return (
      <>
        {proposals.map(({ factor, members }) => (
          <button key={factor} type="button" aria-disabled={!members} onClick={() => members && apply(members)}>
            {{ 0.5: texts.half, 1: texts.equal, 2: texts.double }[factor]}
          </button>
        ))}
        {reason && <p class="small soft">{reason}</p>}
        {member.agent && <hr />}
        {member.agent && <a href={routeUrl("teams", team, "turns", member.agent)}>{t.quotas.adjust.title}</a>}
      </>
    );
  };
  return (
    <Menu class="button plain icon-only member-menu" name={name} button={<IconLabel name={name} />}>
      {renderEntries}
    </Menu>
  );
}
