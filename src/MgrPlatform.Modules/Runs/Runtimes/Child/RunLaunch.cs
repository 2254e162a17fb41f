using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Runs.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>A runner that is about to be started.</summary>
/// <param name="Environment">The complete environment, including the runner protocol's variables.</param>
internal sealed record RunLaunch(RunnerStart Start, LaunchPlan Plan, ImmutableDictionary<string, string> Environment)
{
    public RunOutput Output { get; } = new(line => Start.Log.Write(LogLevel.Information, "stdout", line));

    public RunOutput Errors { get; } = new(line => Start.Log.Write(LogLevel.Warning, "stderr", line));

    /// <summary>The last lines of stderr and any diagnosis from the sandbox, to append to a failure reason.</summary>
    public string LastOutput => Errors.HasReportedFullHeap && Plan.Heap is { } heap
        ? $": {heap.Exhausted}"
        : Start.Confinement?.Explain(Errors.LastOutput) ?? Errors.LastOutput;

    public void Print(int stream, string text) => (stream == 1 ? Output : Errors).Take(Encoding.UTF8.GetBytes(text));

    public JsonObject EnvironmentAsJson() => new(Environment.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));
}
