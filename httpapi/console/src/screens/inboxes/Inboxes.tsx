import { useState } from "preact/hooks";
import type { Inbox } from "../../../client/rondo";
import { ChannelIcon } from "../../components/ChannelIcon";
import { useCountLinks } from "../../components/CountLinks";
import { CreateButton } from "../../components/CreateButton";
import { NotFound } from "../../components/NotFound";
import { compareNames } from "../../components/ParticipantPicker";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { agentName, inboxes, teamName, teams } from "../../data/directory";
import { canAdminister } from "../../data/roles";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { ConnectChannelLink } from "../connect/ConnectChannelLink";
import { ChannelConnection } from "./ChannelConnection";
import { channelName } from "./channelName";
import { leavesFormsToRules } from "./FormRoutingNotice";
import { useInboxConnectors } from "./InboxProviders";
import { InboxSettings } from "./InboxSettings";
import { OverridingRulesNotice, useAssigningRules } from "./OverridingRulesNotice";

/** The list of inboxes, or the settings of one. */
export function Inboxes({ rest: [id] }: { rest: string[] }) {
  const inbox = id ? inboxes.value.get(id) : undefined;
  if (inbox) return <InboxSettings key={inbox.id} inbox={inbox} />;
  if (id) return <NotFound key={id} backLink={["inboxes", t.inboxes.title]} text={t.inboxes.notFound} />;
  return <InboxList />;
}

function InboxList() {
  const rules = useAssigningRules();
  const countLinks = useCountLinks("inbox");
  const { connectors, connectorsOf } = useInboxConnectors();
  const withoutInbox = connectors?.filter(({ inbox }) => inbox && !inboxes.value.has(inbox));
  const all = [...inboxes.value.values()].sort((a, b) => compareNames(a.name, b.name));
  return (
    <>
      <header class="head">
        <h1>{t.inboxes.title}</h1>
        <p class="soft">{t.inboxes.description}</p>
        <div class="row end">
          {canAdminister() && <NewInbox />}
          <ConnectChannelLink />
        </div>
      </header>
      <ul class="rows channels">
        {all.map((inbox) => (
          <li key={inbox.id}>
            <ChannelIcon row={{ channel: inbox.channel.kind ?? "", kind: "conversation" }} />
            <div class="grow">
              <a href={routeUrl("inboxes", inbox.id)}>
                <b>{inbox.name}</b>{" "}
                <Channel inbox={inbox} providers={connectorsOf(inbox)?.map(({ kind }) => t.connections.in.kinds[kind])} />
              </a>
              {connectorsOf(inbox)?.map((connector) => (
                <ChannelConnection key={connector.id} connector={connector} />
              ))}
            </div>
            <span class="soft number takes">
              {describeAssignmentTarget(inbox)}
              {leavesFormsToRules(inbox, rules, connectorsOf(inbox)) && (
                <a class="small late" href={routeUrl("inboxes", inbox.id)}>
                  {t.leads.routing.notForForms}
                </a>
              )}
              <OverridingRulesNotice inbox={inbox} rules={rules} />
            </span>
            {countLinks(inbox.id)}
          </li>
        ))}
        {withoutInbox?.map(({ id, name }) => (
          <li key={`connector ${id}`}>
            <a class="grow" href={routeUrl("connections", "in", id)}>
              <b>{name}</b> <span class="small late">{t.connect.inboxMissing}</span>
            </a>
          </li>
        ))}
      </ul>
      {!all.length && <p class="soft">{t.inboxes.none}</p>}
    </>
  );
}

/** The kind and address of a channel. The kind is left out if the name of the inbox or of one of its providers says it. */
export function Channel({ inbox, providers = [] }: { inbox: Inbox; providers?: Array<string | undefined> | undefined }) {
  const { kind, address } = inbox.channel;
  return (
    <bdi class="small dim">
      {[![inbox.name, ...providers].includes(channelName(kind)) && channelName(kind), address].filter(Boolean).join(" ")}
    </bdi>
  );
}

function describeAssignmentTarget({ assignment: { mode, team, agent } }: Inbox): string {
  if (mode === "rotation") return interpolate(t.inboxes.takes.rotation, { team: teamName(team) });
  return mode === "manual" ? t.inboxes.takes.manual : interpolate(t.inboxes.takes.default_assignee, { agent: agentName(agent) });
}

/** If there is exactly one team, a new inbox is assigned to it. */
function NewInbox() {
  const [kind, setKind] = useState("sms");
  const create = async (name: string) => {
    const [team, ...more] = [...teams.value.keys()];
    const body = { name, channel: { kind }, ...(team && !more.length && { assignment: { team } }) };
    const response = await createWithUniqueId(name, (id) => api.call("PUT /v1/inboxes/{id}", { path: { id }, body }, { create: true }));
    location.hash = routeUrl("inboxes", response.data.id);
  };
  return (
    <CreateButton class="" name={t.inboxes.create} field={t.inboxes.name} create={create}>
      <label>
        {t.inboxes.fields.kind}
        <select value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
          {Object.entries(t.inboxes.kinds).map(([item, name]) => (
            <option key={item} value={item}>
              {name}
            </option>
          ))}
        </select>
      </label>
    </CreateButton>
  );
}
