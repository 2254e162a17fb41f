using System.Text.Json;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Writes the result of <c>get_assessment</c>.</summary>
internal sealed class AssessmentWriter(Utf8JsonWriter json)
{
    public void Write(Assessment assessment, bool listsOsds)
    {
        json.WriteStartObject();
        json.WriteNumber("epoch", assessment.Before.Map.Epoch);
        json.WriteString("verdict", Reason.VerdictOf(assessment.Reasons));
        json.WriteBoolean("complete", assessment.IsComplete);
        json.WriteStrings("conditions", assessment.Present.DescribeConditions());
        json.WriteObjects("reasons", assessment.Reasons, reason =>
        {
            json.WriteString("severity", reason.Severity);
            json.WriteString("code", reason.Code);
            json.WriteString("text", reason.Text);
            json.WriteString("remedy", reason.Remedy);
        });
        json.WriteObjects("steps", assessment.Steps, step =>
        {
            json.WriteNumber("line", step.Command.Line);
            json.WriteString("command", step.Command.Text);
            json.WriteString("meaning", string.Join(", then ", step.Meanings));
            json.WriteString("reply", step.Reply);
            json.WriteBoolean("is_simulated", step.Gap is null);
            json.WriteString("verdict", step.Verdict);
        });
        json.WriteIds("new_osds", assessment.NewOsds);
        WriteMovement(assessment.Movement, hasSkipped: assessment.Steps.Exists(static step => step.Gap is not null));
        json.WriteNumber("dropped_upmaps", assessment.DroppedUpmaps);
        WriteOutlook("before", assessment.Before, assessment.Baseline.Usage);
        WriteOutlook("after", assessment.After, assessment.Baseline.Usage);
        if (listsOsds)
        {
            WriteOsds(assessment.Before, assessment.After);
        }

        json.WriteEndObject();
    }

    private void WriteOsds(Outlook before, Outlook after) =>
        json.WriteObjects("osd_usage", before.Projection.Osds.Union(after.Projection.Osds).Order(), osd =>
        {
            json.WriteNumber("osd", osd);
            WriteLevel("before", before.LevelOf(osd));
            WriteLevel("after", after.LevelOf(osd));
            json.WriteBoolean("is_up", after.States.IsUp(osd));
        });

    private void WriteMovement(Movement movement, bool hasSkipped)
    {
        var isKnown = !hasSkipped || movement.ShardCount > 0;
        json.WriteNumber("shards_moved", movement.ShardCount);
        json.WriteSize("bytes_moved", isKnown ? movement.Bytes : null);
        json.WriteSize("bytes_moved_if_held", isKnown ? movement.BytesIfHeld : null);
        json.WriteNumber("shards_pending", movement.PendingShards);
        json.WriteNumber("shards_cancelled", movement.CancelledShards);
        json.WriteSize("bytes_cancelled", movement.CancelledBytes);
    }

    private void WriteOutlook(string name, Outlook outlook, ClusterUsage usage)
    {
        json.WriteStartObject(name);
        json.WriteNumber("inactive_pgs", outlook.Pools.Values.Sum(static pool => pool.Inactive));
        json.WriteNumber("degraded_pgs", outlook.Pools.Values.Sum(static pool => pool.Degraded));
        var osds = outlook.Osds.ToList();
        int? fullest = osds.Count > 0 && osds.TrueForAll(osd => outlook.LevelOf(osd) is not null) ? osds.MaxBy(outlook.LevelOf) : null;
        WriteFullest(fullest is { } top ? (top, outlook.LevelOf(top)!.Value) : null);
        json.WriteSize("most_pgs_osd", osds.Count > 0 ? osds.MaxBy(outlook.PgsOn) : null);
        json.WriteNumber("most_pgs", osds.Select(outlook.PgsOn).DefaultIfEmpty().Max());
        json.WriteStartObject("free");
        foreach (var pool in outlook.Pools.Keys.Order())
        {
            json.WriteSize(outlook.NameOf(pool), outlook.Projection.FreeSpace(pool));
        }

        json.WriteEndObject();
        json.WriteObjects("space", UsableSpace.Of(outlook, usage), space =>
        {
            WritePools(outlook, space.Pools);
            json.WriteSize("stored", space.Stored);
            json.WriteSize("usable", space.Usable);
            json.WriteSize("usable_balanced", space.Balanced);
        });
        WriteFailures(outlook);
        json.WriteEndObject();
    }

    private void WriteFailures(Outlook outlook)
    {
        json.WriteStartObject("failures_checked");
        foreach (var (type, count) in outlook.Failures.Domains.CountBy(static domain => domain.Type))
        {
            json.WriteNumber(type, count);
        }

        json.WriteEndObject();
        json.WriteObjects("failures", outlook.Failures.Found, failure =>
        {
            json.WriteString("type", failure.Domain.Type);
            json.WriteString("name", failure.Domain.Name);
            json.WriteNumber("stopped_pgs", failure.StoppedPgs.Values.Sum());
            WritePools(outlook, failure.StoppedPgs.Keys);
            json.WriteBoolean("is_expected", failure.IsExpected);
            WriteFullest(failure.Overflow);
        });
    }

    private void WriteFullest((int Osd, double Level)? fullest)
    {
        json.WriteSize("fullest_osd", fullest?.Osd);
        WriteLevel("fullest", fullest?.Level);
    }

    private void WriteLevel(string name, double? level)
    {
        if (level is { } known && double.IsFinite(known))
        {
            json.WriteNumber(name, known);
        }
        else
        {
            json.WriteNull(name);
        }
    }

    private void WritePools(Outlook outlook, IEnumerable<long> pools)
    {
        json.WriteStartArray("pools");
        foreach (var pool in pools.Order())
        {
            json.WriteStringValue(outlook.NameOf(pool));
        }

        json.WriteEndArray();
    }
}
