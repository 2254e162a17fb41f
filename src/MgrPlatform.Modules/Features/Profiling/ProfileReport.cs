using MgrPlatform.Modules.Runs.Runtimes.Sampling;

namespace MgrPlatform.Modules.Features.Profiling;

/// <summary>A runner's samples, with what the host has measured meanwhile.</summary>
internal sealed record ProfileReport(string Module, ProfileKind Kind, Profile Profile)
{
    public TimeSpan Elapsed { get; init; }

    /// <summary>Includes native threads and the profiler. Null if the module has no process of its own.</summary>
    public TimeSpan? ProcessCpuTime { get; init; }

    /// <summary>At the end of the profile. Null if the module has no process of its own.</summary>
    public long? ResidentBytes { get; init; }

    /// <summary>A handler that is suspended in <c>await</c> has no stack, so only this list shows it.</summary>
    public IReadOnlyList<(string Name, TimeSpan Age)> Calls { get; init; } = [];

    public long Total => Profile.Samples.Sum(static sample => sample.Value);

    /// <summary>The locations that are innermost in some sample, largest first.</summary>
    public List<Location> RankLocations()
    {
        var totals = Profile.Samples
            .SelectMany(static sample => sample.Stack.Distinct().Select(frame => (Frame: frame, sample.Value)))
            .AggregateBy(static entry => entry.Frame, 0L, static (sum, entry) => sum + entry.Value)
            .ToDictionary();
        var locations =
            from sample in Profile.Samples
            where sample.Stack.Length > 0
            group sample by sample.Stack[0] into own
            let objects = own.Any(static sample => sample.Objects is null) ? null : own.Sum(static sample => sample.Objects)
            select new Location(own.Key, own.Sum(static sample => sample.Value), totals[own.Key], objects, MainCaller(own));
        return [.. locations.OrderByDescending(static location => location.Self)];
    }

    private static string? MainCaller(IEnumerable<ProfileSample> samples) => samples
        .GroupBy(static sample => sample.Stack.FirstOrDefault(frame => frame != sample.Stack[0]))
        .MaxBy(static calls => calls.Sum(static sample => sample.Value))!.Key;

    /// <param name="Total">Includes what it has called.</param>
    /// <param name="Caller">The caller with the largest share of <paramref name="Self"/>.</param>
    public sealed record Location(string Name, long Self, long Total, long? Objects, string? Caller);
}
