import { useState } from "preact/hooks";
import type { View } from "../../../client/rondo";
import { ConfirmButton } from "../../components/ContactActions";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { compareNames } from "../../components/ParticipantPicker";
import { runAction } from "../../data/actions";
import { api, currentAgentId, hasPermission } from "../../data/api";
import {
  type ConversationFilter,
  conversationsUrl,
  fromViewFilter,
  isSameFilter,
  toSortQuery,
  toViewFilter,
} from "../../data/conversationFilter";
import { createWithUniqueId } from "../../data/createResource";
import { agentName, teamName, teams } from "../../data/directory";
import { formatError } from "../../data/draft";
import { canAdminister, canSupervise, canSuperviseTeam } from "../../data/roles";
import { prepareRedirect } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";

function canEditView({ owner, team }: View): boolean {
  const shared = teams.value.get(team ?? "");
  return (
    hasPermission("views.write") &&
    (canAdminister() || (owner ? owner === currentAgentId() : shared ? canSuperviseTeam(shared) : canSupervise()))
  );
}

const audienceLabel = ({ owner, team }: View) =>
  owner === currentAgentId() ? t.lists.views.personal : agentName(owner) || teamName(team) || t.lists.views.everyone;

/** The menu of saved views, and the buttons that save, update and delete one. */
export function SavedViews({ views, view, filter }: { views: View[]; view: View | undefined; filter: ConversationFilter }) {
  const texts = t.lists.views;
  const button = (
    <>
      <Icon name="list" />
      <bdi class="cut">{view?.name ?? texts.title}</bdi>
      <Icon name="down" />
    </>
  );
  return (
    <div class="row wrap end view-buttons">
      <Menu class={view ? "button" : "button compact"} name={texts.title} button={button}>
        {(close) => (
          <div class="choices">
            {views
              .toSorted((a, b) => compareNames(a.name, b.name))
              .map((item) => (
                <button
                  key={item.id}
                  type="button"
                  aria-current={item === view}
                  onClick={() => {
                    close();
                    location.hash = conversationsUrl({ view: item.id });
                  }}
                >
                  <bdi class="cut grow">{item.name}</bdi> <bdi class="cut small dim">{audienceLabel(item)}</bdi>
                </button>
              ))}
            {!views.length && <p class="small dim">{texts.none}</p>}
          </div>
        )}
      </Menu>
      {view && canEditView(view) && <EditViewButtons view={view} filter={filter} />}
      {hasPermission("views.write") && (
        <Menu
          class="button compact"
          name={texts.save}
          title={texts.save}
          button={
            <>
              <Icon name="plus" />
              {view ? texts.saveAs : texts.save}
            </>
          }
        >
          {(close) => <ViewForm filter={filter} onClose={close} />}
        </Menu>
      )}
    </div>
  );
}

function EditViewButtons({ view, filter }: { view: View; filter: ConversationFilter }) {
  const texts = t.lists.views;
  const saved = fromViewFilter(view);
  const edited = !isSameFilter(saved, filter) || saved.sort !== filter.sort;
  const remove = async () => {
    const redirect = prepareRedirect(view.id, conversationsUrl(filter));
    const successMessage = interpolate(t.setup.removed, { name: view.name });
    if (await runAction("DELETE /v1/views/{id}", { path: { id: view.id } }, { successMessage })) redirect();
  };
  return (
    <>
      <Menu class={edited ? "button main" : "button"} name={texts.edit} button={edited ? texts.update : texts.edit}>
        {(close) => <ViewForm view={view} filter={filter} onClose={close} />}
      </Menu>
      <ConfirmButton
        name={texts.remove}
        question={interpolate(texts.confirmDelete, { name: view.name })}
        confirmLabel={texts.removeNow}
        run={remove}
      />
    </>
  );
}

/** Lists whom the user may share a view with, as "owner ID", "team ID", or "all". */
function audienceOptions(view: View | undefined): Array<[string, string]> {
  const owner = view?.owner ?? currentAgentId();
  const supervisedTeams = [...teams.value.values()].filter(canSuperviseTeam).sort((a, b) => compareNames(a.name, b.name));
  const list = supervisedTeams.map(({ id, name }): [string, string] => [`team ${id}`, interpolate(t.lists.views.team, { team: name })]);
  if (canSupervise()) list.unshift(["all", t.lists.views.everyone]);
  if (owner) list.unshift([`owner ${owner}`, owner === currentAgentId() ? t.lists.views.personal : agentName(owner)]);
  return list;
}

/** Saves the filter as a new view or, if `view` is given, in that view. */
function ViewForm({ view, filter, onClose }: { view?: View; filter: ConversationFilter; onClose: () => void }) {
  const texts = t.lists.views;
  const choices = audienceOptions(view);
  const first = view?.team ? `team ${view.team}` : view && !view.owner ? "all" : (choices[0]?.[0] ?? "");
  const [name, setName] = useState(view?.name ?? "");
  const [audience, setAudience] = useState(first);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    if (busy) return;
    const [kind = "", id] = audience.split(" ");
    const body = { name: name.trim(), filter: toViewFilter(filter), sort: toSortQuery(filter).sort ?? null, ...(id && { [kind]: id }) };
    setBusy(true);
    try {
      const { data } = await (view
        ? api.call("PUT /v1/views/{id}", { path: { id: view.id }, body }, { match: `"${view.revision}"` })
        : // The prefix keeps the id apart from those of the built-in views.
          createWithUniqueId(`view ${name}`, (id) => api.call("PUT /v1/views/{id}", { path: { id }, body }, { create: true })));
      onClose();
      if (data.revision !== view?.revision) showToast(interpolate(texts.saved, { name: data.name }));
      location.hash = conversationsUrl({ ...filter, view: data.id });
    } catch (error) {
      setError(error);
      setBusy(false);
    }
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {texts.name}
        <input required maxLength={200} value={name} onInput={(event) => setName(event.currentTarget.value)} />
      </label>
      <label>
        {texts.audience}
        <select value={audience} onChange={(event) => setAudience(event.currentTarget.value)}>
          {choices.map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </label>
      {error !== undefined && (
        <p class="late" role="alert">
          {formatError(error)}
        </p>
      )}
      <button type="submit" class="button main">
        {t.setup.save}
      </button>
    </form>
  );
}
