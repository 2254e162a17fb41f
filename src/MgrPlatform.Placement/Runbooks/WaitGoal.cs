using System.Text.RegularExpressions;
using MgrPlatform.Placement.Shell;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>What a loop waits for.</summary>
internal sealed partial record WaitGoal(string Description)
{
    public const PgState Unclean = PgState.Degraded | PgState.Undersized | PgState.Remapped | Recovery | Backfill;

    // The patterns below backtrack.
    private const int MaxTestLength = 500;
    private const PgState Recovery = PgState.Recovering | PgState.RecoveryWait;
    private const PgState Backfill = PgState.Backfilling | PgState.BackfillWait;

    private static readonly (string Word, PgState States)[] StateWords =
    [
        ("degraded", PgState.Degraded), ("undersized", PgState.Undersized), ("recover", Recovery), ("backfill", Backfill),
        ("misplaced", PgState.Remapped), ("remapped", PgState.Remapped),
    ];

    public static WaitGoal Drained { get; } = new("the drain to finish") { NeedsDrain = true };

    /// <summary>A command that must succeed.</summary>
    public Operation? Check { get; private init; }

    public bool NeedsHealthOk { get; private init; }

    public bool NeedsDrain { get; private init; }

    /// <summary>No PG may have one of these.</summary>
    public PgState States { get; private init; }

    /// <summary>Whether misplaced data can keep the loop going. Ceph repairs degraded PGs first, so other loops end earlier.</summary>
    public bool AwaitsBackfill => Check is not null || NeedsDrain || (States & (Backfill | PgState.Remapped)) != 0;

    /// <param name="checks">The checks among the loop's commands.</param>
    /// <returns>Null if the loop does not query the cluster, so that it only passes time.</returns>
    /// <exception cref="NotSimulatedException">It waits for something else.</exception>
    public static WaitGoal? Of(ScriptLoop loop, IReadOnlyList<Operation> checks)
    {
        var queries = loop.Commands.Where(static command => command is { IsComment: false, Words: ["ceph", ..] })
            .Select(static command => CephLine.RemoveClientOptions(command.Words.Skip(1)))
            .ToList();
        if (queries.Count + checks.Count == 0)
        {
            return null;
        }

        var test = loop.Test.Length <= MaxTestLength ? loop.Test : "";
        var endsOnMatch = loop.EndsOnSuccess != int.IsOddInteger(Negation().Count(test));
        var isInverted = InvertedSearch().IsMatch(test);
        var readsStatus = queries.Exists(static words => words is ["health" or "-s" or "status" or "pg", ..]);
        var readsDrain = queries.Exists(static words => words is ["orch", "osd", "rm", "status"]);
        var named = Array.FindAll(StateWords, entry => Has(entry.Word));
        var goal = checks switch
        {
            _ when Compound().IsMatch(test) => null,
            [var check, ..] when (Has("ok-to-") || Has("safe-to-")) && !Has("|") && !Has("$(ceph osd safe") && loop.EndsOnSuccess =>
                new WaitGoal(check.Words.ElementAtOrDefault(1) ?? "ok-to-stop") { Check = check },
            _ when readsDrain && Has("grep") && endsOnMatch == Has("No OSD") != isInverted => Drained,
            _ when !readsStatus => null,
            _ when Has("HEALTH_OK") != Has("HEALTH_WARN") && endsOnMatch == (Has("HEALTH_OK") != isInverted) =>
                new WaitGoal("HEALTH_OK") { NeedsHealthOk = true },
            _ when !endsOnMatch && isInverted && Has("clean") => new WaitGoal("clean PGs") { States = Unclean },
            _ when !endsOnMatch && !isInverted && named.Length > 0 =>
                new WaitGoal($"no PG to match {string.Join('|', named.Select(static entry => entry.Word))}")
                {
                    States = named.Aggregate(PgState.Unknown, static (all, entry) => all | entry.States),
                },
            _ => null,
        };
        return goal ?? throw new NotSimulatedException("it is unknown what it waits for; loop on the PG states or on safe-to-destroy");

        bool Has(string text) => test.Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Each makes a test succeed if the searched text is absent. A count is compared with 0.</summary>
    [GeneratedRegex("""!=(?! *"?0)|(-eq|==| =) +"?0|\[ +(-z|!) |-ne +"?1""")]
    private static partial Regex Negation();

    [GeneratedRegex(@"grep( +-\w+)* +-\w*v")]
    private static partial Regex InvertedSearch();

    /// <summary>A second condition or a threshold can end the loop early.</summary>
    [GeneratedRegex("""&&|\|\||\[.* -[ao] .*\]$|-(lt|le|ge) |-gt +"?[^0"]""")]
    private static partial Regex Compound();
}
