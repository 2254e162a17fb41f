using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>The search tries to do without the first kinds first. A remedy runs its commands in the opposite order.</summary>
internal enum ChangeKind
{
    RaiseRatio,
    UnsetFlag,
    MoveShards,
    RepairCrush,
    Start,
    ResetReweight,
    MarkIn,
    MarkOut,
    RestoreRatios,
}

/// <summary>One thing that an operator can do.</summary>
internal sealed record Change(ChangeKind Kind, params IReadOnlyList<PlacementOsd> Osds)
{
    public string? Flag { get; init; }

    public IReadOnlyList<CrushRepair> Repairs { get; init; } = [];

    /// <summary>The highest comes first, because the ratios must stay in order.</summary>
    public IReadOnlyList<(string Level, double Ratio)> Ratios { get; init; } = [];

    /// <summary>The reweights that it sets. An OSD that is started or replaced is also marked in.</summary>
    public IEnumerable<(int Osd, double Weight)> Weights => Osds
        .Where(osd => Kind != ChangeKind.Start || !osd.IsIn)
        .Select(osd => (osd.Id, Kind == ChangeKind.MarkOut ? 0.0 : 1.0));

    public static IEnumerable<string> CrushCommandsOf(IEnumerable<Change> changes) => changes.SelectMany(static change => change.Repairs)
        .OrderBy(static repair => repair.Osd.Id)
        .SelectMany(static repair => repair.Commands)
        .Distinct();

    /// <summary>The changes that concern no particular OSD.</summary>
    public static IEnumerable<Change> ListGeneral(PgSurvey survey)
    {
        (string Level, double Ratio)[] defaults = [("full", 0.95), ("backfillfull", 0.90), ("nearfull", FullOsds.DefaultNearFull)];
        var lowered = Array.FindAll(defaults, IsHigher);

        // An OSD refuses all writes at osd_failsafe_full_ratio, which is 0.97.
        (string Level, double Ratio)[] highest = [("full", 0.96), ("backfillfull", 0.94)];
        var raised = highest.Where(entry => IsHigher(entry) && survey.Map.Ratio("full") >= defaults[0].Ratio);
        return
        [
            new(ChangeKind.MoveShards),
            new(ChangeKind.RestoreRatios) { Ratios = lowered },
            .. raised.Select(static ratio => new Change(ChangeKind.RaiseRatio) { Ratios = [ratio] }),
            .. RecoveryBlocks.Flags.Where(survey.Map.HasFlag).Select(static flag => new Change(ChangeKind.UnsetFlag) { Flag = flag }),
        ];

        bool IsHigher((string Level, double Ratio) entry) => entry.Ratio > survey.Map.Ratio(entry.Level);
    }
}
