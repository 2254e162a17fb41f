using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What happens to a module's stored data when it gets this code. Commands, dry runs and the watch all use it.</summary>
internal sealed record DataPlan(Plugin Code, StoredData Data)
{
    public const string NothingRestored =
        "note: --restore-data has no effect, because this version can use the present data; to return to a copy, export and import it";

    public int From => Data.Version;

    public int To => StoreVersionRecord.VersionOf(Code);

    public bool IsDowngrade => From > To;

    /// <summary>Why the code cannot start on the present data; null if it can.</summary>
    public string? Conflict => IsDowngrade ? $"{Name} has store_version {To}, but the stored data has version {From}" : Data.Record.Problem;

    /// <summary>The copy that <c>--restore-data</c> restores.</summary>
    public StoreCopy? RestorableCopy => IsDowngrade && Code.Problem is null ? Data.FindReadable(Code) : null;

    /// <summary>That copy is the one from before the last migration. Any other one is older.</summary>
    public bool HasMigrationCopy => RestorableCopy is { } copy && copy == Data.BeforeMigration;

    /// <summary>The copy that replaces the data; null if the code starts on the present data.</summary>
    public StoreCopy? Restored { get; private init; }

    /// <summary>That copy is restored without <c>--restore-data</c>, because only a failed upgrade has changed the data since.</summary>
    public bool IsUndo { get; private init; }

    public bool SkipsCopy { get; private init; }

    /// <summary>How many keys differ between the present data and <see cref="RestorableCopy"/>; null if that is not known.</summary>
    public int? RevertedKeys { get; private init; }

    /// <summary>A clause about <see cref="RevertedKeys"/>, to follow the description of the copy.</summary>
    public string Reversion => RevertedKeys is { } count ? $", which reverts {count} key(s) that were added, changed or removed since" : "";

    /// <summary>Why nothing may be changed; null if the code may be committed.</summary>
    public CommandException? Refusal { get; private init; }

    /// <summary>The record after a forced downgrade, or else null. Data below the lower version still needs that migration.</summary>
    public StoreVersionRecord? DowngradedVersion => IsDowngrade && Restored is null && Refusal is null
        ? new(StoreVersionRecord.CurrentFormat, To, Data.Record.Value!.MigratingFrom < To ? Data.Record.Value.MigratingFrom : null)
        : null;

    private string Name => Code.Version is "" ? Code.Folder : $"{Code.Name} {Code.Version}";

    /// <summary>Its result stays true only while no run can migrate or write; see <see cref="PackageCommitter"/>.</summary>
    public static DataPlan Decide(Plugin code, StoredData data, DataPolicy policy, long maxCopyBytes, int? revertedKeys = null)
    {
        var plan = new DataPlan(code, data) { RevertedKeys = revertedKeys };
        var isUndo = !policy.Restores && !policy.IsForced && plan.CanUndo(policy.Source);
        var restored = policy.Restores || isUndo ? plan.RestorableCopy : null;
        plan = plan with { Restored = restored, IsUndo = isUndo, SkipsCopy = policy.SkipsCopy };
        if (plan.Restored is null && plan.FindRefusal(policy) is { } refusal)
        {
            return plan with { Refusal = refusal };
        }

        var makesCopy = plan.Restored is not null || (policy.Source == DataPolicy.Kind.Command && data.IsCopyDue(code));
        if (!makesCopy || policy.SkipsCopy || data.FindSizeProblem(maxCopyBytes) is not { } problem)
        {
            return plan;
        }

        // A migration that has filled the store must not prevent its own undoing.
        var message = $"{code.Name} was not changed, because {problem}; to go on without a copy, add --no-data-copy";
        return isUndo ? plan with { SkipsCopy = true } : plan with { Refusal = new CommandException(Errno.FileTooBig, message) };
    }

    /// <summary>What happens to the data, if the operator may not expect it; otherwise an empty string.</summary>
    public string Describe(DataPolicy policy) => Restored switch
    {
        { } copy => $"note: the stored data is replaced with its copy ({copy.Describe()}){Reversion}"
            + (HasMigrationCopy ? "" : "\nwarning: that copy may be older than the last migration")
            + (SkipsCopy && !policy.SkipsCopy ? "\nwarning: the partly migrated data is too large to be kept as a copy" : ""),
        _ when IsDowngrade => $"warning: the stored data of version {From} was not converted, and now counts as version {To}",
        _ when policy.Restores => NothingRestored,
        _ => "",
    };

    private bool CanUndo(DataPolicy.Kind source) =>
        source != DataPolicy.Kind.Return && HasMigrationCopy && Data.Record.Value!.AcceptsUndo
        && (Data.IsMigrationUnfinished || (source == DataPolicy.Kind.Watch && Data.Record.Value.Digest == Data.ComputeDigest()));

    private CommandException? FindRefusal(DataPolicy policy)
    {
        // This is refused even with --force, because a guess could skip a migration.
        if (Data.Record.Problem is { } problem)
        {
            return new CommandException(
                Errno.Invalid, $"the version of the stored data is unknown, so nothing was changed: {problem}; see 'ceph health detail'");
        }

        if (!IsDowngrade || policy.IsForced)
        {
            return null;
        }

        var lack = policy.Restores ? $"no copy of the data has version {To} or lower, and " : "";
        var age = HasMigrationCopy ? "" : ", which may be older than the last migration";
        var remedy = RestorableCopy is null || policy.Source == DataPolicy.Kind.Return
            ? "to start that code although it may misread the data, repeat the command with --force"
            : $"repeat the command with --restore-data to restore its copy ({RestorableCopy.Describe()}{age}){Reversion}, "
                + "or with --force to start that code although it may misread the data";
        return new CommandException(Errno.PermissionDenied, $"{lack}{Conflict}, so nothing was changed; {remedy}");
    }
}
