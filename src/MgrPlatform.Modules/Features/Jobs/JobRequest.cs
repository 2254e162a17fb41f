using System.Text.Json;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>A change to a job that a module or an operator waits for.</summary>
internal closed record JobRequest
{
    public sealed record Start(string Name, string Key, string Title, JsonElement? State, bool Observed = false) : JobRequest;

    public sealed record Pause(string Id) : JobRequest;

    public sealed record Resume(string Id) : JobRequest;

    public sealed record Cancel(string Id, bool SkipsCleanup) : JobRequest;
}
