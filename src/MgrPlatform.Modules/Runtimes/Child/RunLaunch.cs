using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runtimes.Child;

/// <summary>A runner that is about to be started.</summary>
/// <param name="Environment">All of it, with the variables of the protocol.</param>
internal sealed record RunLaunch(RunnerStart Start, LaunchPlan Plan, ImmutableDictionary<string, string> Environment)
{
    public RunOutput Output { get; } = new(line => Start.Log.Write(LogLevel.Information, "stdout", line));

    public RunOutput Errors { get; } = new(line => Start.Log.Write(LogLevel.Warning, "stderr", line));

    /// <summary>The end of its stderr, and the sandbox's part in that, to follow the reason of a failure.</summary>
    public string LastOutput => Start.Confinement?.Explain(Errors.LastOutput) ?? Errors.LastOutput;

    public void Print(int stream, string text) => (stream == 1 ? Output : Errors).Take(Encoding.UTF8.GetBytes(text));

    public JsonObject EnvironmentAsJson() => new(Environment.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));
}
