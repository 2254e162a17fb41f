using System.Text.Json;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

public sealed partial record PgStat
{
    /// <summary>Writes an element of <c>pg_stats</c> in <c>ceph pg dump</c>.</summary>
    public void Dump(Utf8JsonWriter json, PgId id, Release release)
    {
        json.WriteStartObject();
        PgField.DumpAll(json, id, this, release);
        json.WriteEndObject();
    }

    /// <summary>Writes an element of <c>pg_stats</c> in <c>ceph pg dump pgs_brief</c>.</summary>
    public void DumpBrief(Utf8JsonWriter json, PgId id)
    {
        json.WriteStartObject();
        json.WritePgId("pgid", id);
        json.WriteString("state", State.ToName());
        json.WriteNumbers("up", Up);
        json.WriteNumbers("acting", Acting);
        json.WriteNumber("up_primary", UpPrimary);
        json.WriteNumber("acting_primary", ActingPrimary);
        json.WriteEndObject();
    }

    /// <summary>The text of <c>scrub_schedule</c>. A scrub counts as active while it waits for its replicas.</summary>
    public string DescribeScrub() => Schedule is { IsActive: true, Status: not ScrubStatus.Blocked } && ReservationCount > 0
        ? FormattableString.Invariant(
            $"Reserving. Waiting {Schedule.DurationSeconds}s for OSD.{OsdToRespond} ({ReservationOrdinal}/{ReservationCount})")
        : Schedule.ToString();
}
