using System.Collections.Immutable;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>The jobs of all modules at one moment. Two snapshots can be compared without visiting the jobs of unchanged modules.</summary>
internal sealed class ModuleJobs
{
    private readonly ImmutableSortedDictionary<string, ImmutableArray<JobStatus>> _byModule;

    private ModuleJobs(ImmutableSortedDictionary<string, ImmutableArray<JobStatus>> byModule) => _byModule = byModule;

    public static ModuleJobs Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, ImmutableArray<JobStatus>>(StringComparer.Ordinal));

    /// <summary>Those that have jobs, sorted.</summary>
    public IEnumerable<string> Modules => _byModule.Keys;

    public ImmutableArray<JobStatus> Of(string module) => _byModule.GetValueOrDefault(module, []);

    /// <returns>This instance if the module already has these jobs.</returns>
    public ModuleJobs With(string module, ImmutableArray<JobStatus> jobs) =>
        jobs.SequenceEqual(Of(module)) ? this : new ModuleJobs(jobs.IsEmpty ? _byModule.Remove(module) : _byModule.SetItem(module, jobs));

    /// <summary>The modules whose jobs have changed since an earlier snapshot.</summary>
    public IEnumerable<string> FindChangedSince(ModuleJobs earlier) =>
        earlier == this ? [] : _byModule.Keys.Union(earlier._byModule.Keys).Where(module => Of(module) != earlier.Of(module));
}
