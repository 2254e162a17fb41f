using Microsoft.Build.Definition;
using Microsoft.Build.Evaluation;
using Microsoft.Build.Evaluation.Context;
using Microsoft.Build.Framework;

namespace MgrPlatform.BuildTasks;

/// <summary>
/// Records what a project is built from. A running build does not expose its imports or wildcards, so this task evaluates the project
/// a second time, with the same properties.
/// </summary>
public sealed class RecordInputs : ITask
{
    public IBuildEngine BuildEngine { get; set; } = null!;

    public ITaskHost? HostObject { get; set; }

    [Required]
    public string ProjectFile { get; set; } = "";

    /// <summary>The file that the lines are appended to. RecordBuild.targets describes them.</summary>
    [Required]
    public string RecordFile { get; set; } = "";

    public bool Execute()
    {
        File.AppendAllLines(RecordFile, Describe());
        return true;
    }

    private List<string> Describe()
    {
        try
        {
            using var collection = new ProjectCollection();
            var files = new RecordingFileSystem();
            var options = new ProjectOptions
            {
                ProjectCollection = collection,
                GlobalProperties = ((IBuildEngine6)BuildEngine).GetGlobalProperties().ToDictionary(),
                EvaluationContext = EvaluationContext.Create(EvaluationContext.SharingPolicy.Shared, files),
                LoadSettings = ProjectLoadSettings.DoNotEvaluateElementsWithFalseCondition,
            };
            return [.. new ProjectInputs(Project.FromFile(ProjectFile, options)).Describe(files.Probed).Distinct()];
        }
        catch (Exception error)
        {
            // The author's build must not fail because of this task. Without its result, every save runs MSBuild.
            return [$"unknown=its inputs cannot be listed: {error.Message.ReplaceLineEndings(" ")}"];
        }
    }
}
