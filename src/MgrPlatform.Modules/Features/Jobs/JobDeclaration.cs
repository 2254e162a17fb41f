using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>A kind of job that a module can start.</summary>
/// <param name="Concurrency">How many of its steps may run at once; null if it shares one slot with the other such kinds.</param>
internal sealed record JobDeclaration(string Name, string Description, int? Concurrency) : IDeclaredItem
{
    private const int MaxDeclarations = 64;
    private const int MaxConcurrency = 32;

    public static DeclarationSection Section { get; } = new("jobs", static input => ReadAll(input.Json));

    public string Summary => Concurrency is { } limit ? $"{Name} ({limit} at a time)" : Name;

    public bool IsBackgroundWork => true;

    public static bool IsIn(ModuleDeclarations declarations, string name) =>
        declarations.All<JobDeclaration>().Any(job => job.Name == name);

    /// <summary>By name, for the kinds that declare one.</summary>
    public static Dictionary<string, int> ConcurrencyIn(ModuleDeclarations declarations) => declarations.All<JobDeclaration>()
        .Where(static job => job.Concurrency is not null)
        .ToDictionary(static job => job.Name, static job => job.Concurrency.GetValueOrDefault(), StringComparer.Ordinal);

    private static List<JobDeclaration> ReadAll(JsonElement declarations)
    {
        var jobs = DeclarationFields.Objects(declarations, "jobs", MaxDeclarations).Select(Read).ToList();
        DeclarationFields.RefuseDuplicates(jobs.Select(static job => job.Name), "job");
        return jobs;
    }

    private static JobDeclaration Read(JsonElement job, int index)
    {
        var where = $"jobs[{index}].";
        var name = WorkName.Read(job, where);
        return new JobDeclaration(name, ModuleText.OneLine(DeclarationFields.Text(job, "desc", where, "")), ReadConcurrency(job, name));
    }

    private static int? ReadConcurrency(JsonElement job, string name)
    {
        if (!DeclarationFields.TryGet(job, "concurrency", out var value))
        {
            return null;
        }

        return value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out var limit) && limit is >= 1 and <= MaxConcurrency
            ? limit
            : throw new FormatException(
                $"the concurrency of the job '{name}' is {ModuleText.Printable(value.GetRawText())}; "
                    + $"use an integer from 1 to {MaxConcurrency}");
    }
}
