using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Safety;

/// <summary>What would become of placement groups if some OSDs stopped.</summary>
public sealed class OfflinePgs
{
    private readonly List<PgId> _unknown = [];
    private readonly List<PgId> _noPool = [];
    private readonly List<PgId> _alreadyInactive = [];
    private readonly List<PgId> _becomeInactive = [];
    private readonly List<PgId> _becomeDegraded = [];
    private readonly List<PgId> _becomeMoreDegraded = [];
    private readonly List<PgId> _harmed = [];
    private string? _advice;

    /// <param name="pgs">The PGs to examine, in the order of the report.</param>
    internal OfflinePgs(ReportedPgs reported, IReadOnlySet<int> osds, IEnumerable<PgId> pgs)
    {
        Osds = osds;
        foreach (var id in pgs)
        {
            Add(reported, id, reported.InfoOf(id));
        }

        // The lists are corrected only if that changes the answer, so that they equal Ceph's whenever Ceph refuses too.
        if (BadCount == 0 && _harmed.Count > 0)
        {
            var harmed = _harmed.ToHashSet();
            _becomeDegraded.RemoveAll(harmed.Contains);
            _becomeMoreDegraded.RemoveAll(harmed.Contains);
            _becomeInactive.AddRange(_harmed);
            BadCount = _harmed.Count;
        }
    }

    public IReadOnlySet<int> Osds { get; }

    public int UnknownCount => _unknown.Count;

    public int BadCount { get; private set; }

    public bool IsSafe => BadCount == 0 && UnknownCount == 0;

    /// <summary>The return code and status text of <c>osd ok-to-stop</c>.</summary>
    public (int Code, string Text) Reply => this switch
    {
        { UnknownCount: > 0 } => (-Errno.TryAgain, $"{UnknownCount} pgs have unknown state; cannot draw any conclusions"),
        { BadCount: > 0 } => (-Errno.Busy, $"unsafe to stop osd(s) at this time ({BadCount} PGs are or would become offline){_advice}"),
        _ => (0, ""),
    };

    private int GoodCount => _becomeDegraded.Count + _becomeMoreDegraded.Count;

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteBoolean("ok_to_stop", IsSafe);
        json.WriteStartArray("osds");
        foreach (var osd in Osds.Order())
        {
            json.WriteNumberValue(osd);
        }

        json.WriteEndArray();
        json.WriteNumber("num_ok_pgs", GoodCount);
        json.WriteNumber("num_not_ok_pgs", BadCount);
        Write(json, "unknown_pgs", _unknown);
        Write(json, "bad_no_pool_pgs", _noPool);
        Write(json, "bad_already_inactive", _alreadyInactive);
        Write(json, "bad_become_inactive", _becomeInactive);
        Write(json, "ok_become_degraded", _becomeDegraded);
        Write(json, "ok_become_more_degraded", _becomeMoreDegraded);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string name, List<PgId> groups)
    {
        if (groups.Count == 0)
        {
            return;
        }

        json.WriteStartArray(name);
        foreach (var id in groups)
        {
            json.WriteStringValue(id.ToString());
        }

        json.WriteEndArray();
    }

    private void Add(ReportedPgs reported, PgId id, PgInfo stat)
    {
        if (stat.State == PgState.Unknown)
        {
            _unknown.Add(id);
            return;
        }

        var rule = reported.RuleOf(id);
        var osds = OsdStates.Of(reported.Map) with { Stopped = Osds };
        if (rule is not null)
        {
            FindHarm(id, reported.CopiesOf(id), rule, osds, stat);
        }

        // The rest sorts the PG into Ceph's lists, which know neither partial copies nor stretch mode.
        var isDegraded = (stat.State & PgState.Degraded) != 0;
        var holders = isDegraded ? stat.AvailableNoMissing.Select(static shard => shard.Osd) : stat.Acting;
        if (!holders.Any(Osds.Contains))
        {
            return;
        }

        var isBad = false;
        if (rule is null)
        {
            _noPool.Add(id);
            isBad = true;
        }

        if ((stat.State & PgState.Active) == 0)
        {
            _alreadyInactive.Add(id);
            isBad = true;
        }

        if (holders.Distinct().Count(osds.IsUp) < rule?.MinSize)
        {
            _becomeInactive.Add(id);
            isBad = true;
        }

        if (isBad)
        {
            BadCount++;
        }
        else
        {
            (isDegraded ? _becomeMoreDegraded : _becomeDegraded).Add(id);
        }
    }

    private void FindHarm(PgId id, PgCopies copies, PeeringRule rule, OsdStates osds, PgInfo stat)
    {
        var up = stat.Up as int[] ?? [.. stat.Up];
        var harm = new PgHarm(copies.Judge(rule, osds with { Stopped = null }, up), copies.Judge(rule, osds, up), rule, copies.IsEmpty);
        var exposesDamage = stat.State.HasAny(PgStateChecks.Damaged)
            && ((harm.LostCopies > 0 && harm.LeavesTooFewIntact) || harm.CanServeDamage(stat.State, Osds.Contains(stat.ActingPrimary)));
        if (exposesDamage)
        {
            _advice ??= $". A scrub has found a damaged copy in PG {id}. {PgHarm.Repair(id)}";
        }

        if (exposesDamage || harm.IsHarmed)
        {
            _harmed.Add(id);
        }
    }
}
