using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Metrics;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Routes;
using MgrPlatform.Modules.Schedules;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What a module says of itself when it is loaded: section 3.2 of the runner protocol.</summary>
/// <param name="Reason">Why it cannot run; empty when it can.</param>
/// <param name="Serves">It has a <c>serve</c> of its own to run.</param>
/// <param name="Warnings">What its author should know; the module works all the same.</param>
public sealed record ModuleDeclarations(
    ImmutableArray<CommandDeclaration> Commands,
    ImmutableArray<OptionDeclaration> Options,
    ImmutableArray<string> NotifyTypes,
    bool CanRun,
    string Reason,
    bool Serves,
    ImmutableArray<string> Warnings)
{
    /// <summary>A module that declares nothing.</summary>
    public static ModuleDeclarations None { get; } = new([], [], [], true, "", false, []);

    /// <summary>It lacks something and was enabled by force: ceph-mgr runs its modules all the same.</summary>
    public bool RunsAnyway { get; init; }

    /// <summary>It can return its state when it is shut down for a reload.</summary>
    public bool ExportsState { get; init; }

    /// <summary>It accepts the state of the run that it replaces.</summary>
    public bool ImportsState { get; init; }

    /// <summary>Those of the warnings that report a misspelled property.</summary>
    internal ImmutableArray<string> Misspellings { get; init; } = [];

    internal ImmutableArray<ScheduleDeclaration> Schedules { get; init; } = [];

    internal ImmutableArray<MetricDeclaration> Metrics { get; init; } = [];

    internal ImmutableArray<RouteDeclaration> Routes { get; init; } = [];

    /// <summary>The schedules, routes and metrics, each with its kind and one line of text.</summary>
    public IEnumerable<(string Kind, string Text)> ListFeatures()
    {
        foreach (var schedule in Schedules)
        {
            var timing = schedule.IntervalOption is { } option ? $"interval from option {option.Name}" : $"{schedule.Timing}";
            yield return ("schedule", Line($"{schedule.Name} ({timing})", schedule.Description));
        }

        foreach (var route in Routes)
        {
            yield return ("route", Line($"{route.Name}  [{route.Permission}]", route.Description));
        }

        foreach (var metric in Metrics)
        {
            var labels = metric.Labels.IsEmpty ? "" : $", by {string.Join(", ", metric.Labels)}";
            yield return ("metric", Line($"{metric.Name} ({metric.Type}{labels})", metric.Help));
        }

        static string Line(string subject, string description) => ModuleText.OneLine($"{subject}  {description}").TrimEnd();
    }

    /// <exception cref="FormatException">With a sentence that names the member.</exception>
    public static ModuleDeclarations Read(JsonElement json) => DeclarationReader.Read(json);

    /// <param name="error">A sentence that names the member.</param>
    public static bool TryRead(JsonElement json, out ModuleDeclarations? declarations, out string error)
    {
        try
        {
            declarations = DeclarationReader.Read(json);
            error = "";
            return true;
        }
        catch (FormatException fault)
        {
            declarations = null;
            error = fault.Message;
            return false;
        }
    }
}
