using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>A kind of job that a module can start.</summary>
internal sealed record JobDeclaration(string Name, string Description) : IDeclaredItem
{
    private const int MaxDeclarations = 64;

    public static DeclarationSection Section { get; } = new("jobs", static input => ReadAll(input.Json));

    public string Summary => Name;

    public bool IsBackgroundWork => true;

    public static bool IsIn(ModuleDeclarations declarations, string name) =>
        declarations.All<JobDeclaration>().Any(job => job.Name == name);

    private static List<JobDeclaration> ReadAll(JsonElement declarations)
    {
        var jobs = DeclarationFields.Objects(declarations, "jobs", MaxDeclarations).Select(Read).ToList();
        DeclarationFields.RefuseDuplicates(jobs.Select(static job => job.Name), "job");
        return jobs;
    }

    private static JobDeclaration Read(JsonElement job, int index)
    {
        var where = $"jobs[{index}].";
        return new JobDeclaration(WorkName.Read(job, where), ModuleText.OneLine(DeclarationFields.Text(job, "desc", where, "")));
    }
}
