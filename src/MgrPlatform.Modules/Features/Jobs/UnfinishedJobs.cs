using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>The jobs that still need a module's code, for the commands that replace the code or delete the jobs.</summary>
internal static class UnfinishedJobs
{
    private const int MaxNamed = 16;

    public static List<JobRecord> Of(IClusterStore store, string module) =>
        new JobStore(store, module).Peek().FindAll(static job => !job.IsFinished);

    /// <summary>Those that code with these declarations could neither continue nor clean up.</summary>
    public static List<JobRecord> MissingFrom(ModuleDeclarations declarations, IClusterStore store, string module) =>
        Of(store, module).FindAll(job => !JobDeclaration.IsIn(declarations, job.Name));

    /// <summary>For example, <c>the unfinished job 'drain/node-1'</c>.</summary>
    public static string Describe(IReadOnlyList<JobRecord> jobs) =>
        $"the unfinished job{(jobs.Count == 1 ? "" : "s")} {string.Join(", ", jobs.Take(MaxNamed).Select(static job => $"'{job.Id}'"))}"
            + (jobs.Count > MaxNamed ? $" and {jobs.Count - MaxNamed} more" : "");

    public static string NotDeclared(JobRecord job) =>
        $"the module no longer declares the job '{job.Name}'; restore it, or cancel the job with --force";
}
