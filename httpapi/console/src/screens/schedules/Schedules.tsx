import { CreateButton } from "../../components/CreateButton";
import { NotFound } from "../../components/NotFound";
import { compareNames } from "../../components/ParticipantPicker";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { canSupervise } from "../../data/roles";
import { useSchedules } from "../../data/schedules";
import { Loading } from "../../shell/Frame";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { ScheduleSettings } from "./ScheduleSettings";

export const browserTimeZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** The list of schedules, or the settings of one. */
export function Schedules({ rest: [id] }: { rest: string[] }) {
  const schedules = useSchedules();
  if (!schedules) return <Loading title={t.schedules.title} />;
  const schedule = schedules.find((schedule) => schedule.id === id);
  if (schedule) return <ScheduleSettings key={schedule.id} schedule={schedule} />;
  if (id) return <NotFound key={id} backLink={["schedules", t.schedules.title]} text={t.schedules.notFound} />;
  const create = async (name: string) => {
    const weekly = [{ days: ["mon", "tue", "wed", "thu", "fri"] as const, from: "09:00", to: "17:00" }];
    const body = { name, zone: browserTimeZone(), weekly: weekly.map((item) => ({ ...item, days: [...item.days] })) };
    const response = await createWithUniqueId(name, (id) => api.call("PUT /v1/schedules/{id}", { path: { id }, body }, { create: true }));
    location.hash = routeUrl("schedules", response.data.id);
  };
  return (
    <>
      <header class="head">
        <h1>{t.schedules.title}</h1>
        <p class="soft">
          {t.schedules.description} {!canSupervise() && t.schedules.readOnly}
        </p>
        {canSupervise() && <CreateButton class="main end" name={t.schedules.create} field={t.schedules.name} create={create} />}
      </header>
      <ul class="rows">
        {[...schedules]
          .sort((a, b) => compareNames(a.name, b.name))
          .map((schedule) => (
            <li key={schedule.id}>
              <a class="grow" href={routeUrl("schedules", schedule.id)}>
                <b>{schedule.name}</b>
              </a>
              <span class="soft">{[schedule.open ? t.schedules.open : t.schedules.closed, ...schedule.on_shift].join(", ")}</span>
            </li>
          ))}
      </ul>
      {!schedules.length && <p class="soft">{t.schedules.none}</p>}
    </>
  );
}
