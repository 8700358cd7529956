import { useState } from "preact/hooks";
import type { Calls, Connector } from "../../../client/rondo";
import { SearchField } from "../../components/SearchField";
import { Timestamp } from "../../components/time";
import { useFirstRows } from "../../components/useFirstRows";
import { isSecondClick, runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { usePolled } from "../../data/poll";
import { canSupervise } from "../../data/roles";
import { interpolate, t } from "../../texts";

type SetAsideList = Calls["GET /v1/connectors/{id}/set-aside"]["answer"];

interface ListProps {
  list: SetAsideList;
  reload: () => void;
}

/** What a connector took neither as a message nor as a reply, with actions to correct that. */
export function SetAside({ connector: { id, set_aside: counts = [] } }: { connector: Connector }) {
  const texts = t.setAside;
  const read = async () => (canSupervise() ? (await api.call("GET /v1/connectors/{id}/set-aside", { path: { id } })).data : undefined);
  const { value: list, reload } = usePolled(read, 5_000);
  if (!counts.length && !list?.senders.length) return null;
  return (
    <section class="part" aria-label={texts.title}>
      <h2>{texts.title}</h2>
      {list && <SetAsideItems list={list} reload={reload} />}
      {list && list.senders.length > 0 && <SenderDecisions list={list} reload={reload} />}
      <details class="deeds" hidden={!counts.length}>
        <summary>{texts.counts}</summary>
        <ul class="rows">
          {counts.map(({ reason, count }) => (
            <li key={reason}>
              <span class="grow">{texts.reasons[reason] ?? reason}</span>
              {count}
            </li>
          ))}
        </ul>
      </details>
    </section>
  );
}

const foldText = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

function SetAsideItems({ list: { connector, items }, reload }: ListProps) {
  const texts = t.setAside;
  const path = { id: connector };
  const [search, setSearch] = useState("");
  const matches = items.filter((item) => {
    const words = [item.name, item.customer, item.sender, texts.reasons[item.reason]].join(" ");
    return foldText(words).includes(foldText(search));
  });
  const { first, more } = useFirstRows(matches);
  const newest = items.find((item) => item.new);
  const allowed = hasPermission("rules.write");
  const recover = async ({ id, lead }: SetAsideList["items"][number]) => {
    const successMessage = lead ? texts.recoveredLead : texts.recovered;
    await runAction("POST /v1/connectors/{id}/set-aside/recover", { path, body: { item: id } }, { successMessage });
    reload();
  };
  const review = async (upTo: string) => {
    await runAction("POST /v1/connectors/{id}/set-aside/review", { path, body: { up_to: upTo } }, { successMessage: texts.reviewed });
    reload();
  };
  if (!items.length) return <p class="soft">{texts.none}</p>;
  return (
    <>
      <p class="soft">{texts.description}</p>
      <div class="deeds">
        <SearchField name={texts.search} value={search} onChange={setSearch} />
      </div>
      {!matches.length && <p class="soft">{t.search.count(0)}</p>}
      <ul class="rows">
        {first.map((item) => (
          <li key={item.id} class="wrap">
            <span class="grow">
              {item.new && <b>{texts.isNew} </b>}
              {item.name && <bdi>{item.name}</bdi>} <bdi>{item.customer}</bdi>{" "}
              {item.sender !== item.customer && <span class="soft">{interpolate(texts.from, { sender: item.sender })}</span>}{" "}
              <Timestamp time={item.at} class="small dim" />
            </span>
            <span class="soft">{texts.reasons[item.reason] ?? item.reason}</span>
            {allowed && (
              <button type="button" class="button" onClick={(event) => isSecondClick(event) || recover(item)}>
                {item.reason === "generated_mail" || item.reason === "bot"
                  ? texts.recoverAndAccept
                  : item.lead
                    ? texts.recoverLead
                    : texts.recover}
              </button>
            )}
          </li>
        ))}
      </ul>
      <div class="row wrap deeds">
        {more}
        {allowed && newest && !search && (
          <button type="button" class="button" onClick={() => review(newest.id)}>
            {texts.review}
          </button>
        )}
      </div>
    </>
  );
}

function SenderDecisions({ list: { connector, senders }, reload }: ListProps) {
  const texts = t.setAside;
  const { first, more } = useFirstRows(senders);
  const decide = async (address: string, accepted: boolean) => {
    const request = { path: { id: connector }, body: { address, accepted } };
    await runAction("POST /v1/connectors/{id}/set-aside/senders", request, { successMessage: texts.decided });
    reload();
  };
  return (
    <>
      <h3>{texts.senders}</h3>
      <p class="soft">{texts.acceptanceLimit}</p>
      <ul class="rows">
        {first.map(({ address, accepted }) => (
          <li key={address} class="wrap">
            <bdi class="grow">{address}</bdi>
            <span class="soft">{accepted ? texts.accepted : texts.notAccepted}</span>
            {hasPermission("rules.write") && (
              <button type="button" class="button plain" onClick={() => decide(address, !accepted)}>
                {accepted ? texts.stopAccepting : texts.accept}
              </button>
            )}
          </li>
        ))}
      </ul>
      {more}
    </>
  );
}
