using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>What a manager stores of a job.</summary>
internal sealed class StoredJob(string name, string title, JsonNode? state)
{
    private JsonNode? _state = state;

    public string Name => name;

    public string Status { get; private set; } = "running";

    public string Message { get; private set; } = "";

    public DateTimeOffset Due { get; private set; }

    public bool IsFinished => Status == "done";

    public void Pause()
    {
        Status = "paused";
        Due = DateTimeOffset.MaxValue;
    }

    public void Apply(JsonObject step, DateTimeOffset now)
    {
        Status = $"{step["result"]}" == "next" ? "running" : $"{step["result"]}";
        Message = $"{step["message"]}";
        Due = now.AddSeconds((double?)step["after_s"] ?? 10);
        _state = step["state"]?.DeepClone() ?? _state;
    }

    public JsonObject ToJson() => new()
    {
        ["name"] = name,
        ["title"] = title,
        ["status"] = Status,
        ["message"] = Message,
        ["finished"] = IsFinished,
        ["state"] = _state?.DeepClone(),
    };

    public override string ToString() => $"{name} is {Status}: {Message}";
}
